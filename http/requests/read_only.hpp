#pragma once
// Members that answers have and changes can't touch. A client may send back what it has read: they
// pass where they say what is so, and are refused by name where they say anything else.

#include "http/requests/field_reader.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace keyledger { inline namespace http {

struct ReadOnlyMember {
    std::string_view name;
    FieldProblem problem = FieldProblem::cannot_be_changed;
    std::string_view instead{};  // the problem's argument, if it has one
};

// Equal in what they say: members and items in any order, a missing member as null, times as
// moments.
bool says_the_same(const JsonValue& left, const JsonValue& right);

// Takes these members out of `body`, with a fault for each that differs from `current`, which is
// the thing as an answer shows it now.
void take_read_only(JsonValue& body, const JsonValue& current,
                    std::span<const ReadOnlyMember> members, const JsonField& place);

// Takes `revision` out of `body`: which one the client has read. The change holds for that one
// alone, as with If-Match.
std::optional<std::uint64_t> take_revision(JsonValue& body, FaultList& faults);

}}  // namespace keyledger::http
