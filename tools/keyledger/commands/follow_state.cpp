#include "tools/keyledger/commands/follow_state.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "tools/keyledger/input/read_file.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace keyledger { inline namespace tools {

std::optional<FollowPosition> parse_follow_position(const JsonValue& value) {
    const auto next = number_at(value, "next");
    const auto details_from = number_at(value, "detailsFrom");
    std::string hash = text_at(value, "previousHash");
    if (!next || !details_from || hash.empty() != (*next == 0)) return {};
    return FollowPosition{*next, std::move(hash), *details_from};
}

FollowState::~FollowState() {
    if (lock_ >= 0) ::close(lock_);
}

std::optional<Failure> FollowState::open() {
    if (path_.empty()) return Failure{"--state: needs a file name", ExitCode::usage};
    // The state file itself can't hold the lock, because each save replaces it.
    lock_ = ::open((path_ + ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (lock_ < 0 || ::flock(lock_, LOCK_EX | LOCK_NB) != 0) {
        const int error = errno;
        if (error == EWOULDBLOCK)
            return Failure{"--state: another process is using this file", ExitCode::conflict};
        return Failure{"--state: can't be written: " + std::generic_category().message(error)};
    }
    if (::access(path_.c_str(), F_OK) != 0 && errno == ENOENT) return {};
    constexpr std::size_t file_bytes_max = 4096;
    const FileText file = read_file(path_, file_bytes_max);
    if (!file.problem.empty()) return Failure{"--state: can't be read: " + file.problem};
    if (const auto value = parse_answer(file.text)) saved_ = parse_follow_position(*value);
    if (saved_) return {};
    return Failure{"--state: is not a state file of `keyledger events`; name a new file"};
}

std::optional<Failure> FollowState::save(const FollowPosition& position) {
    if (saved_ == position) return {};
    std::string text;
    JsonWriter(text)
        .begin_object()
        .field("next", position.next)
        .field("previousHash", position.previous_hash)
        .field("detailsFrom", position.details_from)
        .end_object();
    if (const auto fault = replace_file(path_, text + "\n"))
        return Failure{"--state: can't be written: " + fault->what};
    saved_ = position;
    return {};
}

}}  // namespace keyledger::tools
