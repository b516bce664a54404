#pragma once
// The routes /v1/identity, /v1/roles, /v1/people and /v1/workloads. The routes of keys change a
// person or workload that exists.

#include "http/door/admin_change.hpp"

namespace keyledger { inline namespace http {

void show_identity_document(AdminDoor& door, Exchange& exchange);
ChangeOrProblem set_identity_document(AdminDoor& door, Exchange& exchange);
void show_admin_roles(Exchange& exchange);

Handled show_people(AdminDoor& door, Exchange& exchange, const Caller& caller);
Handled show_workloads(AdminDoor& door, Exchange& exchange, const Caller& caller);
ChangeOrProblem add_invitation(AdminDoor& door, Exchange& exchange);
ChangeOrProblem add_workload(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
