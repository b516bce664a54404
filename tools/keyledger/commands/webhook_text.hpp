#pragma once
// Webhooks and delivery attempts, as the API shows them, in words. Pure.

#include "http/text/json_view.hpp"

#include <chrono>
#include <span>
#include <string>

namespace keyledger { inline namespace tools {

std::span<const Column> webhook_columns();

// The settings and state of a webhook, then the notices that failed.
std::string webhook_text(const JsonValue& webhook);

// "delivered, status 204, 12 ms", or "connection_failed, 3 ms".
std::string attempt_text(const JsonValue& attempt);

// Why an attempt failed, and what to do about it.
struct DeliveryFault {
    std::string what, advice;
};
DeliveryFault delivery_fault(const JsonValue& attempt);

std::chrono::seconds behind_of(const JsonValue& webhook);
// Takes a webhook or a failed notice. Returns null if there was no attempt.
const JsonValue* last_attempt_of(const JsonValue& value);

}}  // namespace keyledger::tools
