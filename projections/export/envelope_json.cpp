// The parts of an event's envelope that other documents show too (declared in event_json.hpp).

#include "projections/export/event_json.hpp"
#include "projections/export/value_json.hpp"

namespace keyledger { inline namespace projections {

void write_identity(JsonWriter& writer, const ActingIdentity& identity) {
    writer.begin_object().field("id", to_text(identity.id)).field("kind", to_text(identity.kind));
    write_text_or_null(writer.key("name"), identity.name);
    writer.end_object();
}

bool is_anonymous(const Event& event) {
    return event.envelope.actor.kind != ActorKind::admin_key &&
           holds_alternative<RequestAnswered>(event.body);
}

void write_actor(JsonWriter& writer, const Actor& actor, bool anonymous) {
    const std::string_view keyless = anonymous ? "anonymous" : "system";
    const bool admin = actor.kind == ActorKind::admin_key;
    writer.begin_object().field("kind", admin ? "admin_key" : keyless);
    write_text_or_null(writer.key("id"), admin ? to_text(actor.id) : std::string());
    write_text_or_null(writer.key("address"), actor.address.value);
    if (actor.identity) write_identity(writer.key("identity"), *actor.identity);
    writer.end_object();
}

std::string stream_text(const Stream& stream) {
    switch (stream.kind) {
        case StreamKind::key:
            return to_text(stream.key);
        case StreamKind::uses:
            return "uses";
        case StreamKind::audit:
            return "audit";
        case StreamKind::ledger:
            return "ledger";
    }
    return "";
}

}}  // namespace keyledger::projections
