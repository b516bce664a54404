#pragma once
// How other systems write down the digest of a token.

#include "ledger/base/bytes.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct ForeignDigest {
    std::string digest;   // "sha256:HEX"; empty if it is none
    std::string problem;  // what it is instead
};

// "sha256:" and 64 hexadecimal digits in lower case, which needs no conversion.
bool is_api_digest(std::string_view text);
std::string api_digest(const Digest& digest);

// Whether the text names another algorithm that the server takes, as "$2b$..." does.
bool is_other_hash(std::string_view text);
bool is_bare_sha512(std::string_view text);
// Removes the \x or 0x that databases put before bytes in hexadecimal.
std::string_view without_binary_mark(std::string_view text);

// SHA-256 in hexadecimal or Base64, with the marks that databases and programs put before it. Of a
// token of Laravel Sanctum, `id|secret`, the digest is made here, as Sanctum makes it.
ForeignDigest read_foreign_digest(std::string_view text);

}}  // namespace keyledger::http
