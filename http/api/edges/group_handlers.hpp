#pragma once
// The routes below /v1/edge-groups.

#include "http/door/admin_change.hpp"

namespace keyledger { inline namespace http {

void list_edge_groups(AdminDoor& door, Exchange& exchange);
Handled show_edge_group(AdminDoor& door, Exchange& exchange);
ChangeOrProblem create_edge_group(AdminDoor& door, Exchange& exchange);
ChangeOrProblem change_edge_group(AdminDoor& door, Exchange& exchange);
ChangeOrProblem rotate_edge_group(AdminDoor& door, Exchange& exchange);
ChangeOrProblem remove_edge_group(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
