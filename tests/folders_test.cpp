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
    {"ledger/rules", {"base"}},
    {"ledger/decide", {"base", "rules"}},
    {"ledger/proof", {"base", "rules"}},
    {"ledger/stored", {"base", "rules", "proof"}},
    {"ledger/log", {"base", "rules", "proof", "stored"}},
    {"ledger/backup", {"base", "proof", "log"}},

    {"projections/export", {}},
    {"projections/integrity", {}},
    {"projections/indexes", {}},
    {"projections/tables", {"indexes"}},
    {"projections/history", {"indexes", "tables"}},
    {"projections/notices", {"export", "tables", "history"}},
    {"projections/replay", {"indexes", "tables"}},

    {"replication/net", {}},
    {"replication/disk", {}},
    {"replication/commit", {"net", "disk"}},
    {"replication/raft/engine", {}},
    {"replication/raft", {"net", "commit", "raft/engine"}},
    {"replication/leases", {"raft"}},
    {"replication/cluster", {"net", "disk", "commit", "raft", "leases"}},
    {"replication/sequencer", {"net", "disk", "commit", "raft", "leases", "cluster"}},
    {"replication/notices", {"sequencer"}},
    {"replication/retention", {"commit", "raft", "sequencer"}},

    {"http/wire", {}},
    {"http/client", {}},
    {"http/requests", {"wire"}},
    {"http/responses", {"wire", "requests"}},
    {"http/server", {"wire"}},
    {"http/console", {"wire"}},
    {"http/forward", {"wire", "responses", "server"}},
    {"http/verify", {"wire", "requests", "responses", "forward"}},
    {"http/admin", {"wire", "requests", "responses", "verify"}},
    {"http/audit", {"wire", "requests", "responses", "admin"}},
    {"http/notices", {"wire", "client", "requests", "responses", "admin"}},
    {"http/leaks", {"wire", "requests", "responses", "server", "admin"}},

    {"tools/terminal", {}},
    {"tools/settings", {"terminal"}},
    {"tools/cli", {"terminal", "settings"}},
    {"tools/datadir", {"terminal", "settings", "cli"}},
    {"tools/profiles", {"settings"}},
    {"tools/demo", {"datadir"}},
    {"tools/server", {"terminal", "settings", "datadir", "profiles", "demo"}},
    {"tools/commands", {"terminal", "settings", "cli", "datadir"}},
    {"tools/report", {"terminal", "cli", "commands"}},
    {"tools/audit", {"terminal", "settings", "cli", "datadir", "commands", "report"}},
    {"tools/backup", {"terminal", "settings", "cli", "datadir", "commands", "audit"}},
    {"tools/bench", {"datadir"}},
};

std::string_view folder_of(std::string_view path) {
    return path.substr(0, path.rfind('/'));
}

std::string_view layer_of(std::string_view path) {
    return path.substr(0, path.find('/'));
}

// What is wrong with an include in a file of that folder; empty if nothing is.
std::string offence(std::string_view folder, std::string_view included) {
    const std::string_view layer = layer_of(folder), other = folder_of(included);
    if (layer == "tests" || layer == folder || other == folder || layer_of(included) != layer)
        return {};
    const auto row = may_include.find(folder);
    if (row == may_include.end()) return std::string(folder) + " is not in the table of folders";
    if (other != layer && row->second.contains(std::string(other.substr(layer.size() + 1))))
        return {};
    return std::string(folder) + " may not include " + std::string(other);
}

// So that each file can say `namespace keyledger::inline http`.
std::string namespace_of(std::string_view layer) {
    return "namespace keyledger::inline " + std::string(layer) + " {";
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
                return done.contains(layer + "/" + other);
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
    CHECK(offence("http/verify", "http/wire/message.hpp").empty());
    CHECK(offence("http", "http/verify/checker.hpp").empty());
    CHECK(offence("http/verify", "ledger/rules/key_state.hpp").empty());
}

// Two classes with one name in one program would else be one to the linker.
TEST_CASE("each layer has a namespace of its own") {
    for (const std::string& layer : layers) {
        if (layer == "tests") continue;
        for (const auto& source : sources_of(layer)) {
            const std::string text = contents_of(source);
            const bool is_outside = text.find("\nnamespace keyledger {") != text.npos;
            const bool is_inside = text.find("\n" + namespace_of(layer)) != text.npos;
            const bool has_none = text.find("\nnamespace keyledger") == text.npos;
            INFO(source);
            CHECK((is_inside || has_none));
            CHECK_FALSE(is_outside);
        }
    }
}

}  // namespace keyledger
