#include "http/requests/bodies.hpp"

#include "http/requests/common_fields.hpp"

namespace keyledger { inline namespace http {

Parsed<Remarks> parse_remarks(std::string_view body) {
    return read_body<Remarks>(or_empty_object(body), read_remarks);
}

Parsed<RotateBody> parse_rotation(std::string_view body, Duration usual_grace,
                                  Duration longest_grace) {
    return read_body<RotateBody>(or_empty_object(body), [&](Members& members, RotateBody& into) {
        // A null would end the older secret at once, which nobody asked for.
        into.grace = members.given("grace").duration({}, longest_grace).value_or(usual_grace);
        read_remarks(members, into.remarks);
    });
}

}}  // namespace keyledger::http
