#pragma once
// Cuts the body of POST /v1/verify:batch into bodies of POST /v1/verify. It looks only at strings
// and brackets. All else is left to the reader of each item, so that a bad item spoils no other.

#include "http/json/field_fault.hpp"
#include "ledger/base/result.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

inline constexpr std::size_t verify_items_max = 256;

// Returns the text of each item, or nothing unless the body is {"checks": [...]} with 1 to
// `verify_items_max` items.
std::vector<std::string_view> split_verify_batch(std::string_view body);
// What is wrong with a body that could not be split.
std::vector<FieldFault> explain_verify_batch(std::string_view body);

// A quick guess, which is good only for prefetching.
std::string_view probable_token(std::string_view item);

struct VerifyItem {
    // The item without the members below, and otherwise unchanged: a retry is recognized by the
    // hash of these bytes, and may come alone.
    std::string body;
    std::optional<std::string> idempotency_key, traceparent, paid, receipt;
};

// Returns the fault of those members, if they have one.
Result<void, FieldFault> read_verify_item(std::string_view text, VerifyItem& item);

}}  // namespace keyledger::http
