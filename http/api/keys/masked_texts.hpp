#pragma once
// Says which texts of a request hold masked or derived tokens, and which keys those may belong to.

#include "http/door/admin_door.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/values/token_finder.hpp"

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

class MaskedTexts {
public:
    // Takes one entry for each text of the request.
    explicit MaskedTexts(std::vector<TokenRemains> remains) : remains_(std::move(remains)) {}

    // Reads the keys of each workspace whose prefix is in the texts, once.
    boost::asio::awaitable<void> find_candidates(const AdminDoor& door, const Caller& caller);

    // Adds `masked`, `candidates` and `derived` to an item of the response, if they apply.
    void write(JsonWriter& writer, std::size_t item, bool has_key) const;

private:
    void verify_derived(const Tables& tables, const Caller& caller, std::size_t item);
    std::set<const WorkspaceEntry*> keep_own_stubs(const Tables& tables, const Caller& caller);
    void match(const KeyState& key, const WorkspaceDocument& workspace, Timestamp now);

    std::vector<TokenRemains> remains_;
    std::map<std::string, std::set<KeyId>> candidates_;          // by lead and hint
    std::map<std::size_t, std::vector<DerivedClaims>> derived_;  // by item
};

}}  // namespace keyledger::http
