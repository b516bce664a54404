#include "replication/commit/due_customers.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/policy/customer_meters.hpp"
#include "ledger/rules/billing_period.hpp"

#include <algorithm>
#include <variant>

namespace keyledger { inline namespace replication {

Timestamp first_due_plan(const Tables& tables) {
    Timestamp first = Timestamp::max();
    for (std::size_t i = 0; i < tables.workspaces().size(); ++i)
        first = std::min(first, tables.workspaces()[i].plan_counts.first_due());
    return first;
}

std::vector<KeyId> due_customers(const LedgerView& view, const Command& command, Timestamp now) {
    std::vector<KeyId> due;
    const auto add = [&](const KeyState* key) {
        if (key && key->settings.account) key = view.key(*key->settings.account);
        if (key && is_next_plan_due(*key, now)) due.push_back(key->id);
    };
    visit(
        [&]<class Kind>(const Kind& asked) {
            if constexpr (OneOf<Kind, UseKey>) {
                add(view.key_of_digest(asked.digest));
                if (const KeyState* customer = customer_to_recount(view, asked, now))
                    due.push_back(customer->id);
            } else if constexpr (OneOf<Kind, SetCustomer>) {
                add(view.customer(asked.workspace, tidied(asked.owner)));
            } else if constexpr (OneOf<Kind, RecordUses, RecordEdgeUses>) {
                for (const UseRow& row : asked.rows) add(view.key(row.key));
            } else if constexpr (requires { view.key(asked.key); }) {
                add(view.key(asked.key));
            }
        },
        command);
    return due;
}

}}  // namespace keyledger::replication
