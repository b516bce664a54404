#pragma once
// Webhooks and delivery attempts, as the API shows them, in words. Pure.

#include "tools/keyledger/doctor/doctor_checks.hpp"
#include "tools/keyledger/terminal/json_view.hpp"

#include <span>
#include <string>
#include <vector>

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

// What `doctor` says about the items of GET /v1/webhooks: nothing if there are none.
std::vector<Finding> judge_webhooks(const std::vector<JsonValue>& webhooks);

}}  // namespace keyledger::tools
