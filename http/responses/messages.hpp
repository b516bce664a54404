#pragma once
// The texts that clients read, in each language; and which language a client asks for.

#include "http/json/field_fault.hpp"
#include "http/wire/transport_fault.hpp"
#include "ledger/rules/rejection.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/outcome.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

enum class ApiError : std::uint8_t;  // http/responses/problem.hpp

// Sentences. `{0}` and so on stand for the arguments; one that is not given is left out, and a ": "
// before it too.
std::string text_of(Locale locale, Refusal refusal, std::span<const std::string> arguments);
std::string text_of(Locale locale, FieldProblem problem, std::span<const std::string> arguments);
std::string text_of(Locale locale, const ChangeWarning& warning);
std::string text_of(Locale locale, TransportFault fault, std::size_t body_bytes_max = 0);
std::string_view text_of(Locale locale, ApiError error);
// What a denial says if the workspace has no text of its own, and no DenialCause says more. Every
// 401 has the same text, so that a workspace can hide its reason.
std::string_view text_of(Locale locale, Outcome outcome);
// For a caller of keyledger's own API. `alternative` may be empty.
std::string lacking_scope_text(Locale locale, std::string_view scope, std::string_view alternative);

// The response to a change has this header for each warning, with the value "CODE: English text".
inline constexpr std::string_view warning_header = "X-Keyledger-Warning";

// A few words.
std::string_view title_of(Locale locale, ApiError error);
std::string_view title_of(Locale locale, Outcome outcome);

// "(and 2 more)", behind the first of several faults. `at_least`: not all of them were listed.
std::string more_faults(Locale locale, std::size_t count, bool at_least);

std::string filled_in(std::string_view text, std::span<const std::string> arguments);

// The language that an Accept-Language header (RFC 9110, 12.5.4) likes best; English where it likes
// neither, or both alike without naming one first. What is malformed in it counts for nothing.
Locale preferred_locale(std::string_view accept_language);

// "en" or "es", for Content-Language.
std::string_view to_text(Locale locale);

}}  // namespace keyledger::http
