#include "http/requests/bodies.hpp"

#include "http/requests/field_reader.hpp"

namespace keyledger { inline namespace http {
namespace {

std::string_view or_empty_object(std::string_view body) {
    return body.empty() ? "{}" : body;
}

}  // namespace

Parsed<RotateBody> parse_rotation(std::string_view body, Duration usual_grace,
                                  Duration longest_grace) {
    return read_body<RotateBody>(
        or_empty_object(body), [&](const JsonValue& json, FaultNotes& notes, RotateBody& into) {
            const Place root;
            const Members members(json, root, notes, {"grace", "reason", "force"});
            into.grace = usual_grace;
            // A null would end the older secret at once, which nobody asked for.
            if (const JsonValue* grace = members.given("grace")) {
                into.grace =
                    read_duration(*grace, members.at("grace"), notes, {}, longest_grace)
                        .value_or(Duration::zero());
            }
            read_remarks(members, notes, into.remarks);
        });
}

Parsed<Remarks> parse_remarks(std::string_view body) {
    return read_body<Remarks>(or_empty_object(body),
                              [](const JsonValue& json, FaultNotes& notes, Remarks& into) {
                                  const Place root;
                                  const Members members(json, root, notes, {"reason", "force"});
                                  read_remarks(members, notes, into);
                              });
}

}}  // namespace keyledger::http
