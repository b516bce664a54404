#include "tools/keyledger/api/own_key.hpp"

#include "ledger/rules/workspace.hpp"

namespace keyledger { inline namespace tools {

Result<OwnKey, ExitCode> read_own_key(Api& api, const HttpAnswer& me) {
    OwnKey own;
    own.key = TRY(api.understand(me, {"id"}));
    own.id = text_at(own.key, "id");
    const JsonValue* bound = member_at(own.key, "resource.id");
    if (text_at(own.key, "workspace") != system_slug) {
        bound = own.key.find("workspace");
    } else if (cell_text(member_at(own.key, "resource.kind")) == "session") {
        const HttpAnswer session = api.ask_patiently(api.call("GET", "/v1/session"));
        own.session = TRY(api.understand(session, {"key", "workspace"}));
        own.id = text_at(*own.session.find("key"), "id");
        bound = own.session.find("workspace");
    }
    if (bound && bound->kind == JsonKind::string) own.bound_to = bound->text;
    return own;
}

}}  // namespace keyledger::tools
