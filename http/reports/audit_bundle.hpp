#pragma once
// The answer of GET /v1/keys/{id}/events?proof=true, kept in a file.

#include "http/json/json_document.hpp"
#include "projections/integrity/key_proof.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <variant>

namespace keyledger { inline namespace http {

// The limit for one page. A file may have any number of them.
inline constexpr std::size_t bundle_bytes_max = std::size_t{64} * 1024 * 1024;

// Reads one event of a proof without verifying it. Returns false if it is malformed.
bool read_proved_entry(const JsonValue& from, ProvedEntry& entry);

// Reads a page without verifying it, or says what is wrong with it, such as "is not valid JSON".
std::variant<KeyProof, std::string> parse_key_proof(std::string_view json);

}}  // namespace keyledger::http
