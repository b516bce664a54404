// The architecture, as folders: which may include which, and that each layer has a namespace.

#include "tests/support/project_root.hpp"
#include "tests/support/project_sources.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger {

namespace {

// What a folder may include of its own layer, besides itself. A layer's own files, which no folder
// includes, may include all of it.
const std::map<std::string, std::set<std::string>, std::less<>> may_include{
    {"ledger/base", {}},
    {"ledger/values", {"base"}},
    {"ledger/rules", {"base", "values"}},
    {"ledger/proof", {"base", "values"}},
    {"ledger/policy", {"base", "values", "rules"}},
    {"ledger/decide", {"base", "values", "rules", "proof", "policy"}},
    {"ledger/stored", {"base", "values", "rules", "proof"}},
    {"ledger/log", {"base", "values", "rules", "proof", "stored"}},
    {"ledger/rocksdb", {"base", "values", "rules", "stored", "log"}},
    {"ledger/backup", {"base", "proof", "log", "rocksdb"}},

    {"projections/export", {}},
    {"projections/indexes", {}},
    {"projections/tables", {"indexes"}},
    {"projections/integrity", {"tables"}},
    {"projections/history", {"indexes", "tables"}},
    {"projections/notices", {"export", "tables", "history"}},
    {"projections/usage", {"indexes", "tables", "history"}},
    {"projections/lists", {"tables", "history", "usage"}},
    {"projections/statements", {"indexes", "tables", "history"}},
    {"projections/replay", {"indexes", "tables", "usage"}},

    {"replication/async", {}},
    {"replication/net", {"async"}},
    {"replication/disk", {}},
    {"replication/commit", {"async", "net", "disk"}},
    {"replication/raft/engine", {}},
    {"replication/raft", {"async", "net", "disk", "commit", "raft/engine"}},
    {"replication/leases", {"raft"}},
    {"replication/edges", {"leases"}},
    {"replication/cluster", {"async", "net", "disk", "commit", "raft", "leases"}},
    {"replication/sequencer", {"async", "net", "disk", "commit", "raft", "leases", "cluster"}},
    {"replication/notices", {"async", "cluster", "sequencer"}},
    {"replication/retention", {"async", "commit", "raft", "sequencer"}},
    {"replication/statements", {"async", "cluster", "sequencer"}},

    {"http/wire", {}},
    {"http/client", {"wire"}},
    {"http/json", {}},
    {"http/requests", {"wire", "json"}},
    {"http/responses", {"wire", "json"}},
    {"http/server", {"wire"}},
    {"http/console", {"wire"}},
    {"http/forward", {"wire", "responses", "server"}},
    {"http/hashes", {"responses"}},
    {"http/verify", {"hashes", "wire", "json", "requests", "responses", "forward"}},
    {"http/door", {"wire", "requests", "responses", "verify"}},
    {"http/notices", {"wire", "client", "json", "requests", "door"}},
    {"http/text", {"json"}},
    {"http/calls", {"wire", "client", "text"}},
    {"http/reports", {"json", "text", "calls"}},
    {"http/import", {"client", "json", "responses", "text", "calls", "api/keys"}},
    {"http/jobs",
     {"wire", "client", "json", "requests", "server", "door", "calls", "reports", "import"}},
    {"http/edge", {"wire", "hashes", "client", "json", "requests", "verify", "api/edges"}},

    // Only the subjects of the API that use more than `shared_by_subjects`.
    {"http/api/keys", {"api/usage"}},
    {"http/api/accounts", {"api/keys"}},
    {"http/api/portal", {"api/keys"}},
    {"http/api/workspaces", {"api/keys", "api/portal"}},
    {"http/api/retention", {"api/keys"}},
    {"http/api/identity", {"client", "api/keys"}},
    {"http/api/sso", {"client", "api/identity", "api/oauth"}},
    {"http/api/leaks", {"server", "api/keys", "api/oauth"}},
    {"http/api/audit", {"text"}},
    {"http/api/reviews", {"api/audit"}},
    {"http/api/statements", {"text"}},
    {"http/api/edges", {"api/audit"}},
    {"http/api/webhooks", {"client", "notices"}},

    {"tools/keyledger/terminal", {}},
    {"tools/keyledger/input", {}},
    {"tools/keyledger/logging", {}},
    {"tools/keyledger/settings", {"terminal", "input", "logging"}},
    {"tools/keyledger/cli", {"terminal", "input", "settings"}},
    {"tools/keyledger/datadir", {"terminal", "input", "settings", "cli"}},
    {"tools/keyledger/profiles", {"input"}},
    {"tools/keyledger/demo", {"datadir"}},
    {"tools/keyledger/server",
     {"terminal", "input", "logging", "settings", "datadir", "profiles", "demo"}},
    {"tools/keyledger/store", {"terminal", "input", "cli"}},
    {"tools/keyledger/credentials", {"terminal", "input"}},
    {"tools/keyledger/api", {"terminal", "input", "cli", "credentials"}},
    {"tools/keyledger/commands", {"terminal", "input", "cli", "api"}},
    {"tools/keyledger/doctor",
     {"terminal", "input", "settings", "cli", "datadir", "credentials", "api", "commands",
      "backup"}},
    {"tools/keyledger/apply", {"terminal", "input", "api", "commands"}},
    {"tools/keyledger/import", {"terminal", "input", "cli", "api", "apply"}},
    {"tools/keyledger/leaks", {"terminal", "input", "api", "commands"}},
    {"tools/keyledger/report", {"terminal", "api"}},
    {"tools/keyledger/usage", {"terminal", "api"}},
    {"tools/keyledger/offline", {"terminal", "input", "cli", "report"}},
    {"tools/keyledger/audit",
     {"terminal", "input", "cli", "datadir", "api", "report", "store", "offline"}},
    {"tools/keyledger/compare", {"terminal", "input", "cli", "datadir", "api"}},
    {"tools/keyledger/backup",
     {"terminal", "input", "cli", "datadir", "api", "commands", "audit", "store", "compare",
      "offline"}},
    {"tools/keyledger/program",
     {"terminal", "input", "logging", "settings", "cli", "datadir", "server", "commands", "import",
      "doctor", "leaks", "apply", "audit", "compare", "backup", "store", "usage", "api"}},
    {"tools/bench", {"keyledger/datadir"}},
};

// What every folder of http/api may include.
const std::set<std::string, std::less<>> shared_by_subjects{
    "http/wire",   "http/json",   "http/requests", "http/responses",
    "http/hashes", "http/verify", "http/door"};

std::string_view folder_of(std::string_view path) {
    return path.substr(0, path.rfind('/'));
}

// The program's components are one level deeper than those of the other layers.
std::string_view layer_of(std::string_view path) {
    constexpr std::string_view program = "tools/keyledger";
    return path.starts_with(program) ? program : path.substr(0, path.find('/'));
}

// What is wrong with an include in a file of that folder; empty if nothing is.
std::string offence(std::string_view folder, std::string_view included) {
    const std::string_view layer = layer_of(folder), other = folder_of(included);
    const bool is_same_layer = included.starts_with(layer.substr(0, layer.find('/')));
    if (layer == "tests" || other == folder || !is_same_layer) return {};
    if (!other.starts_with(layer)) return "the program may not include " + std::string(other);
    if (layer == folder) return {};
    if (folder.starts_with("http/api/") && shared_by_subjects.contains(other)) return {};
    const auto row = may_include.find(folder);
    if (row == may_include.end()) return std::string(folder) + " is not in the table of folders";
    if (other != layer && row->second.contains(std::string(other.substr(layer.size() + 1))))
        return {};
    return std::string(folder) + " may not include " + std::string(other);
}

// The blocks are nested because `namespace keyledger::inline http` hides functions from Ctags.
// A file may also open another layer's namespace, to declare a class of that layer.
bool keeps_to_namespace(const std::string& layer, const std::string& text) {
    const std::string opening = "namespace keyledger { inline namespace ";
    const bool opens_its_own = text.find(opening + layer + " {") != text.npos;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        if (!line.starts_with("namespace keyledger")) continue;
        if (!opens_its_own || !line.starts_with(opening)) return false;
    }
    return true;
}

}  // namespace

TEST_CASE("folders include each other in one direction") {
    for (const std::string& layer : layers) {
        for (const auto& source : sources_of(layer)) {
            const std::string path = source.lexically_relative(project_root()).generic_string();
            std::istringstream lines(contents_of(source));
            for (std::string line; std::getline(lines, line);) {
                const auto include = include_of(line);
                if (!include || !include->quoted) continue;
                const std::string wrong = offence(folder_of(path), include->path);
                if (!wrong.empty()) FAIL_CHECK(path << ": " << wrong);
            }
        }
    }
}

TEST_CASE("the table of folders has no circle") {
    // A folder is done when all that it may include are: in a circle, none ever is.
    std::set<std::string, std::less<>> done;
    std::size_t before = 0;
    do {
        before = done.size();
        for (const auto& [folder, others] : may_include) {
            const std::string layer(layer_of(folder));
            const bool is_done = std::ranges::all_of(others, [&](const std::string& other) {
                const std::string path = layer + "/" + other;
                return done.contains(path) || !may_include.contains(path);
            });
            if (is_done) done.insert(folder);
        }
    } while (done.size() != before);
    CHECK(done.size() == may_include.size());
}

TEST_CASE("an include against the direction of folders is found") {
    CHECK(offence("http/wire", "http/verify/checker.hpp") ==
          "http/wire may not include http/verify");
    CHECK(offence("http/wire", "http/application.hpp") == "http/wire may not include http");
    CHECK(offence("http/none", "http/wire/message.hpp") ==
          "http/none is not in the table of folders");
    CHECK(offence("tools/keyledger/cli", "tools/keyledger/server/a.hpp") ==
          "tools/keyledger/cli may not include tools/keyledger/server");
    CHECK(offence("tools/keyledger", "tools/bench/a.hpp") ==
          "the program may not include tools/bench");
    CHECK(offence("tools/keyledger", "tools/keyledger/server/a.hpp").empty());
    CHECK(offence("http/verify", "http/wire/message.hpp").empty());
    CHECK(offence("http", "http/verify/checker.hpp").empty());
    CHECK(offence("http/verify", "ledger/rules/key_state.hpp").empty());
}

// Two classes with one name in one program would else be one to the linker.
TEST_CASE("each layer has a namespace of its own") {
    for (const std::string& layer : layers) {
        if (layer == "tests") continue;
        for (const auto& source : sources_of(layer)) {
            INFO(source);
            CHECK(keeps_to_namespace(layer, contents_of(source)));
        }
    }
}

TEST_CASE("another namespace, or another way to open it, is found") {
    CHECK(keeps_to_namespace("http", "namespace keyledger { inline namespace http {\n"));
    CHECK_FALSE(keeps_to_namespace("http", "namespace keyledger { inline namespace tools {\n"));
    CHECK_FALSE(keeps_to_namespace("http", "namespace keyledger::inline http {\n"));
    CHECK_FALSE(keeps_to_namespace("http", "namespace keyledger {\n"));
}

}  // namespace keyledger
