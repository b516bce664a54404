#pragma once
// Finds what an administrator could still use after their own access has ended.

#include "ledger/policy/lineage.hpp"
#include "ledger/policy/rule_authors.hpp"
#include "projections/history/history.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/tables/tables.hpp"

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

enum class DescendantKind : std::uint8_t {
    admin_key,
    invitation,
    person,
    workload,
    customer_key,
    edge_group,
    webhook,
    identity_edit,
    node,
    widening,
    sign_on_rule,
};

// The event that gave the administrator, or one of their descendants, access to something.
struct Exposure {
    std::string_view how{};
    KeyId by{};
    LedgerMoment at{};
};

struct Descendant {
    DescendantKind kind = DescendantKind::admin_key;
    Exposure exposure{};
    std::string id{}, name{}, workspace{};
    std::vector<std::string> needs{};  // the scopes that ending it takes, besides `keys:write`
    bool is_old_token = false;         // only a replaced token is exposed, during its grace period
    bool is_revoked = false;
    bool is_uncertain = false;  // it came through a sign-on rule, which may also admit colleagues
    Digest token{};             // of an edge group
    // Of somebody else's invitation, which may hold back fewer roles since it was widened.
    bool ends_by_suspension = false;
    bool is_block = false;  // such an invitation that is suspended already
    RoleRule rule{};
    bool would_widen = false;  // removing the rule could give somebody more access
};

Descendant key_descendant(const KeyState& key, const Exposure& exposure, bool is_old_token);

struct DescendantQuestion {
    KeyId ancestor{};
    Timestamp since{};             // what the ancestor did earlier doesn't count
    std::set<std::string> kept{};  // IDs; the search doesn't go on through a kept person
    std::uint64_t revoked_after = UINT64_MAX;  // admin keys revoked after this event are listed too
};

// Reads the events of the ancestor and its descendants in their order, up to the moment of its
// construction. One thread at a time; `tables` and `history` outlive it.
class DescendantSearch {
public:
    DescendantSearch(const Tables& tables, const History& history, DescendantQuestion question,
                     Timestamp now);

    // Looks for everything but customers' keys. False when it is done.
    bool step();
    // The rest is for afterwards.
    std::vector<Descendant> found() const;
    // The entries of `sso.roles` that a holder added or widened. They are not part of found().
    std::vector<Descendant> written_rules() const;
    // The ancestor, and the admin keys, people and workloads that it can act as unless they ended.
    std::vector<KeyId> holders() const;
    // Appends customers' keys from some of the events at `from` and later, until `keys` has
    // `limit`. Returns where to go on, or nothing at the end.
    std::optional<std::uint64_t> add_customer_keys(std::vector<Descendant>& keys,
                                                   std::uint64_t from, std::size_t limit);

    std::uint64_t seen_seq() const { return end_.seq - 1; }
    bool is_unreadable() const { return is_unreadable_; }

private:
    struct Held {
        Handover handover;
        Exposure exposure;
    };
    struct WebhookTrace {
        std::string url;
        std::optional<std::uint64_t> secret_id;
        std::optional<Exposure> of_url, of_secret;
    };

    struct RuleTrace {
        RoleRule rule;
        KeyId by;  // the holder who added it, or changed whom it applies to
        std::optional<std::uint64_t> added_seq{};  // unless it took the place of another rule
    };

    std::optional<Event> read(std::uint64_t seq);
    std::vector<Handover> handovers_of(const KeyId& id);
    void follow(const KeyId& id, std::uint64_t from);
    bool is_holder(const KeyId& id, LedgerMoment moment) const;
    std::optional<Exposure> exposure_in(const Event& event) const;
    void look_at(const Event& event);
    void look_at_admin(const KeyId& id, const Exposure& exposure);
    void look_at_webhook(const WebhookSet& set, std::optional<Exposure> exposure);
    void look_at_sign_on(std::uint64_t seq, const std::optional<SsoSettings>& sso,
                         const std::optional<Exposure>& exposure);
    bool step_through_people();
    std::optional<Exposure> admission_of(const KeyId& person);
    std::optional<Descendant> customer_key_in(const Event& event);
    std::optional<Descendant> admin_descendant(const KeyId& id, std::span<const Held> held) const;

    const Tables& tables_;
    const History& history_;
    DescendantQuestion question_;
    LedgerMoment end_;
    IndexCursor admin_events_, key_events_;
    std::uint64_t place_ = 0;
    std::map<KeyId, std::vector<Handover>> handovers_;  // of admin keys
    std::map<KeyId, std::vector<Held>> held_;
    std::set<KeyId> followed_;
    std::set<EdgeGroupId> groups_;
    std::map<Digest, std::optional<Exposure>> group_tokens_;
    std::map<WebhookId, WebhookTrace> webhooks_;
    std::map<std::uint64_t, Exposure> nodes_;
    std::vector<Descendant> identity_edits_;
    std::map<std::uint64_t, std::vector<RoleRule>> roles_before_;  // each of these edits
    RuleAuthors authors_;
    std::vector<std::pair<EventBody, Exposure>> admin_edits_;
    std::optional<SsoSettings> sso_;                         // as of `place_`
    std::map<std::uint64_t, std::vector<RuleTrace>> rules_;  // from each IdentitySet on
    std::size_t next_person_ = 0;
    std::unique_ptr<DescendantSearch> below_person_;
    std::vector<Descendant>
        admitted_;  // people whom those rules may have let in, and what they made
    bool follows_rules_ = true;
    bool is_unreadable_ = false;
};

}}  // namespace keyledger::projections
