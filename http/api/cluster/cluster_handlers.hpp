#pragma once
// The cluster over HTTP: who is in it, who leads, and changes of both.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace http {

// These answer with the cluster as this node sees it, or with 503 if there is no cluster.
void show_cluster(AdminDoor& door, Exchange& exchange);
boost::asio::awaitable<void> add_node(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> remove_node(AdminDoor& door, Exchange& exchange, const Caller& caller);
// Runs on a follower that forwarded a removal and got no answer: the leader may have removed
// itself.
boost::asio::awaitable<void> await_node_removal(AdminDoor& door, Exchange& exchange);
boost::asio::awaitable<void> transfer_leadership(AdminDoor& door, Exchange& exchange);

}}  // namespace keyledger::http
