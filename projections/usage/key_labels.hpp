#pragma once
// The owner, account and environment that each key had at any time, as small numbers: reading a
// million records would take longer than a ranking may.
//
// Nothing of this is stored, because a hash of an owner would confirm a guess after an erasure.

#include "projections/indexes/index_cursor.hpp"
#include "projections/usage/key_places.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

struct LabelMoment {
    Timestamp time = Timestamp::max();
    std::uint64_t seq = std::numeric_limits<std::uint64_t>::max();

    bool is_before(const LabelMoment& other) const { return time < other.time && seq < other.seq; }
};

// A move in the same millisecond precedes a use if its event does.
inline LabelMoment moment_of_use(Timestamp time, std::uint64_t seq) {
    return {time + Duration(1), seq};
}

struct KeyLabel {
    enum class Kind : std::uint8_t { unread, key, account, customer, session };

    std::uint32_t owner = 0;        // its number in the workspace; 0 for none
    std::uint32_t account = 0;      // its place plus 1; 0 for none. An account has its own.
    std::uint32_t newest_move = 0;  // its position plus 1
    std::uint16_t environment = 0;
    Kind kind = Kind::unread;
};

// A change of a key's owner or account.
struct KeyMove {
    LabelMoment made;
    std::uint32_t place = 0;
    std::uint32_t previous = 0;                       // like KeyLabel::newest_move
    std::optional<std::uint32_t> owner{}, account{};  // the values that it replaced

    void undo(KeyLabel& label) const {
        label.owner = owner.value_or(label.owner);
        label.account = account.value_or(label.account);
        label.newest_move = previous;
    }
};

// Numbers texts by a keyed hash of 64 bits, without keeping them. The empty text is 0.
class TextNumbers {
public:
    TextNumbers();
    std::uint32_t number_of(std::string_view text);
    std::uint64_t hash_at(std::uint32_t number) const { return hashes_[number]; }

private:
    std::uint32_t& slot_of(std::uint64_t hash);

    std::vector<std::uint64_t> hashes_;
    std::vector<std::uint32_t> slots_;  // open addressing, at most half full; 0 is free
};

// One thread at a time. The arguments outlive it.
class KeyLabels {
public:
    KeyLabels(const EventLog& log, const Tables& tables, KeyPlaces& places);

    // Reads some more changes and erasures before `until`. False if one can't be read.
    bool read_on(std::uint64_t until);
    std::uint64_t end() const { return end_; }
    // Reads some more keys before they are asked for. False once there are none left.
    bool read_ahead();

    struct OfWorkspace {
        std::vector<KeyLabel> keys;
        TextNumbers owners, environments;
        std::size_t read_until = 0;
        std::deque<KeyMove> moves;  // in the order of the log, so all nodes number them alike

        // The label's newest move, unless that was before the moment.
        const KeyMove* move_since(const KeyLabel& label, const LabelMoment& moment) const {
            if (label.newest_move == 0) return nullptr;
            const KeyMove& move = moves[label.newest_move - 1];
            return move.made.is_before(moment) ? nullptr : &move;
        }
        KeyLabel at(KeyLabel label, const LabelMoment& moment) const {
            while (const KeyMove* move = move_since(label, moment)) move->undo(label);
            return label;
        }
    };
    // Has a label, perhaps an unread one, for each key that the workspace has now.
    OfWorkspace& of(const WorkspaceEntry& workspace);
    bool has_moves(const WorkspaceEntry& workspace) const {
        return workspace.number < workspaces_.size() &&
               !workspaces_[workspace.number].moves.empty();
    }
    // Fills in a label. False if an event can't be read.
    bool read(const WorkspaceEntry& workspace, std::uint32_t place);

    // Empty if the key had none, or it was erased. Nothing if an event can't be read.
    std::optional<std::string> owner_at(const WorkspaceEntry& workspace, std::uint32_t place,
                                        const LabelMoment& moment);

private:
    std::uint32_t account_label(const std::optional<KeyId>& account);
    KeyLabel& forget(const KeyPlaces::Found& found);
    bool add_change(const Envelope& envelope, const KeyChanged& changed);
    void add_erasure(const ErasedKey& erased);

    const EventLog& log_;
    const Tables& tables_;
    KeyPlaces& places_;
    IndexCursor events_;
    std::uint64_t end_ = 0;
    std::deque<OfWorkspace> workspaces_;
    KeyState key_;  // the one that was read last
};

}}  // namespace keyledger::projections
