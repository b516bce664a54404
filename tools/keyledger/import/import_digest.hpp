#pragma once
// How other systems write down the digest of a token.

#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

struct ForeignDigest {
    std::string digest;   // "sha256:HEX"; empty if it is none
    std::string problem;  // what it is instead
};

// "sha256:" and 64 hexadecimal digits in lower case, which needs no conversion.
bool is_api_digest(std::string_view text);

// SHA-256 in hexadecimal or Base64, with the marks that databases and programs put before it. Of a
// token of Laravel Sanctum, `id|secret`, the digest is made here, as Sanctum makes it.
ForeignDigest read_foreign_digest(std::string_view text);

}}  // namespace keyledger::tools
