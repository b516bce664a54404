#include "ledger/policy/ledger_view.hpp"

#include "ledger/base/unicode.hpp"

namespace keyledger { inline namespace ledger {

void LedgerView::each_key_of_owner(std::string_view workspace, std::string_view owner,
                                   const std::function<void(const KeyState&)>& visit) const {
    any_key_of_owner(workspace, owner, [&](const KeyState& key) {
        visit(key);
        return false;
    });
}

bool LedgerView::any_key_of_owner(std::string_view workspace, std::string_view owner,
                                  const KeyPredicate& holds) const {
    bool found = false;
    each_key(workspace, [&](const KeyState& key) {
        found = found || (tidied(key.settings.owner) == owner && holds(key));
    });
    return found;
}

bool LedgerView::any_key_in(const KeyState& account, const KeyPredicate& holds) const {
    bool found = false;
    each_key(account.workspace, [&](const KeyState& key) {
        found = found || (key.settings.account == account.id && holds(key));
    });
    return found;
}

bool LedgerView::any_key_on_plan(std::string_view workspace, std::string_view slug,
                                 const KeyPredicate& holds) const {
    bool found = false;
    each_key(workspace, [&](const KeyState& key) {
        found = found || (key.settings.plan == slug && holds(key));
    });
    return found;
}

const KeyState* LedgerView::customer(std::string_view workspace, std::string_view owner) const {
    std::optional<KeyId> found;
    each_key_of_owner(workspace, owner, [&](const KeyState& one) {
        if (one.is_customer() && !owner.empty()) found = one.id;
    });
    return found ? key(*found) : nullptr;
}

bool LedgerView::has_customers_in(std::string_view workspace) const {
    bool found = false;
    each_key(workspace, [&](const KeyState& key) { found = found || key.is_customer(); });
    return found;
}

PlanUsers LedgerView::plan_users(std::string_view workspace, std::string_view slug) const {
    PlanUsers users;
    each_key(workspace, [&](const KeyState& key) {
        if (names_plan(key.settings, slug)) users.count(key, 1);
    });
    return users;
}

void LedgerView::each_person(const std::string& metadata,
                             const std::function<void(const KeyState&)>& visit) const {
    each_key(system_slug, [&](const KeyState& key) {
        if (key.origin == Origin::person && key.settings.metadata == metadata) visit(key);
    });
}

}}  // namespace keyledger::ledger
