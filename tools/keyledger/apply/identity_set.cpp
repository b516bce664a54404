// `keyledger identity set`, which reads its file as `apply` does.

#include "tools/keyledger/apply/apply.hpp"
#include "tools/keyledger/apply/blank_values.hpp"
#include "tools/keyledger/apply/config_files.hpp"
#include "tools/keyledger/apply/entry_values.hpp"
#include "tools/keyledger/apply/field_changes.hpp"
#include "tools/keyledger/apply/identity_kind.hpp"
#include "tools/keyledger/input/read_file.hpp"

#include <unistd.h>

namespace keyledger { inline namespace tools {

namespace {

// Returns the exit code if a blank value would lift a limit of the server's document.
std::optional<ExitCode> check_identity_blanks(Api& api, const ConfigEntry& entry) {
    if (entry.blanks.empty()) return {};
    ConfigChange change{.kind = &identity_kind, .entry = &entry};
    if (!api.prints_curl()) {
        HttpCall call = api.call("GET", "/v1/identity");
        call.headers.push_back({"X-Ledger-At-Least", "latest"});
        change.shown = TRY(api.understand(api.ask(call), {"revision"}));
        if (const Parsed<IdentityBody> stated = parse_identity(to_json(change.stated())))
            change.compare(without_fields(*change.shown, {"revision"}),
                           normalized_identity(stated->document));
        else
            change.compare(*change.shown, change.stated());
    }
    for (const std::string& pointer : entry.blanks) {
        const std::string place = entry.place(pointer) + ": ";
        if (blank_lifts_limit(change, pointer))
            return api.fail(place + blank_refusal, ExitCode::usage);
        api.fail(place + blank_warning, ExitCode::success);
    }
    return {};
}

}  // namespace

ExitCode run_identity_set(Api& api) {
    constexpr std::size_t bytes_max = std::size_t{1} << 20;
    const std::string& path = api.line().arguments.front();
    const auto refuse = [&](const std::string& what) {
        return api.fail(path + ":" + what, ExitCode::usage);
    };
    const FileText file =
        path == "-" ? read_descriptor(STDIN_FILENO, bytes_max) : read_file(path, bytes_max);
    if (!file.problem.empty()) return refuse(" can't be read: " + file.problem);
    auto documents = read_documents(file.text);
    if (!documents) return refuse(documents.error());
    std::erase_if(*documents, [](const auto& one) { return one.value.kind == JsonKind::null; });
    if (documents->size() != 1 || documents->front().value.kind != JsonKind::object)
        return refuse(" expected one document, with fields such as `url` and `sso`");
    ConfigEntry entry{path, documents->front()};
    if (entry.source.value.find("identity"))
        return refuse(" has the section `identity`, so it is for `keyledger apply --file`");
    read_entry_values(identity_kind, entry);
    if (!entry.doubts.empty()) return api.fail(entry.doubts.front(), ExitCode::usage);
    if (const auto refused = check_identity_blanks(api, entry)) return *refused;

    RequestBody body(api.line());
    body.start_from(entry.source.value);
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const HttpCall call = api.call("PUT", "/v1/identity", body.text());
    if (api.prints_curl()) return api.print_curl(call);
    const HttpAnswer answer = api.ask(call);
    const auto set = api.understand(answer, {"revision"}, [&](std::string_view place) {
        const std::string flag = flag_at(api.line(), place);
        return flag.starts_with("--") ? flag : entry.place(place);
    });
    if (set) return api.show(*set, indented_json);
    return answer.status == 400 ? ExitCode::usage : set.error();
}

}}  // namespace keyledger::tools
