#include "http/edge/feed_keeper.hpp"

#include "ledger/base/log_value.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/values/secret.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/run_on.hpp"

#include <spdlog/logger.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// A change waits for at most one such write of the next file.
constexpr std::size_t draft_piece_bytes = std::size_t{4} * 1024 * 1024;
constexpr std::uint64_t saved_growth_min = std::uint64_t{1024} * 1024;
constexpr std::chrono::seconds saved_header_interval{1};
constexpr const char* noted_token_suffix = ".token";
constexpr std::size_t noted_token_bytes_max = 64;

MachineTime machine_time() {
    static const std::string boot_id = kernel_boot_id();
    return {boot_id, since_boot(system_boot_clock().now()), system_clock().now()};
}

// "{}" is the metadata of a key that has none.
bool is_any_personal(std::string_view name, std::string_view owner, std::string_view metadata) {
    return !name.empty() || !owner.empty() || metadata.size() > 2;
}

bool states_personal_values(const StatedSettings& settings) {
    return is_any_personal(settings.name.value, settings.owner.value, settings.metadata.value);
}

bool holds_personal_values(const Tables& tables) {
    KeyState state;
    for (const WorkspaceEntry& workspace : tables.workspaces()) {
        for (const KeyEntry* key : workspace.keys) {
            const ReadGuard reading = tables.read();
            key->read(state);
            const auto& settings = state.settings;
            if (is_any_personal(settings.name, settings.owner, settings.metadata)) return true;
        }
    }
    return false;
}

}  // namespace

FeedKeeper::FeedKeeper(const Parts& parts, const std::string& directory)
    : parts_(parts),
      path_(saved_feed_path(directory)),
      token_(parts.credentials.load()->token),
      pause_(parts.upstream.executor()),
      ended_(parts.upstream.executor(), Steady::time_point::max()) {}

void FeedKeeper::observe() {
    parts_.feed.reader().observe({.frame = std::bind_front(&FeedKeeper::take_frame, this),
                                  .event = std::bind_front(&FeedKeeper::take_event, this)});
}

void FeedKeeper::expect_snapshot() {
    has_draft_ = true;
    observe();
}

Result<void, LogFault> FeedKeeper::restore(const std::string& source) {
    const SavedFeed saved(source);
    const SavedHeader found = TRY(saved.header());
    TRY(saved.replay(found, parts_.feed.reader()));
    // DIR vouches for its own file, as it does for the verifier key. A shared volume doesn't.
    if (source == path_)
        noted_token_ = read_regular_file(path_ + noted_token_suffix, noted_token_bytes_max).bytes;
    if (found.mac != found.mac_with(token_) && noted_token_ != fingerprint_of(token_))
        return LogFault{source + " was saved by another edge group, or with another token"};
    const BootTime now = system_boot_clock().now();
    const EdgeClock::Uptime uptime = EdgeClock::uptime();
    const std::optional<Duration> found_age = found.age_at(machine_time());
    if (!found_age)
        return LogFault{source +
                        " has an unknown age: the clock is behind the time of its writing"};
    if (const Duration longest = longest_stale_for(parts_.tables); *found_age >= longest) {
        const Duration rounded = std::chrono::ceil<std::chrono::seconds>(*found_age);
        return LogFault{source + " is outdated: its last lease began " + ledger::to_text(rounded) +
                        " ago, and staleFor is " + ledger::to_text(longest)};
    }
    if (source != path_) {
        parts_.balances.create_file();
        TRY(saved.copy_to(found, path_));
    }

    parts_.lease.assume_fresh_at(now - *found_age);
    const Timestamp time = found.fresh_at + *found_age;
    parts_.clock.follow(uptime, time, time, uptime);
    length_ = first_length_ = found.length;
    saved_head_ = found.head;
    key_ = parts_.feed.keys().current();
    has_personal_values_ = may_have_missed_erasures_ = found.clean_until.has_value();
    outdated_since_ = found.clean_until.value_or(Timestamp::max());
    has_part_ = true;
    observe();
    return {};
}

void FeedKeeper::take_frame(std::string_view frame, const FeedMessage& message) {
    if (std::holds_alternative<FeedBatch>(message.content)) {
        if (length_ > 0) unsaved_ += frame;
        if (has_draft_) draft_.later += frame;
        wake();
    } else if (const auto* part = std::get_if<SnapshotPart>(&message.content)) {
        has_part_ = true;
        // All workspaces come before the first key.
        if (has_draft_ && (part->is_last || !part->keys.empty()) && !is_wanted()) drop_draft();
        if (!has_draft_) return;
        draft_.frames.emplace_back(frame);
        if (part->is_last) draft_.head = part->head;
    } else if (has_part_) {
        wake();  // a voter answers again
    } else {
        draft_ = {.frames = {std::string(frame)}, .key = parts_.feed.keys().current()};
        token_ = parts_.credentials.load()->token;
    }
}

// The feed doesn't tell when a former value is erased, so a replaced one must go too.
void FeedKeeper::take_event(const Event& event) {
    bool outdates = false;
    if (const auto* created = get_if<KeyCreated>(&event.body)) {
        has_personal_values_ |= states_personal_values(created->settings);
    } else if (const auto* changed = get_if<KeyChanged>(&event.body)) {
        has_personal_values_ |= states_personal_values(changed->after);
        // `before` is empty if the erasure has overtaken this event.
        outdates = states_personal_values(changed->before) ||
                   (has_personal_values_ && (changed->changed & disclosable_settings) != 0);
    } else if (const auto* erased = get_if<ValuesErased>(&event.body)) {
        outdates = !erased->keys.empty();
    }
    if (!outdates) return;
    has_personal_values_ = true;
    const Timestamp before = parts_.clock.now() - age();
    if (is_binding_ || has_draft_) outdated_since_ = std::min(outdated_since_, before);
    draft_.outdated_since = std::min(draft_.outdated_since, before);
}

bool FeedKeeper::is_wanted() const {
    return !is_discarded_ && longest_stale_for(parts_.tables) > Duration::zero();
}

bool FeedKeeper::needs_snapshot() const {
    return length_ == 0 || length_ > 2 * first_length_ + saved_growth_min ||
           outdated_since_ != Timestamp::max() || key_ != parts_.feed.keys().current();
}

bool FeedKeeper::can_commit() const {
    return has_draft_ && draft_.frames.empty() && draft_.head &&
           draft_.head->seq <= parts_.feed.head().seq;
}

Duration FeedKeeper::age() const {
    return parts_.lease.age(parts_.lease.read_lease()).value_or(Duration::zero());
}

SavedHeader FeedKeeper::header(std::uint64_t length, Timestamp outdated_since) {
    SavedHeader made{
        .length = length, .head = parts_.feed.head(), .written = machine_time(), .age = age()};
    made.fresh_at = parts_.clock.now() - made.age;
    if (has_personal_values_) made.clean_until = std::min(outdated_since, made.fresh_at);
    // A new token may be another group's, until a leader has named it or granted a lease for it.
    const std::string token = parts_.credentials.load()->token;
    if (std::exchange(next_token_, token) != token) next_token_since_ = Steady::now();
    if (Steady::now() - made.age > next_token_since_ || is_newest_token(token)) token_ = token;
    made.mac = made.mac_with(token_);
    return made;
}

std::string FeedKeeper::fingerprint_of(std::string_view token) const {
    return edge_token_fingerprint(parts_.feed.group(), digest_of_token(token));
}

bool FeedKeeper::is_newest_token(std::string_view token) const {
    const std::string& named = parts_.lease.newest_token();
    return fingerprint_of(token) == (named.empty() ? noted_token_.value_or("") : named);
}

bool FeedKeeper::can_restore_with(std::string_view token) const {
    return length_ > 0 && key_ == parts_.feed.keys().current() &&
           age() < longest_stale_for(parts_.tables) &&
           (token == token_ || noted_token_ == fingerprint_of(token));
}

void FeedKeeper::wake() {
    is_woken_ = true;
    pause_.cancel();
}

void FeedKeeper::drop_draft() {
    draft_ = {};
    has_draft_ = false;
    cancel_.cancel();
}

void FeedKeeper::start(std::function<void()> settled) {
    settled_ = std::move(settled);
    spawn(keep());
}

void FeedKeeper::discard() {
    is_discarded_ = true;
    wake();
}

asio::awaitable<void> FeedKeeper::stop() {
    is_stopping_ = true;
    cancel_.cancel();
    wake();
    while (tasks_ > 0) co_await ended_.async_wait(as_tuple);
}

void FeedKeeper::spawn(asio::awaitable<void> task) {
    ++tasks_;
    asio::co_spawn(parts_.upstream.executor(), std::move(task),
                   [this](const std::exception_ptr& thrown) {
                       rethrow(thrown);
                       --tasks_;
                       ended_.cancel();
                   });
}

asio::awaitable<bool> FeedKeeper::on_worker(const Work& work) {
    Result<void, LogFault> outcome;
    auto working = await_reply_from(worker_.get_executor(), [&](const Reply<>& done) {
        outcome = work();
        done();
    });
    co_await std::move(working);
    if (outcome) co_return true;
    const std::string problem = outcome.error().what;
    if (std::exchange(logged_problem_, problem) != problem)
        parts_.logger.error("feed_not_saved what={}", log_value(problem));
    constexpr unsigned doublings_max = 6;
    next_download_ = Steady::now() + pause_between_copies(draft_.length) *
                                         (1U << std::min(failures_++, doublings_max));
    // The file is given up, which also makes room for reports.
    length_ = 0;
    drop_draft();
    co_return false;
}

// Only this coroutine touches the disk.
asio::awaitable<void> FeedKeeper::keep() {
    for (bool is_last = false; !is_last;) {
        is_last = is_stopping_;
        is_woken_ = false;
        const bool wanted = is_wanted();
        if (!wanted) length_ = 0;
        if (!wanted || (is_last && length_ > 0) || (!is_downloading_ && !draft_.head)) drop_draft();
        if (length_ > 0) co_await append();
        if (!draft_.frames.empty()) co_await write_draft();
        if (can_commit()) co_await commit();
        if (is_last) drop_draft();
        if (!has_draft_) co_await remove();
        co_await note_newest_token();
        if (is_stopping_) continue;

        const bool is_settled = !is_binding_ || (length_ > 0 && !may_have_missed_erasures_);
        if (settled_ && is_settled) std::exchange(settled_, nullptr)();
        if (wanted && !has_draft_ && !is_downloading_ && needs_snapshot() &&
            parts_.feed.is_following() && Steady::now() >= next_download_) {
            draft_ = {.key = parts_.feed.keys().current()};
            has_draft_ = is_downloading_ = true;
            cancel_ = {};
            spawn(download());
        }
        if (is_woken_ || !draft_.frames.empty()) continue;
        pause_.expires_after(saved_header_interval);
        co_await pause_.async_wait(as_tuple);
    }
}

// The header follows the frames to the disk, so a torn tail is never part of the file.
asio::awaitable<void> FeedKeeper::append() {
    const std::string frames = std::exchange(unsaved_, {});
    const SavedHeader next = header(length_ + frames.size(), outdated_since_);
    const Work work = [&] {
        Result<void, LogFault> written;
        if (!frames.empty()) written = write_saved_bytes(path_, length_, frames);
        return written ? write_saved_bytes(path_, 0, encode_saved_header(next)) : written;
    };
    const bool is_saved = co_await on_worker(work);
    if (!is_saved) co_return;
    length_ = next.length;
    saved_head_ = next.head;
    parts_.lease.confirm();
}

asio::awaitable<void> FeedKeeper::write_draft() {
    std::string frames;
    for (; !draft_.frames.empty() && frames.size() < draft_piece_bytes; draft_.frames.pop_front())
        frames += draft_.frames.front();
    const std::uint64_t offset = std::exchange(draft_.length, draft_.length + frames.size());
    // While there is a file, the events have told whether there are personal values.
    const bool searches = offset == saved_header_bytes && length_ == 0;
    bool has_found = false;
    const Work work = [&] {
        has_found = searches && holds_personal_values(parts_.tables);
        return write_saved_bytes(path_ + ".new", offset, frames);
    };
    may_have_draft_file_ = true;
    co_await on_worker(work);
    has_personal_values_ |= has_found;
}

asio::awaitable<void> FeedKeeper::commit() {
    // The snapshot may be of another history, which the follower will notice too.
    const FeedHead head = draft_.head.value_or(FeedHead{});
    if (parts_.feed.reader().recent().at(head.seq) != head) co_return drop_draft();
    const std::string frames = std::exchange(draft_.later, {});
    const SavedHeader next = header(draft_.length + frames.size(), draft_.outdated_since);
    if (!std::exchange(is_binding_, true)) saved_head_ = next.head;
    const Work work = [&] {
        parts_.balances.create_file();
        const auto written = write_saved_bytes(path_ + ".new", draft_.length, frames);
        return written ? commit_saved_feed(path_, next) : written;
    };
    const bool is_saved = co_await on_worker(work);
    if (!is_saved) co_return;
    length_ = first_length_ = next.length;
    saved_head_ = next.head;
    key_ = draft_.key;
    unsaved_ = std::move(draft_.later);
    outdated_since_ = draft_.outdated_since;
    may_have_missed_erasures_ = may_have_draft_file_ = false;
    failures_ = 0;
    logged_problem_.clear();
    drop_draft();
    parts_.lease.confirm();
    parts_.logger.info("feed_saved seq={} bytes={}", next.head.seq, length_);
}

// Removes an abandoned draft, and a file that the run doesn't extend.
asio::awaitable<void> FeedKeeper::remove() {
    if (std::exchange(may_have_draft_file_, false)) {
        const Work work = [this] { return remove_saved_feed(path_ + ".new"); };
        co_await on_worker(work);
    }
    if (length_ > 0) co_return;
    unsaved_.clear();
    if (is_binding_) {
        const Work work = [this] { return remove_saved_feed(path_); };
        const bool is_removed = co_await on_worker(work);
        if (!is_removed) co_return;
        is_binding_ = false;
        parts_.lease.confirm();
    }
    outdated_since_ = Timestamp::max();
}

// After a rotation, the next start may find the new token in its file, while the header's MAC still
// needs the old one.
asio::awaitable<void> FeedKeeper::note_newest_token() {
    std::string newest = parts_.lease.newest_token();
    if (newest.empty()) co_return;
    if (length_ == 0 || newest == fingerprint_of(token_)) newest.clear();
    if (noted_token_ == newest) co_return;
    const Work work = [&]() -> Result<void, LogFault> {
        const std::string file = path_ + noted_token_suffix;
        if (newest.empty()) return remove_saved_feed(file);
        return replace_private_file(file, newest);
    };
    const bool is_noted = co_await on_worker(work);
    if (is_noted) noted_token_ = newest;
}

// The snapshot is verified in tables of its own, while the run's feed goes on beside it.
asio::awaitable<void> FeedKeeper::download() {
    auto tables = std::make_unique<Tables>();
    UpstreamKeys keys = parts_.feed.keys();
    FeedReader reader(*tables, keys);
    reader.observe({.frame = [this](std::string_view frame, const FeedMessage& /*message*/) {
        draft_.frames.emplace_back(frame);
        wake();
    }});
    std::optional<FeedStop> stop;
    const Upstream::Take take = [&](std::string_view bytes) {
        if (!has_draft_) return false;
        stop = reader.take(bytes, parts_.clock.now());
        return !stop && !reader.is_loaded();
    };
    auto streaming =
        parts_.upstream.stream(feed_request(reader), take, 3 * feed_heartbeat_interval, &cancel_);
    const HttpAnswer answer = co_await std::move(streaming);
    if (has_draft_ && !stop && reader.is_loaded()) {
        draft_.head = reader.head();
    } else if (!answer.interrupted) {
        parts_.logger.warn("feed_not_saved what={}",
                           log_value(stop ? stop->reason : upstream_problem(answer)));
    }
    next_download_ = std::max(next_download_, Steady::now() + pause_between_copies(length_));
    // Freeing millions of keys on this thread would hold up leases, changes and exact checks.
    freeing_ = std::jthread([old = std::move(tables)]() mutable { old.reset(); });
    is_downloading_ = false;
    wake();
}

}}  // namespace keyledger::http
