#pragma once
// Reads the keys in Kong's declarative configuration, such as kong.yml.

#include "http/calls/call_failure.hpp"
#include "http/text/input_file.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Returns a line of JSON for each key-auth credential, for the import to read. It is in the line in
// which the file has the credential, so that messages point to the right place. What may restrict
// the consumer becomes the columns `acls`, `plugins` and `consumer_groups`, which stop an import
// until the user has decided about them. No failure quotes a token.
Called<std::string> kong_key_lines(InputFile& file, const std::string& encoding);

}}  // namespace keyledger::tools
