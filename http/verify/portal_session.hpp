#pragma once
// A session of the customer portal: what a company lets one of its customers do with their own
// keys, and until when.

#include "http/json/field_fault.hpp"
#include "ledger/rules/command.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

struct PortalSession : PortalGrant {
    std::vector<std::string> labels;  // of bounds.resources: what people call them
    std::string person;               // for the history; empty: unknown
    std::string locale;               // "en" or "es"; empty: the browser decides
};

inline constexpr Duration portal_session_lasts = std::chrono::minutes(30);

// What a company asks for. Lacks what its request says elsewhere: workspace and key.
Parsed<PortalSession> parse_portal_session(std::string_view body, Timestamp now);

// All of it, and back.
std::string to_json(const PortalSession& session);
std::optional<PortalSession> portal_session_in(std::string_view json);

}}  // namespace keyledger::http
