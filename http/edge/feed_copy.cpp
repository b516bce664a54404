#include "http/edge/feed_copy.hpp"

#include "http/edge/feed_keeper.hpp"
#include "ledger/base/log_value.hpp"

#include <fcntl.h>
#include <spdlog/logger.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <filesystem>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// Once the leases have ended, the edge with the last change or lease has the last word.
bool should_replace_copy(const SavedHeader& own, const SavedHeader& copy) {
    const Duration pause = pause_between_copies(own.length);
    const Duration lead = own.fresh_at - copy.fresh_at;
    if (std::chrono::abs(lead) > pause) return lead > pause;
    if (own.age < std::chrono::seconds(2)) return false;
    return own.head.seq > copy.head.seq ||
           (own.head == copy.head && lead > std::chrono::seconds(1));
}

bool may_hold_erased_values(const SavedHeader& own, const SavedHeader& copy) {
    return copy.clean_until && (copy.head.seq < own.head.seq || *copy.clean_until < copy.fresh_at);
}

// False while another edge has the lock.
Result<bool, LogFault> take_copy_turn(const Descriptor& lock, const std::string& path) {
    if (!lock.is_open()) return errno_fault("open", path);
    const bool has_turn = ::flock(lock.number(), LOCK_EX | LOCK_NB) == 0;
    if (!has_turn && errno != EWOULDBLOCK) return errno_fault("lock", path);
    return has_turn;
}

}  // namespace

FeedCopy::FeedCopy(std::string own, std::string copy, spdlog::logger& logger)
    : own_(std::move(own)), copy_(std::move(copy)) {
    if (copy_.empty()) return;
    clean_until_ = Timestamp{};
    thread_.start([this, &logger]() -> PeriodicThread::Next {
        const auto refreshed = refresh();
        const std::string problem = refreshed ? "" : refreshed.error().what;
        const bool is_new = std::exchange(logged_problem_, problem) != problem;
        if (refreshed) return std::chrono::milliseconds(500);
        if (may_hold_personal_values()) stuck_at_ = clean_until();
        if (is_new) logger.error("feed_not_copied what={}", log_value(problem));
        is_cleaning_ = false;
        return std::chrono::seconds(10);
    });
}

void FeedCopy::begin_cleaning() {
    is_cleaning_ = !copy_.empty();
    thread_.wake();
}

Result<void, LogFault> FeedCopy::refresh() {
    const bool cleans = is_cleaning_;
    const std::string lock_path = copy_ + ".lock";
    const Descriptor lock(lock_path, O_RDWR | O_CREAT, S_IRUSR | S_IWUSR);
    const Result<bool, LogFault> turn = take_copy_turn(lock, lock_path);
    // An edge that can't write the copy still watches it, since another edge may replace it.
    const auto copied = SavedFeed(copy_).header();
    if (copied)
        clean_until_ = copied->clean_until.value_or(Timestamp::max());
    else if (std::error_code error; !std::filesystem::exists(copy_, error) && !error)
        clean_until_ = Timestamp::max();
    if (!turn) return turn.error();
    if (!*turn) return {};
    const SavedFeed own(own_);
    const auto header = own.header();
    if (is_unwanted_) {
        TRY(remove_saved_feed(copy_ + ".new"));
        TRY(remove_saved_feed(copy_));
    } else if (header && (!copied || should_replace_copy(*header, *copied) ||
                          (cleans && may_hold_erased_values(*header, *copied)))) {
        if (header->clean_until) clean_until_ = std::min(clean_until_.load(), *header->clean_until);
        TRY(own.copy_to(*header, copy_));
        clean_until_ = header->clean_until.value_or(Timestamp::max());
    }
    if (cleans) is_cleaning_ = false;
    return {};
}

}}  // namespace keyledger::http
