#pragma once
// The routes that create, show and change one key.

#include "http/door/admin_door.hpp"

namespace keyledger { inline namespace projections {
class HealthReader;
}}  // namespace keyledger::projections

namespace keyledger { inline namespace http {

boost::asio::awaitable<void> create_key(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> show_key(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> change_key(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> set_scopes(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> rotate_key(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> revoke_key(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> retire_secrets(AdminDoor& door, Exchange& exchange,
                                            const Caller& caller);
boost::asio::awaitable<void> suspend_key(AdminDoor& door, Exchange& exchange, const Caller& caller);
boost::asio::awaitable<void> resume_key(AdminDoor& door, Exchange& exchange, const Caller& caller);

// Answers with the key's document. Its status is judged at the time `at`.
void answer_key(const AdminDoor& door, Exchange& exchange, int status, const PastKey& key,
                const SecretTimes& secrets, Timestamp at, const HealthReader* health = nullptr);
// Answers with the key as the receipt's command left it.
void answer_key_after(const AdminDoor& door, Exchange& exchange, const KeyId& key,
                      const Receipt& receipt);

}}  // namespace keyledger::http
