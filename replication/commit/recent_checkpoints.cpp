#include "replication/commit/recent_checkpoints.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

// Two come in a second: a cosignature may take half a minute.
constexpr std::size_t checkpoints_kept = 64;

}  // namespace

RecentCheckpoints::RecentCheckpoints(PublishedCheckpoint newest, PolicySource policy)
    : policy_(std::move(policy)) {
    SignedNote note = parse_note(newest.note).value_or(SignedNote{});
    entries_.push_back({.note = std::move(note),
                        .published = std::make_shared<const PublishedCheckpoint>(std::move(newest)),
                        .since = {},
                        .standing = {}});
}

// Locks, and judges all again if the policy changed, which happens seldom.
std::unique_lock<std::mutex> RecentCheckpoints::judged() const {
    auto policy = policy_();
    std::unique_lock lock(mutex_);
    if (judged_by_ != policy) {
        judged_by_ = std::move(policy);
        for (Entry& entry : entries_) judge(entry);
    }
    return lock;
}

void RecentCheckpoints::judge(Entry& entry) const {
    if (judged_by_ && !entry.note.signatures.empty())
        entry.standing = standing_under(*judged_by_, entry.note);
}

RecentCheckpoints::Entries::iterator RecentCheckpoints::newest_that(
    bool PolicyStanding::*is) const {
    const auto found = std::find_if(entries_.rbegin(), entries_.rend(),
                                    [&](const Entry& entry) { return entry.standing.*is; });
    return found == entries_.rend() ? entries_.end() : std::prev(found.base());
}

RecentCheckpoints::Entries::iterator RecentCheckpoints::most_witnessed(
    const std::function<bool(const Entry&)>& fits) const {
    auto most = entries_.end();
    for (auto entry = entries_.begin(); entry != entries_.end(); ++entry) {
        if (!fits(*entry)) continue;
        if (most == entries_.end() || entry->standing.outside >= most->standing.outside)
            most = entry;
    }
    return most;
}

RecentCheckpoints::Shared RecentCheckpoints::at(const Entries::iterator& entry) const {
    static const auto none = std::make_shared<const PublishedCheckpoint>();
    return entry == entries_.end() ? none : entry->published;
}

RecentCheckpoints::Shared RecentCheckpoints::newest() const {
    const std::scoped_lock lock(mutex_);
    return entries_.back().published;
}

RecentCheckpoints::Shared RecentCheckpoints::agreed() const {
    const auto lock = judged();
    return at(newest_that(&PolicyStanding::is_agreed));
}

RecentCheckpoints::Shared RecentCheckpoints::cosigned() const {
    const auto lock = judged();
    return at(newest_that(&PolicyStanding::is_met));
}

RecentCheckpoints::Shared RecentCheckpoints::covering(std::uint64_t seq) const {
    const auto lock = judged();
    return at(most_witnessed([seq](const Entry& entry) {
        return entry.standing.is_met && entry.published->head.size > seq;
    }));
}

RecentCheckpoints::Shared RecentCheckpoints::witnessed(Time now,
                                                       std::chrono::milliseconds behind_max) const {
    const auto lock = judged();
    if (judged_by_->outside.witnesses.empty()) return entries_.back().published;
    const auto is_newer = [&](const Entry& entry) {
        return entry.published->head.size > witnessed_size_;
    };
    const auto next = std::ranges::find_if(entries_, is_newer);
    if (next == entries_.end()) return entries_.back().published;
    const bool has_one = next != entries_.begin();  // that was given last, and is still there
    const auto best = most_witnessed(is_newer);
    const std::size_t before = has_one ? std::prev(next)->standing.outside : 0;
    const bool is_as_good = best->standing.outside > 0 && best->standing.outside >= before;
    if (has_one && !is_as_good && now - next->since < behind_max) return std::prev(next)->published;
    witnessed_size_ = best->published->head.size;
    return best->published;
}

void RecentCheckpoints::publish(const SignedNote& note, const TreeWriter& tree, Time now) {
    Entry entry{.note = note,
                .published = std::make_shared<const PublishedCheckpoint>(
                    PublishedCheckpoint{.note = to_text(note), .head = tree.head(), .tree = tree}),
                .since = now,
                .standing = {}};
    const std::scoped_lock lock(mutex_);
    judge(entry);
    Entry& last = entries_.back();
    if (last.note.text == note.text) entry.since = last.since;
    if (last.note.text == note.text || last.note.text.empty())
        last = std::move(entry);
    else
        entries_.push_back(std::move(entry));
    if (entries_.size() > checkpoints_kept) drop_one();
}

// The oldest, except for the one that receipts and proofs need until there is a better one.
void RecentCheckpoints::drop_one() {
    const auto kept = newest_that(&PolicyStanding::is_met);
    entries_.erase(kept == entries_.begin() ? std::next(kept) : entries_.begin());
}

RecentCheckpoints::Added RecentCheckpoints::add_signatures(const SignedNote& from) {
    const std::scoped_lock lock(mutex_);
    const auto entry = std::ranges::find_if(
        entries_, [&](const Entry& one) { return one.note.text == from.text; });
    if (entry == entries_.end()) return Added::nothing;
    std::vector<NoteSignature>& there = entry->note.signatures;
    const std::size_t before = there.size();
    for (const NoteSignature& by : from.signatures) {
        const bool has_signed = std::ranges::any_of(there, [&](const NoteSignature& one) {
            return one.name == by.name && one.key_id == by.key_id;
        });
        if (!has_signed && there.size() < note_signatures_max) there.push_back(by);
    }
    if (there.size() == before) return Added::nothing;
    auto published = std::make_shared<PublishedCheckpoint>(*entry->published);
    published->note = to_text(entry->note);
    entry->published = std::move(published);
    judge(*entry);
    return std::next(entry) == entries_.end() ? Added::to_newest : Added::to_older;
}

}}  // namespace keyledger::replication
