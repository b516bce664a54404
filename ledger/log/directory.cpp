#include "ledger/log/directory.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>

namespace keyledger { inline namespace ledger {

namespace {

LogFault create_fault(const std::string& directory, const std::string& why) {
    return {"create " + directory + ": " + why};
}

}  // namespace

std::string without_slash(std::string path) {
    while (path.size() > 1 && path.ends_with('/')) path.pop_back();
    return path;
}

Result<void, LogFault> check_unused(const std::string& directory) {
    std::error_code error;
    const std::filesystem::file_status status = std::filesystem::status(directory, error);
    if (status.type() == std::filesystem::file_type::not_found) return {};
    const bool empty = !error && std::filesystem::is_empty(directory, error);
    if (error) return create_fault(directory, error.message());
    if (!std::filesystem::is_directory(status)) return create_fault(directory, "not a directory");
    if (!empty) return create_fault(directory, "the directory is not empty");
    return {};
}

Result<void, LogFault> sync_entry_of(const std::string& directory) {
    std::error_code error;
    const auto absolute = std::filesystem::absolute(directory, error).lexically_normal();
    // "/a/b/" has an empty last part.
    const auto whole = absolute.has_filename() ? absolute : absolute.parent_path();
    const int above = ::open(whole.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (above < 0) return create_fault(directory, std::generic_category().message(errno));
    const bool synced = ::fsync(above) == 0;
    const int why = errno;
    ::close(above);
    if (!synced) return create_fault(directory, std::generic_category().message(why));
    return {};
}

Result<void, LogFault> rename_durably(const std::string& from, const std::string& to) {
    std::error_code error;
    std::filesystem::rename(from, to, error);
    if (error) return LogFault{"rename to " + to + ": " + error.message()};
    return sync_entry_of(to);
}

// RocksDB's words end with the system's own.
bool is_refusal_of_system(const LogFault& fault) {
    constexpr int refusals[] = {ENOSPC, EDQUOT, EFBIG, EMFILE, ENFILE,
                                ENOMEM, EACCES, EPERM, EROFS};
    return std::ranges::any_of(refusals, [&fault](int why) {
        return fault.what.ends_with(std::generic_category().message(why));
    });
}

}}  // namespace keyledger::ledger
