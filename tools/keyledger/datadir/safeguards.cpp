#include "tools/keyledger/datadir/safeguards.hpp"

#include "tools/keyledger/datadir/data_directory.hpp"

#include <unistd.h>

#include <filesystem>
#include <system_error>

namespace keyledger { inline namespace tools {
namespace {

std::filesystem::path without_links(const std::string& path) {
    std::error_code error;
    return std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
}

bool is_in_data_directory(const std::string& file, const std::string& data) {
    return without_links(file).string().starts_with((without_links(data) / "").string());
}

}  // namespace

bool can_copy_checkpoints(const Settings& settings) {
    const std::string& file = settings.checkpoint_copy;
    return !file.empty() && !is_in_data_directory(file, settings.data) &&
           ::access(without_links(file).parent_path().c_str(), W_OK) == 0;
}

bool has_signing_key_inside(const Settings& settings) {
    const auto is_inside = [&](const std::string& file) {
        std::error_code error;
        return std::filesystem::exists(file, error) && is_in_data_directory(file, settings.data);
    };
    return is_inside(signing_key_path(settings.data)) || is_inside(settings.signing_key);
}

bool is_temporary_ledger(const std::string& data) {
    std::error_code error;
    const std::filesystem::path path = without_links(data);
    return path.filename().string().starts_with("keyledger-dev-") &&
           path.parent_path() == without_links(std::filesystem::temp_directory_path(error));
}

}}  // namespace keyledger::tools
