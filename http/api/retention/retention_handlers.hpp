#pragma once
// What the ledger keeps, over HTTP: the rule, and what an archive has. A key that is bound to a
// workspace has no say here.

#include "http/door/admin_change.hpp"

namespace keyledger { inline namespace http {

// GET /v1/ledger/retention. All of these answer the rule, and how far it was carried out.
Handled show_retention(AdminDoor& door, Exchange& exchange);
// PUT /v1/ledger/retention
ChangeOrProblem change_retention(AdminDoor& door, Exchange& exchange);
// POST /v1/ledger/archive:confirm
ChangeOrProblem record_archive(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
