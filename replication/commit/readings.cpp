#include "replication/commit/readings.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/stored/event_codec.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

std::optional<Event> logged_event(const EventLog& log, std::uint64_t seq) {
    return seq < log.next_seq() ? read_whole_event(log, seq) : std::nullopt;
}

std::optional<UnitsAnswer> Readings::ask(const UnitsQuestion& question) {
    UnitsQuestion kind = question;
    kind.enough = 0;
    kind.filter.until = {};
    std::uint64_t enough = question.enough;
    for (Readings* source : {this, kept_}) {
        if (!source) continue;
        const auto found = source->entries_.find(kind);
        if (found == source->entries_.end() || !found->second.reading) continue;
        Entry& entry = found->second;
        entry.asked_at = entry.end;
        if (entry.reading->turn_to(question)) return entry.reading->answer();
        // Other refunds have taken the units that it had found. The next reading finds many more.
        constexpr std::uint64_t growth = 32;
        enough = std::max({enough, growth, std::min(entry.enough * growth, quota_limit_max)});
    }
    Entry& entry = entries_[kind];
    if (!entry.status) {
        ReadWatch::note(entry.status.error());
        return UnitsAnswer{};
    }
    entry = {std::max(entry.enough, enough), std::min(entry.until, question.filter.until)};
    has_missed_ = true;
    return std::nullopt;
}

void Readings::read(const EventLog& log, const Tables& tables, std::uint64_t end,
                    const std::atomic<bool>& is_cancelled) {
    has_missed_ = false;
    for (auto& [kind, entry] : entries_) {
        if (entry.reading || !entry.status || is_cancelled) continue;
        UnitsQuestion question = kind;
        question.enough = entry.enough;
        question.filter.until = entry.until;
        const ReadWatch reads;
        entry.reading = std::make_unique<UnitsReading>(log, tables, question);
        entry.reading->read(end);
        entry.end = end;
        if (reads.has_failed()) entry = {.status = reads.status()};
    }
}

void Readings::keep(Readings& decided, Timestamp now) {
    constexpr std::size_t kept_max = 128;
    for (auto& [kind, entry] : decided.entries_) {
        if (!entry.reading || kind.asked == UnitsAsked::count) continue;
        entry.kept_at = now;
        Entry& held = entries_[kind];
        if (!held.reading || held.enough <= entry.enough) held = std::move(entry);
        if (entries_.size() <= kept_max) continue;
        const auto asked_at = [](const auto& one) { return one.second.asked_at; };
        entries_.erase(std::ranges::min_element(entries_, {}, asked_at));
    }
}

void Readings::forget_stale(std::uint64_t end, Timestamp now) {
    std::erase_if(entries_, [&](const auto& one) {
        return one.second.end != end ||
               std::chrono::abs(now - one.second.kept_at) > std::chrono::seconds(10);
    });
}

void Readings::Entry::add(const Event& event) {
    if (!reading || event.envelope.seq < end) return;
    end = event.envelope.seq + 1;
    // The removal may have taken details away while they were being read.
    const auto* removed = get_if<DetailsRemoved>(&event.body);
    if ((removed && removed->details == Details::uses) || !reading->add(event)) reading.reset();
}

void Readings::catch_up(std::uint64_t end, const EventAt& event_at) {
    // A command can have thousands of questions, and a batch as many events and rows.
    std::multimap<KeyId, Entry*> by_key;
    std::vector<Entry*> all, of_any_key;
    std::uint64_t seq = end;
    for (auto& [question, entry] : entries_) {
        if (!entry.reading || entry.end >= end) continue;
        seq = std::min(seq, entry.end);
        all.push_back(&entry);
        if (const std::optional<KeyId> key = entry.reading->only_key())
            by_key.emplace(*key, &entry);
        else
            of_any_key.push_back(&entry);
    }
    for (; seq < end; ++seq) {
        const Event* event = event_at(seq);
        if (!event) {
            for (Entry* entry : all) *entry = {.status = LogFault{"a recent event can't be read"}};
            return;
        }
        const auto add_to_key = [&](const KeyId& id) {
            for (auto [at, last] = by_key.equal_range(id); at != last; ++at)
                at->second->add(*event);
        };
        const auto* used = get_if<KeysUsed>(&event->body);
        const KeyId* key = key_of(event->body);
        if (!key) key = key_of_lease(event->body);
        for (Entry* entry : used || key ? of_any_key : all) entry->add(*event);
        if (key) add_to_key(*key);
        if (!used) continue;
        for (const UseRow& row : used->rows) add_to_key(row.key);
    }
    for (Entry* entry : all) entry->end = end;
}

void Readings::fetch(const EventLog& log, const Tables& tables,
                     const std::atomic<bool>& is_cancelled) {
    read(log, tables, tables.applied() + 1, is_cancelled);
    std::optional<Event> event;
    const EventAt event_at = [&](std::uint64_t seq) {
        give_way();
        event = logged_event(log, seq);
        return event ? &*event : nullptr;
    };
    // Each pass takes the events that came during the last. A busy ledger always has more.
    constexpr int passes_max = 16;
    std::uint64_t end = 0;
    for (int pass = 0; pass < passes_max && end <= tables.applied() && !is_cancelled; ++pass) {
        end = tables.applied() + 1;
        catch_up(end, event_at);
    }
}

}}  // namespace keyledger::replication
