#pragma once
// A key as the tables and snapshots keep it: one block of bytes, some 125 of a plain key, where its
// KeyState takes six times that.
//
//   record  := digest:32 head:32 revision:number seq:number flags:number
//              made:distance events_since:number (0 grant | number of a grant)
//              name:text owner:text metadata:text
//              what the flags name, in their order: see record_flags.hpp
//              secrets:(count secret*), the oldest first
//   grant   := environment:text scopes:(count text*)
//   secret  := version:number hint:text made:distance valid_until:(0 | 1 time)
//              [digest:32], but for the last, whose digest stands in front
//
// Numbers, texts and times are those of record_codec.hpp. Id and workspace are the entry's. A
// distance is a number, zigzag, of milliseconds: how long after its id was minted the key was made,
// and how long after that the secret. `events_since` is how far the record's seq is from the key's
// first one. Numbers of grants are those of the tables' Grants.

#include "ledger/rules/key_state.hpp"
#include "projections/tables/grants.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// Never changed, so that any thread may read it. Made on the heap alone; whoever made it deletes
// it.
class KeyRecord {
public:
    // `key` has a secret. Its grant is kept in `grants`, if these have room.
    static const KeyRecord* make(const KeyState& key, Grants& grants);
    // What tables must know that take a record over.
    struct Contents {
        std::vector<Digest> secrets;  // of all that the key has, the oldest first
        std::uint64_t grant = 0;      // its number among the grants, if it has one
    };
    // Of what bytes() gave once; null if they are not of that shape.
    static const KeyRecord* from_bytes(std::string_view bytes, Contents& contents);
    // These two take what bytes() gave once, and return nothing if it is not of that shape.
    static std::optional<std::uint64_t> created_seq_in(std::string_view bytes);
    // The same record without the personal values that differ from `current`.
    static std::optional<std::string> scrubbed(std::string_view bytes, const KeySettings& current);
    // Whether a record can name these bytes as its grant.
    static bool is_grant(std::string_view bytes);
    static void operator delete(void* room) { ::operator delete(room); }

    std::string_view bytes() const { return {reinterpret_cast<const char*>(this + 1), size_}; }

    // All but id and workspace: the id must be there, and both stay as they are. Uses the room that
    // `key` has: a thread that reads many keeps one. `grants` are those that it was made with.
    void read(KeyState& key, const Grants& grants) const;

    // Of its newest life-cycle event.
    struct Head {
        std::uint64_t revision = 0, seq = 0;
        Digest leaf{};
    };
    Head head() const;
    // Whether one of its secrets, ended or not, has that digest.
    bool has_secret(const Digest& digest) const;
    struct Creation {
        Timestamp time{};
        std::uint64_t seq = 0;
    };
    Creation creation(const KeyId& id) const;
    std::optional<KeyId> account() const;  // that the key belongs to
    bool is_account() const;
    bool is_customer() const;
    bool is_identity() const;
    bool has_resource() const;
    bool has_allowed_origins() const;
    bool has_plan() const;            // now or next
    bool may_have_overdraft() const;  // in a quota of its own
    bool has_named_limits() const;    // of its own
    bool has_imported_hash() const;
    bool has_past() const;

private:
    explicit KeyRecord(std::string_view bytes);
    static const KeyRecord* copy(std::string_view bytes);
    std::uint64_t flags() const;

    std::uint32_t size_;  // of the bytes, which follow
};

}}  // namespace keyledger::projections
