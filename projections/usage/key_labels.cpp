#include "projections/usage/key_labels.hpp"

#include "ledger/base/keyed_hash.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/log/read_watch.hpp"
#include "ledger/rules/erasure.hpp"
#include "ledger/rules/sign_in.hpp"
#include "projections/history/history.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

TextNumbers::TextNumbers() : hashes_{keyed_hash(std::string_view(""))}, slots_(4) {}

std::uint32_t& TextNumbers::slot_of(std::uint64_t hash) {
    for (std::size_t at = hash;; ++at) {
        std::uint32_t& slot = slots_[at & (slots_.size() - 1)];
        if (slot == 0 || hashes_[slot] == hash) return slot;
    }
}

std::uint32_t TextNumbers::number_of(std::string_view text) {
    if (text.empty()) return 0;
    if (2 * hashes_.size() > slots_.size()) {
        slots_.assign(2 * slots_.size(), 0);
        for (std::uint32_t number = 1; number < hashes_.size(); ++number)
            slot_of(hashes_[number]) = number;
    }
    const std::uint64_t hash = keyed_hash(text);
    std::uint32_t& slot = slot_of(hash);
    if (slot == 0) {
        slot = static_cast<std::uint32_t>(hashes_.size());
        hashes_.push_back(hash);
    }
    return slot;
}

KeyLabels::KeyLabels(const EventLog& log, const Tables& tables, KeyPlaces& places)
    : log_(log), tables_(tables), places_(places), events_(tables.event_index()) {
    events_.add({.events = class_of(KeyChanged{})});
    events_.add({.events = class_of(ValuesErased{})});
}

KeyLabels::OfWorkspace& KeyLabels::of(const WorkspaceEntry& workspace) {
    if (workspaces_.size() <= workspace.number) workspaces_.resize(workspace.number + 1);
    OfWorkspace& labels = workspaces_[workspace.number];
    labels.keys.resize(workspace.keys.size());
    return labels;
}

bool KeyLabels::read_on(std::uint64_t until) {
    constexpr std::size_t events_per_step = 512;
    for (std::size_t read = 0; read < events_per_step && events_.seek(end_, until);
         ++read, ++end_) {
        give_way();
        const std::optional<Event> event = read_whole_event(log_, end_);
        if (!event) return false;
        const ReadGuard reading = tables_.read();
        const auto* changed = get_if<KeyChanged>(&event->body);
        if (changed && !add_change(event->envelope, *changed)) return false;
        if (const auto* erased = get_if<ValuesErased>(&event->body))
            for (const ErasedKey& key : erased->keys) add_erasure(key);
    }
    return true;
}

std::uint32_t KeyLabels::account_label(const std::optional<KeyId>& account) {
    const auto found = account ? places_.find(*account) : std::nullopt;
    return found ? found->place + 1 : 0;
}

KeyLabel& KeyLabels::forget(const KeyPlaces::Found& found) {
    OfWorkspace& labels = of(found.key->workspace);
    labels.read_until = std::min<std::size_t>(labels.read_until, found.place);
    labels.keys[found.place].kind = KeyLabel::Kind::unread;
    return labels.keys[found.place];
}

// False if the former owner can't be read.
bool KeyLabels::add_change(const Envelope& envelope, const KeyChanged& changed) {
    if (!changed.has(Setting::owner) && !changed.has(Setting::account)) return true;
    const auto found = places_.find(changed.key);
    if (!found) return true;
    OfWorkspace& labels = of(found->key->workspace);
    KeyMove change{.made = {envelope.time, envelope.seq}, .place = found->place};
    if (changed.has(Setting::owner)) {
        const ReadWatch reads;
        const std::string owner = owner_before(log_, changed, envelope.stream_revision);
        if (reads.has_failed()) return false;
        change.owner = labels.owners.number_of(tidied(owner));
    }
    if (changed.has(Setting::account)) change.account = account_label(changed.before.account);
    KeyLabel& label = forget(*found);
    change.previous = label.newest_move;
    labels.moves.push_back(change);
    label.newest_move = static_cast<std::uint32_t>(labels.moves.size());
    return true;
}

// The log loses the values only some time after this event.
void KeyLabels::add_erasure(const ErasedKey& erased) {
    const auto found = places_.find(erased.key);
    if (!found) return;
    for (std::uint32_t number = forget(*found).newest_move; number != 0;) {
        KeyMove& change = of(found->key->workspace).moves[number - 1];
        const bool was_erased_owner =
            erased.from < erased.until && takes(erased, change.made.seq, StatedValue::before);
        if (change.owner && was_erased_owner) change.owner = 0;
        number = change.previous;
    }
}

bool KeyLabels::read(const WorkspaceEntry& workspace, std::uint32_t place) {
    std::uint32_t account = 0;
    {
        const ReadGuard reading = tables_.read();
        workspace.keys[place]->read(key_);
        account = key_.is_account() ? place + 1 : account_label(key_.settings.account);
    }
    // The record may show a change that was made a moment ago, which at() has to know.
    while (end_ <= key_.seq)
        if (!read_on(key_.seq + 1)) return false;
    OfWorkspace& labels = of(workspace);
    KeyLabel& label = labels.keys[place];
    label.owner = labels.owners.number_of(tidied(key_.settings.owner));
    label.account = account;
    label.environment = static_cast<std::uint16_t>(labels.environments.number_of(key_.environment));
    label.kind = key_.is_account() ? KeyLabel::Kind::account : KeyLabel::Kind::key;
    if (key_.is_customer()) label.kind = KeyLabel::Kind::customer;
    if (is_sign_in(key_)) label.kind = KeyLabel::Kind::session;
    return true;
}

bool KeyLabels::read_ahead() {
    constexpr std::size_t keys_per_step = 1024;
    std::size_t count = 0;
    for (const WorkspaceEntry& workspace : tables_.workspaces()) {
        if (workspace.slug == system_slug) continue;  // mostly sessions, which are on disk
        OfWorkspace& labels = of(workspace);
        while (labels.read_until < labels.keys.size()) {
            const auto place = static_cast<std::uint32_t>(labels.read_until++);
            if (labels.keys[place].kind != KeyLabel::Kind::unread) continue;
            if (!read(workspace, place)) return false;
            if (++count == keys_per_step) return true;
        }
    }
    return false;
}

std::optional<std::string> KeyLabels::owner_at(const WorkspaceEntry& workspace, std::uint32_t place,
                                               const LabelMoment& moment) {
    if (!read(workspace, place)) return {};
    const OfWorkspace& labels = of(workspace);
    const KeyMove* oldest = nullptr;
    KeyLabel label = labels.keys[place];
    while (const KeyMove* move = labels.move_since(label, moment)) {
        if (move->owner) oldest = move;
        move->undo(label);
    }
    if (!oldest) return tidied(key_.settings.owner);
    if (*oldest->owner == 0) return std::string();
    const std::optional<Event> event = read_whole_event(log_, oldest->made.seq);
    const auto* changed = event ? get_if<KeyChanged>(&event->body) : nullptr;
    if (!changed) return {};
    return tidied(owner_before(log_, *changed, event->envelope.stream_revision));
}

}}  // namespace keyledger::projections
