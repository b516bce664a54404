#pragma once
// What keeps people and workloads out of a restored ledger as the other copy does.

#include "http/json/json_document.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/rules/identity.hpp"

#include <functional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// A document that gives nobody more than either one does. It is `here` if that needs no change.
IdentityDocument narrower_identity(IdentityDocument here, const IdentityDocument& there,
                                   const std::function<bool(const std::string&)>& has_workspace,
                                   const std::function<bool(const KeyId&)>& has_key);

// Names the parts in which `both`, the result of that, keeps out somebody whom both copies admit.
std::vector<std::string> dropped_sign_on(const IdentityDocument& here,
                                         const IdentityDocument& there,
                                         const IdentityDocument& both);

// Creates a revoked record with the subject of a person whom only the other copy knows. The address
// is empty if somebody else has it.
std::vector<Command> block_of_person(const JsonValue& person, const std::string& address,
                                     Timestamp now);

}}  // namespace keyledger::tools
