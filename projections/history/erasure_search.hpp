#pragma once
// Finds everything that an erasure takes, and what it has to leave.

#include "ledger/rules/command.hpp"
#include "ledger/stored/erased_value.hpp"
#include "ledger/stored/personal.hpp"
#include "ledger/values/mentions.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// Whom or what to erase. Texts are as tidied() spells them.
struct ErasureSubject {
    std::string owner;  // may be empty
    std::vector<std::string> mentions;
    std::optional<KeyId> account;
    std::optional<WebhookId> webhook;
    bool settles_keys = false;  // the request says what becomes of keys that still work
};

// The most urgent comes first.
enum class WhyLeft : std::uint8_t { in_use, other_owner, shared_account, permanent, uncertain };
std::string_view to_text(WhyLeft why);

struct LeftValue {
    WhyLeft why = WhyLeft::uncertain;
    std::uint64_t seq = 0;
    std::string id;          // of the key, account or webhook, if there is one
    std::string_view field;  // empty: the whole record
    friend auto operator<=>(const LeftValue&, const LeftValue&) = default;
};

struct ErasureFindings {
    static constexpr std::size_t left_max = 100;

    std::map<KeyId, OwnedKey> keys;  // and accounts
    std::vector<ErasedValue> values;
    std::size_t working_keys = 0;  // that the owner or the account has now
    std::set<LeftValue> left;      // the first `left_max`
    std::size_t left_count = 0;
    std::vector<std::string> unblocked;  // IDs of people who can sign in again afterwards
    std::vector<std::string> blocks;     // IDs of the block records that the erasure adds
    std::set<std::string> owners;        // of the subject's account and of the keys erased with it
    bool has_account = false;            // the subject's account exists
    bool is_unreadable = false;
};

// How far this node has come in deleting what the ledger has erased or removed.
struct DeletionProgress {
    std::uint64_t erased_until = 0;  // the erasures before this event are done
    SeqRange undeleted{};            // has the details that are still stored, but no longer indexed
};

// Scans the erasable values that the text index can't rule out. That scan and the other indexes
// tell which keys and events are worth reading. It runs on one thread at a time, and its arguments
// outlive it.
class ErasureSearch {
public:
    ErasureSearch(const Tables& tables, const History& history, const ErasureSubject& subject,
                  DeletionProgress deleted, Timestamp now);

    // Does a small part of the work. Returns false when `findings` is complete.
    bool step();
    ErasureFindings& findings() { return found_; }

private:
    enum class Stage : std::uint8_t {
        earlier_erasures,
        values,
        resources,
        keys,
        members,
        accounts,
        reviews,
        sources,
        events
    };

    bool read_earlier_erasure();
    bool next_values();
    void look_at_values(std::uint64_t seq, std::string_view personal);
    void look_at_owner(std::uint64_t seq);
    bool next_resources();
    void add_candidate(const KeyId& id);
    bool next_keys(void (ErasureSearch::*look)(const KeyState&));
    void look_at_key(const KeyState& key);
    void look_at_account(const KeyState& account);
    void add_credential(const ErasedKey& time);
    void add_requests_of(const KeyId& key);
    bool is_own_session(const KeyState& key) const;
    bool next_members();
    void look_for_sharing(const KeyState& key);
    void take_accounts();
    void take_member(const KeyState& key);
    void take_whole(const KeyState& key);
    void leave_account(const KeyId& id);
    bool next_review();
    bool next_indexed();
    void next_unindexed();
    bool next_events();
    void look_at_event(std::uint64_t seq);
    Mention mention_in(const PersonalValue& value) const;
    bool is_of_subject(const Event& event, const LeafLinks& links,
                       const PersonalValue& value) const;
    void look_at_value(const Event& event, const LeafLinks& links, const PersonalValue& value);
    void leave(LeftValue value);
    std::optional<KeyState> state_of(const KeyId& id) const;

    const Tables& tables_;
    const History& history_;
    const ErasureSubject& subject_;
    Mentions mentions_;
    const SoughtTexts sought_texts_, sought_addresses_;
    SeqRange unindexed_;  // the events of which `sources_` can't tell, and that are yet to be read
    const Timestamp now_;
    ErasureFindings found_;

    Stage stage_ = Stage::earlier_erasures;
    std::uint64_t place_;        // the stage's next key or event
    ErasedSet taken_;            // by the times of `found_.keys`, or by unfinished erasures
    ErasedSet credentials_;      // the person's admin keys and console sessions
    std::set<KeyId> accounts_;   // of the owner's keys, until another key turns out to share one
    std::set<KeyId> customers_;  // the accounts whose keys are erased with them

    std::set<KeyId> named_keys_;      // that ever had an owner who is or resembles the subject
    std::set<std::uint64_t> events_;  // that may have values of the subject
    // The workspaces in which the owner has had keys.
    std::set<std::string> workspaces_;
    // Lists of the event index that are still to be read. An actor's own events are read with it.
    std::vector<IndexTerm> sources_;
    std::size_t next_workspace_ = 0;  // whose resources are searched
    // The keys that the stage has yet to look at, by their positions in Tables::keys(): these, and
    // all from `all_keys_from_` on.
    std::set<std::size_t> candidates_;
    std::uint64_t all_keys_from_ = 0;
};

}}  // namespace keyledger::projections
