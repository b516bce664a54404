#pragma once
// The bodies that change a key: PATCH of its settings, PUT of its scopes. Either may be the key as
// an answer showed it, changed or not (http/requests/read_only.hpp).

#include "http/json/field_fault.hpp"
#include "http/requests/bodies.hpp"
#include "ledger/rules/command.hpp"
#include "projections/history/history.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// `command` lacks the key. RFC 7396 merges objects: where `merged` is true, metadata or a limit was
// made of the patch and the current one, and is right only for a key that is still at the revision
// read.
struct ChangeKeyBody {
    ChangeKey command;
    bool merged = false;
    std::optional<std::uint64_t> revision;  // that the change is for, if the body says it
    Remarks remarks;
};

struct ScopesBody {
    std::vector<std::string> scopes;
    bool all = false;
    std::optional<std::uint64_t> revision;
    Remarks remarks;
};

Parsed<ChangeKeyBody> parse_change_key(std::string_view body, const PastKey& current,
                                       Timestamp now);
Parsed<ScopesBody> parse_scopes(std::string_view body, const PastKey& current, Timestamp now);

}}  // namespace keyledger::http
