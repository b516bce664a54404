#include "tools/keyledger/server/newest_backup.hpp"

#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/descriptor.hpp"

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t time_bytes_max = 64;

}  // namespace

NewestBackup::NewestBackup(const std::string& data) : file_(data + "/backup.time") {
    const FileBytes read = read_regular_file(file_, time_bytes_max);
    const std::string_view text = read.bytes;
    time_ = parse_rfc3339(text.substr(0, text.find('\n'))).value_or(Timestamp{});
}

void NewestBackup::note(Timestamp now) {
    time_ = now;
    // If it can't be written, it is known until the next restart.
    (void)replace_private_file(file_, to_rfc3339(now) + "\n");
}

std::optional<Timestamp> NewestBackup::time() const {
    const Timestamp time = time_.load();
    return time == Timestamp{} ? std::nullopt : std::optional(time);
}

}}  // namespace keyledger::tools
