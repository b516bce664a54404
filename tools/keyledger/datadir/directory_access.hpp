#pragma once
// Whether this process may use a data directory, and whether there is a ledger in it. Asked first:
// what is kept from it looks to the rest of the program as if it were damaged, or not there.

#include "ledger/base/result.hpp"
#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

enum class Access : std::uint8_t { read, write };

// Whose the directory or one of its files is, if that keeps this user from it, or that the file
// system is mounted read-only; in words. Nothing where there is no such directory.
std::optional<std::string> why_no_access(const std::string& data, Access wanted);

// Nothing can be written there, whoever asks.
bool is_mounted_read_only(const std::string& data);

// That `file` of the directory belongs to somebody else than who serves it, and is kept from him:
// with the command that helps. Served it is by its owner, or by this user, who isn't root.
std::optional<std::string> why_not_readable(const std::string& data, const std::string& file);
// The same of the ledger and of the files beside it, which the server also writes to.
std::optional<std::string> why_not_for_owner(const std::string& data);

// Earlier programs have left files there that others may read and, where root ran them, some that
// the owner can't. For who has the ledger open.
void keep_all_for_owner(const std::string& data);

bool holds_ledger(const std::string& data);
// That `data` is no data directory, but the ledger in one: with the name of that.
std::optional<std::string> why_inside_ledger(const std::string& data);
// The same, or that the directory is a light edge's.
std::optional<std::string> why_not_for_ledger(const std::string& data);
// There is none: known for sure, and no ledger lies around `data`.
bool is_ledger_missing(const std::string& data);
// Fails if there is none, or if this process is kept from it: then nobody knows.
Result<void, Failure> require_ledger(const std::string& data, Access wanted);

// What to do where a ledger is missing in the directory of the settings.
std::string how_to_begin(const Settings& settings);

}}  // namespace keyledger::tools
