#pragma once
// Which keys of an import are there already, so that it can go on without them.

#include "http/calls/api_calls.hpp"
#include "http/import/import_plan.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

// The items of a call, by their places in it, whose digests a key has already, as its answer says;
// rising. None where the answer is of anything else.
std::vector<std::size_t> existing_in(const HttpAnswer& answer);

// The places of those of `digests` that a key has, rising; no more than a call's items. None where
// the server can't be asked: that wants the scope keys:read, and sees what the caller may see.
std::vector<std::size_t> existing_of(ApiCalls& api, const std::vector<std::string>& digests);

// The same places, and whether each key belongs to `workspace`.
std::map<std::size_t, bool> existing_by_workspace(ApiCalls& api,
                                                  const std::vector<std::string>& digests,
                                                  const std::string& workspace);

// The IDs of keys that the file marks as ended, but the server doesn't, by their lines. Nothing if
// the server can't be asked.
std::optional<std::multimap<std::uint64_t, std::string>> ended_keys_that_work(
    ApiCalls& api, const ImportPlan& plan);

// The places of those of `digests` that stand before in the list, in any case, rising. What is
// empty repeats nothing.
std::vector<std::size_t> repeated_in(const std::vector<std::string>& digests);

// Takes away what stands at `places`, which rise.
void erase_at(std::vector<std::size_t>& items, const std::vector<std::size_t>& places);

}}  // namespace keyledger::http
