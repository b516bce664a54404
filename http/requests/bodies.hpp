#pragma once
// What the JSON bodies of all subjects share. All that is wrong with a body is told at once.

#include "http/json/field_fault.hpp"
#include "ledger/base/time.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

inline constexpr std::size_t name_characters_max = 200;
inline constexpr std::size_t owner_characters_max = 200;
inline constexpr std::size_t resource_id_characters_max = 200;
inline constexpr std::size_t reason_characters_max = 1000;

// What any body that changes something may say besides.
struct Remarks {
    std::string reason;  // empty: none
    bool force = false;  // the last administrator may be lost
    bool refuses_warnings = false;
};

struct RotateBody {
    Duration grace{};
    Remarks remarks;
};

// An empty body is as good as {} in these two.
Parsed<Remarks> parse_remarks(std::string_view body);
Parsed<RotateBody> parse_rotation(std::string_view body, Duration usual_grace,
                                  Duration longest_grace);

}}  // namespace keyledger::http
