#include "ledger/policy/membership.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/policy/imported_customers.hpp"
#include "ledger/policy/named_terms.hpp"
#include "ledger/policy/spending.hpp"

#include <iterator>
#include <map>
#include <set>

namespace keyledger { inline namespace ledger {
namespace {

class MembershipKeeper {
public:
    explicit MembershipKeeper(const Circumstances& given) : given_(given) {}

    Result<void> bring_customers(const ImportKeys& import) {
        signed_up_ = TRY(create_imported_customers(given_, import, first_));
        return {};
    }

    Result<void> check(Draft& event) {
        if (auto* created = get_if<KeyCreated>(&event.body)) {
            TRY(check_new(event.workspace, *created));
            return check_plan(event.workspace, created->settings.plan);
        }
        auto* changed = get_if<KeyChanged>(&event.body);
        const KeyState* key = changed ? given_.state.key(changed->key) : nullptr;
        if (!key) return {};
        if (!key->is_customer()) TRY(check_plan(event.workspace, changed->after.plan));
        return key->is_account() ? check_account(*key, *changed) : check_key(*key, *changed);
    }

    // A check must never find a key before its account.
    void prepend_to(std::vector<Draft>& events) {
        if (first_.empty()) return;
        for (Draft& event : events) {
            auto* used = get_if<KeysUsed>(&event.body);
            if (!used) continue;
            for (UseRow& row : used->rows)
                if (row.prev_seq >= given_.state.next_seq()) row.prev_seq += first_.size();
        }
        events.insert(events.begin(), std::make_move_iterator(first_.begin()),
                      std::make_move_iterator(first_.end()));
    }

private:
    Result<void> require_no_customer(const std::string& slug, const std::string& owner) const {
        if (!given_.state.customer(slug, tidied(owner))) return {};
        return Rejection{Refusal::customer_exists, "/owner"};
    }

    Result<void> check_plan(const std::string& slug, const std::string& plan) const {
        return plan.empty() ? Result<void>() : require_plan_for_keys(plans_of(given_, slug), plan);
    }

    Result<void> check_new(const std::string& slug, KeyCreated& created) {
        std::string& owner = created.settings.owner.value;
        if (created.origin == Origin::account) return require_no_customer(slug, owner);
        TRY(place(slug, owner, created.settings.account, true));
        // The customer's own plan would restrict nothing now, and hold the key back after an
        // upgrade.
        std::string& plan = created.settings.plan;
        if (!plan.empty() && holds_alternative<CreateKey>(given_.submission.command) &&
            plan == plan_of_customer(slug, tidied(owner)))
            plan.clear();
        return {};
    }

    std::string_view plan_of_customer(const std::string& slug, const std::string& owner) const {
        if (signed_up_.contains(owner)) return given_.state.workspace(slug)->document.default_plan;
        const KeyState* customer = given_.state.customer(slug, owner);
        return customer ? customer->settings.plan : std::string_view();
    }

    Result<void> check_account(const KeyState& account, const KeyChanged& changed) const {
        if (account.is_closed()) return Rejection{Refusal::account_closed};
        if (!changed.has(Setting::owner)) return {};
        if (account.is_customer()) return Rejection{Refusal::owner_fixed, "/owner"};
        return require_no_customer(account.workspace, changed.after.owner.value);
    }

    Result<void> check_key(const KeyState& key, KeyChanged& changed) {
        const bool names_account = changed.has(Setting::account);
        if (!names_account && !changed.has(Setting::owner)) return {};
        const KeySettings& before = key.settings;
        std::string owner = changed.has(Setting::owner) ? changed.after.owner.value : before.owner;
        std::optional<KeyId> account = names_account ? changed.after.account : before.account;
        const bool moves = tidied(owner) != tidied(before.owner);
        const KeyState* left = account_of(given_.state, key);
        const bool was_member = left && left->is_customer();
        if (was_member && names_account && !moves)
            return Rejection{Refusal::customer_mismatch, "/account"};
        if (left && moves && !names_account &&
            (was_member || given_.state.customer(key.workspace, tidied(owner)))) {
            account.reset();
            // A plain account's suspension doesn't depend on the owner, and nobody has lifted it.
            if (!was_member && left->suspended_at && !key.is_suspended_deliberately())
                first_.push_back(on_key_stream(key, KeySuspended{key.id}));
        }
        TRY(place(key.workspace, owner, account, moves));
        if (owner != before.owner) {
            changed.changed |= bit_of(Setting::owner);
            changed.before.owner = before.owner;
            changed.after.owner = owner;
        }
        if (account != before.account) {
            changed.changed |= bit_of(Setting::account);
            changed.before.account = before.account;
            changed.after.account = account;
        }
        return {};
    }

    // Either of `owner` and `account` names a customer, and this fills in the other.
    Result<void> place(const std::string& slug, std::string& owner, std::optional<KeyId>& account,
                       bool is_new_owner) {
        const KeyState* named = account ? given_.state.key(*account) : nullptr;
        if (named && named->is_closed()) return Rejection{Refusal::account_closed, "/account"};
        const bool names_customer = named && named->is_customer();
        if (names_customer && owner.empty()) owner = named->settings.owner;
        const std::string tidy = tidied(owner);
        const KeyState* customer = given_.state.customer(slug, tidy);
        if (customer ? account && *account != customer->id : names_customer)
            return Rejection{Refusal::customer_mismatch, "/account"};
        if (customer && customer->is_closed()) return Rejection{Refusal::account_closed, "/owner"};
        if (customer) account = customer->id;
        if (customer || !is_new_owner) return {};
        const WorkspaceDocument& workspace = given_.state.workspace(slug)->document;
        const bool has_signed_up = signed_up_.contains(tidy);
        if (account && has_signed_up) return Rejection{Refusal::customer_mismatch, "/account"};
        if (!account && (has_signed_up || gets_default_plan(given_, workspace, tidy))) {
            account = sign_up(workspace, tidy);
        } else if (must_be_customer(workspace, tidy)) {
            return Rejection{Refusal::customer_required, "/owner"};
        }
        // An import may name an account for one key of a new owner, and none for another.
        return workspace.default_plan.empty() ? Result<void>() : require_one_kind(tidy, named);
    }

    // Where customers exist, any other owner is probably mistyped, and nobody would be billed.
    bool must_be_customer(const WorkspaceDocument& workspace, const std::string& owner) const {
        if (workspace.require_customer) return *workspace.require_customer;
        // Nobody has typed the owner of a key that comes back after a restore.
        if (holds_alternative<ImportKeys>(given_.submission.command) &&
            given_.submission.request_id.starts_with(repair_request_id))
            return false;
        return !owner.empty() &&
               (!signed_up_.empty() || given_.state.has_customers_in(workspace.slug));
    }

    Result<void> require_one_kind(const std::string& owner, const KeyState* named) {
        if (named) in_accounts_.insert(owner);
        if (!in_accounts_.contains(owner) || !signed_up_.contains(owner)) return {};
        return Rejection{Refusal::customer_mismatch, "/account"};
    }

    KeyId sign_up(const WorkspaceDocument& workspace, const std::string& owner) {
        const auto [entry, is_new] = signed_up_.try_emplace(owner);
        if (!is_new) return entry->second;
        const KeySettings settings{
            .owner = owner, .plan = workspace.default_plan, .customer_since = given_.now};
        first_.push_back(on_new_key_stream(
            workspace.slug, new_account(given_, workspace, settings, first_.size())));
        return entry->second = first_.back().stream.key;
    }

    const Circumstances& given_;
    std::vector<Draft> first_;
    std::map<std::string, KeyId> signed_up_;  // a command creates keys in one workspace only
    std::set<std::string> in_accounts_;
};

}  // namespace

Result<void> keep_membership(const Circumstances& given, std::vector<Draft>& events) {
    const Command& command = given.submission.command;
    // These establish the rule for an owner.
    if (holds_alternative<SetCustomer>(command) || holds_alternative<AdoptCustomers>(command))
        return {};
    MembershipKeeper keeper(given);
    const auto* import = get_if<ImportKeys>(&command);
    if (import) TRY(keeper.bring_customers(*import));
    for (std::size_t i = 0; i < events.size(); ++i) {
        if (events[i].workspace == system_slug) continue;
        const Result<void> kept = keeper.check(events[i]);
        TRY(import ? at_item(kept, i) : kept);
    }
    keeper.prepend_to(events);
    return {};
}

// An owner from before may be paying for more than the default plan. In the portal even revoked
// keys count: otherwise, revoking them would shed a suspension or a used-up quota.
bool gets_default_plan(const Circumstances& given, const WorkspaceDocument& workspace,
                       std::string_view owner) {
    if (workspace.default_plan.empty() || owner.empty()) return false;
    const bool is_portal = given.authority && given.authority->bound_owner;
    return !given.state.any_key_of_owner(workspace.slug, owner, [&](const KeyState& key) {
        return is_portal || (!key.revoked_at && !key.is_closed());
    });
}

KeyCreated new_account(const Circumstances& given, const WorkspaceDocument& workspace,
                       const KeySettings& settings, std::size_t number) {
    KeyCreated account;
    account.environment = workspace.environments.front().name;
    account.settings = stated(settings);
    account.origin = Origin::account;
    const auto time = static_cast<std::uint64_t>(given.now.time_since_epoch().count());
    std::string seed = *given.state.ledger_state().log_key;
    for (const std::uint64_t part : {time, given.state.next_seq(), std::uint64_t{number}})
        append_u64(seed, part);
    for (;; seed += '+') {
        account.digest = sha256(seed);
        // Otherwise the seed would be its token.
        for (std::uint8_t& byte : account.digest) byte = static_cast<std::uint8_t>(~byte);
        const auto derived = std::span(account.digest).subspan<6, uuid_random_bytes>();
        account.key.uuid = uuid7_of(given.now, derived, given.state.id_ranks());
        if (!given.state.key(account.key) && !given.state.key_of_digest(account.digest))
            return account;
    }
}

}}  // namespace keyledger::ledger
