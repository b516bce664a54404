#pragma once
// What `identity set` shares with the section `identity` of `apply`.

#include "http/api/identity/identity_bodies.hpp"
#include "http/json/json_document.hpp"

namespace keyledger { inline namespace tools {

// Spells the document as the server would, with its defaults.
JsonValue normalized_identity(const IdentityDocument& document);

}}  // namespace keyledger::tools
