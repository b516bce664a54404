#pragma once
// Values as people, databases and spreadsheets write them. Imports, `apply` and flags all use these
// readers, so a text means the same in each. Times are in written_time.hpp.
//
// An error completes a sentence that begins with the text, as in "10.000 could mean ...".

#include "http/json/json_document.hpp"
#include "ledger/base/result.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Reads 25000, 25000.0, 2.5000E+04, 25 000 and 1,000,000 exactly. Refuses 10.000 and 10,000, which
// depend on the writer's country, and what `is_rounded_number`.
Result<std::uint64_t, std::string> written_number(std::string_view text);

// Whether the text looks like a number that lost its last digits, such as 1.23457E+17.
bool is_rounded_number(std::string_view text);

// Reads true, yes, 1, off and so on, in the languages of Excel.
std::optional<bool> written_truth(std::string_view text);

// Returns the slug: "Pro" is "pro".
std::string written_plan(std::string_view text);

// Reads "unlimited", "n/a" and so on. 0 and "none" can also mean that nothing is allowed.
bool says_unrestricted(std::string_view text);
// The same, or -1. Don't use it for a balance, where -1 is a debt.
bool says_no_limit(std::string_view text);

enum class LimitForm : std::uint8_t { rate, quota };

// Returns the API's `window` for a duration or a name such as "Monthly"; null for "never".
std::optional<JsonValue> written_window(std::string_view text, LimitForm form);
// The same for a named limit, by its `kind`. Here "never" and unknown words stay texts.
JsonValue written_named_window(std::string_view text, const JsonValue& limit);

// Returns the API's object for N, N/WINDOW or a quota's N/WINDOW@ANCHOR; null if `says_no_limit`.
// The API checks the ranges, and refuses an unknown window or anchor.
Result<JsonValue, std::string> written_limit(std::string_view text, LimitForm form);

// Reads a number of units, or a percentage of `limit`, which is rounded up.
Result<std::uint64_t, std::string> written_overdraft(std::string_view text, std::uint64_t limit);

}}  // namespace keyledger::http
