#pragma once
// The rule behind require_administrator_without(), which a preview can ask without a LedgerView.

#include "ledger/base/result.hpp"
#include "ledger/rules/authority.hpp"
#include "ledger/rules/rejection.hpp"

namespace keyledger { inline namespace ledger {

// A key that expires, has a quota or is held to addresses may shut itself out one day.
enum class Administers : std::uint8_t { no, within_limits, freely };

Administers administers(const KeyState& key, Timestamp now);

class AdministratorsLeft {
public:
    // Takes each key of `system`, with the scopes that it has after the change.
    void add(const KeyState& key, const std::vector<std::string>& scopes, Timestamp now);
    // `caller` is null if the server acts.
    Result<void> require_one(const Authority* caller) const;

private:
    Administers before_ = Administers::no, after_ = Administers::no;
    bool had_root_ = false, has_root_ = false;
};

}}  // namespace keyledger::ledger
