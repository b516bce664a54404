#include "ledger/policy/imported_customers.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/membership.hpp"
#include "ledger/policy/opening_balance.hpp"
#include "ledger/policy/terms.hpp"

namespace keyledger { inline namespace ledger {
namespace {

Result<KeySettings> with_imported_terms(const Circumstances& given, const std::string& slug,
                                        const KeySettings& before, const KeySettings& brought) {
    KeySettings after = before;
    assign_settings(after, stated(brought), difference({}, brought).changed);
    if (!after.plan.empty() && !plans_of(given, slug).find_live(after.plan))
        return Rejection{Refusal::unknown_plan, "/plan", {after.plan}};
    TRY(settle_terms(given, slug, before, after));
    return after;
}

// `made` has the settings of the customers that this import has created so far, by owner.
Result<void> import_customer(const Circumstances& given, const std::string& slug,
                             const std::string& owner, const ImportedCustomer& brought,
                             std::map<std::string, KeySettings>& made, std::vector<Draft>& events) {
    if (slug == system_slug) return Rejection{Refusal::workspace_reserved};
    if (owner.empty()) return Rejection{Refusal::customer_required};
    const KeyState* customer = given.state.customer(slug, owner);
    if (customer && customer->is_closed()) return Rejection{Refusal::account_closed};
    if (customer || made.contains(owner)) {
        constexpr std::uint32_t terms =
            limit_settings | named_limit_settings | bit_of(Setting::expires_at);
        const KeySettings& known = customer ? customer->settings : made.at(owner);
        const KeySettings wanted = TRY(with_imported_terms(given, slug, known, brought.settings));
        if (difference(known, wanted, terms).changed == 0) return {};
        return Rejection{Refusal::customer_differs};
    }
    const auto is_in_use = [](const KeyState& key) { return !key.revoked_at && !key.is_closed(); };
    if (given.state.any_key_of_owner(slug, owner, is_in_use))
        return Rejection{Refusal::customer_differs};
    const WorkspaceDocument& workspace = given.state.workspace(slug)->document;
    const KeySettings first{
        .owner = owner, .plan = workspace.default_plan, .customer_since = given.now};
    const KeySettings& settings = made[owner] =
        TRY(with_imported_terms(given, slug, first, brought.settings));
    const std::size_t created = events.size();
    events.push_back(on_new_key_stream(slug, new_account(given, workspace, settings, created)));
    return open_imported_balance(given, created, settings, brought.remaining, brought.used, events);
}

// The only accounts that an import creates are customers.
bool is_created_for_customer(const LedgerView& state, const KeyCreated& created) {
    if (!created.settings.account) return false;
    const KeyState* account = state.key(*created.settings.account);
    return !account || account->is_customer();
}

}  // namespace

Result<std::map<std::string, KeyId>> create_imported_customers(const Circumstances& given,
                                                               const ImportKeys& command,
                                                               std::vector<Draft>& events) {
    std::map<std::string, KeySettings> made;
    std::map<std::string, KeyId> ids;
    for (const ImportedCustomer& brought : command.customers) {
        const std::string owner = tidied(command.keys.at(brought.item).settings.owner);
        const std::size_t created = events.size();
        TRY(at_item(import_customer(given, command.workspace, owner, brought, made, events),
                    brought.item, "/customer"));
        if (events.size() > created) ids[owner] = events[created].stream.key;
    }
    return ids;
}

ImportPreview preview_of_import(const LedgerView& state, std::span<const Draft> events) {
    ImportPreview preview;
    for (const Draft& event : events) {
        const auto* created = get_if<KeyCreated>(&event.body);
        if (created && created->origin == Origin::account)
            preview.new_customers.push_back(created->settings.owner.value);
        if (created && is_created_for_customer(state, *created)) ++preview.keys_of_customers;
    }
    return preview;
}

}}  // namespace keyledger::ledger
