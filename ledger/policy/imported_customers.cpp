#include "ledger/policy/imported_customers.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/membership.hpp"
#include "ledger/policy/opening_balance.hpp"
#include "ledger/policy/terms.hpp"

#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

class CustomerImporter {
public:
    CustomerImporter(const Circumstances& given, const std::string& slug,
                     std::vector<Draft>& events)
        : given_(given), workspace_(given.state.workspace(slug)->document), events_(events) {}

    Result<void> add(const std::string& owner, const ImportedCustomer& brought) {
        const std::string& slug = workspace_.slug;
        if (slug == system_slug) return Rejection{Refusal::workspace_reserved};
        if (owner.empty()) return Rejection{Refusal::customer_required};
        TRY(require_format(given_, membership_format));
        if (const KeyState* customer = given_.state.customer(slug, owner)) {
            if (customer->is_closed()) return Rejection{Refusal::account_closed};
            return require_same(customer->settings, brought);
        }
        if (const auto made = made_.find(owner); made != made_.end())
            return require_same(made->second, brought);
        const auto is_in_use = [](const KeyState& key) {
            return !key.revoked_at && !key.is_closed();
        };
        if (given_.state.any_key_of_owner(slug, owner, is_in_use))
            return Rejection{Refusal::customer_differs};
        const KeySettings first{
            .owner = owner, .plan = workspace_.default_plan, .customer_since = given_.now};
        const KeySettings& settings = made_[owner] = TRY(with_terms(first, brought));
        const std::size_t created = events_.size();
        events_.push_back(
            on_new_key_stream(slug, new_account(given_, workspace_, settings, created)));
        ids_[owner] = events_.back().stream.key;
        return open_imported_balance(given_, created, settings, brought.remaining, brought.used,
                                     events_);
    }

    std::map<std::string, KeyId> take_ids() { return std::move(ids_); }

private:
    Result<KeySettings> with_terms(const KeySettings& before,
                                   const ImportedCustomer& brought) const {
        KeySettings after = before;
        assign_settings(after, stated(brought.settings), difference({}, brought.settings).changed);
        if (!after.plan.empty() && !plans_of(given_, workspace_.slug).find_live(after.plan))
            return Rejection{Refusal::unknown_plan, "/plan", {after.plan}};
        TRY(settle_terms(given_, workspace_.slug, before, after));
        return after;
    }

    Result<void> require_same(const KeySettings& known, const ImportedCustomer& brought) const {
        constexpr std::uint32_t terms =
            limit_settings | named_limit_settings | bit_of(Setting::expires_at);
        const KeySettings wanted = TRY(with_terms(known, brought));
        if (difference(known, wanted, terms).changed == 0) return {};
        return Rejection{Refusal::customer_differs};
    }

    const Circumstances& given_;
    const WorkspaceDocument& workspace_;
    std::vector<Draft>& events_;
    std::map<std::string, KeySettings> made_;
    std::map<std::string, KeyId> ids_;
};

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
    CustomerImporter importer(given, command.workspace, events);
    for (const ImportedCustomer& brought : command.customers) {
        const Result<void> added =
            importer.add(tidied(command.keys.at(brought.item).settings.owner), brought);
        if (added) continue;
        Rejection rejection = added.error();
        rejection.pointer.insert(0, "/items/" + std::to_string(brought.item) + "/customer");
        return rejection;
    }
    return importer.take_ids();
}

ImportPreview preview_of_import(const LedgerView& state, std::span<const Draft> events) {
    ImportPreview preview;
    for (const Draft& event : events) {
        const auto* created = std::get_if<KeyCreated>(&event.body);
        if (created && created->origin == Origin::account)
            preview.new_customers.push_back(created->settings.owner.value);
        if (created && is_created_for_customer(state, *created)) ++preview.keys_of_customers;
    }
    return preview;
}

}}  // namespace keyledger::ledger
