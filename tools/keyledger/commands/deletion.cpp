#include "tools/keyledger/commands/deletion.hpp"

namespace keyledger { inline namespace tools {

ExitCode delete_after_asking(Api& api, const std::string& collection, const std::string& id,
                             const std::string& question) {
    RequestBody body(api.line());
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("DELETE", collection + "/" + url_encoded(id),
                                   body.is_empty() ? std::string() : body.text());
    if (api.prints_curl()) return api.print_curl(call);
    if (const auto refused = refused_by_person(api, "remove", question)) return *refused;
    const HttpAnswer answer = api.ask(call);
    if (answer.status / 100 != 2) return api.fail(answer);
    if (answer.status != 204)
        return api.fail("the server's response does not confirm the removal", ExitCode::error);
    JsonValue removed = json_object();
    add_member(removed, "id", json_text(id));
    add_member(removed, "removed", json_truth(true));
    return api.show(removed);
}

}}  // namespace keyledger::tools
