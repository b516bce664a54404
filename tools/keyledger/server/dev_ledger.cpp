#include "tools/keyledger/server/dev_ledger.hpp"

#include "replication/cluster/bootstrap.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/demo/demo_ledger.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

constexpr const char* console_note =
    "\n            (signs you in once, within 10 minutes; `keyledger console` prints another "
    "link)\n";

constexpr const char* make_a_workspace =
    R"(  curl -s $KEYLEDGER_URL/v1/workspaces -H "Authorization: Bearer $KEYLEDGER_TOKEN" \
    -H 'Content-Type: application/json' -d '{"slug": "acme", "name": "Acme", "prefix": "ac",
      "environments": [{"name": "live", "tag": "live",
                        "rateLimit": {"limit": 300, "window": "1m"}}]}'

)";

class StandingClock final : public Clock {
public:
    explicit StandingClock(Timestamp time) : time_(time) {}
    Timestamp now() const override { return time_; }

private:
    const Timestamp time_;
};

// What the lines to paste name.
struct Trial {
    std::string workspace = "acme";
    std::string environment = "live";
    std::string scope = "leads:read";
};

Trial trial_of(const std::vector<WorkspaceDocument>& workspaces) {
    if (workspaces.empty()) return {};
    const WorkspaceDocument& first = workspaces.front();
    return {.workspace = first.slug,
            .environment = first.environments.front().name,
            .scope = first.scopes.empty() ? "leads:read" : first.scopes.front().name};
}

// In the manual that the deb or the tar has installed, or else in the source tree.
std::string quick_start_path() {
    constexpr const char* page = "docs/start/quick-start.md";
    std::error_code error;
    const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
    const auto installed = program.parent_path().parent_path() / "share/doc/keyledger" / page;
    return std::filesystem::exists(installed, error) ? installed.string() : page;
}

}  // namespace

MadeDevLedger make_dev_ledger(std::vector<WorkspaceDocument> workspaces,
                              const std::optional<SampleData>& data, std::uint32_t format_max) {
    std::error_code error;
    const std::filesystem::path folder = std::filesystem::temp_directory_path(error);
    std::string name = (folder / "keyledger-dev-XXXXXX").string();
    if (error || !mkdtemp(name.data())) {
        return {{}, "can't create a temporary ledger in the temporary folder"};
    }
    const Timestamp now = system_clock().now();
    const StandingClock begin(data ? now - demo_length : now);
    MadeLedger made = make_ledger(name, "", workspaces, {}, begin, format_max);
    if (made.root && data) {
        const auto filled =
            fill_demo_ledger(name, made.root->key, begin.now(), now, data->webhook_url);
        if (!filled) made.problem = filled.error();
    }
    if (!made.problem.empty()) {
        std::filesystem::remove_all(name, error);
        return {{}, std::move(made.problem)};
    }
    return {DevLedger{std::move(name), std::move(made.root->token), std::move(workspaces)}, {}};
}

void remove_dev_ledger(const DevLedger& ledger) {
    std::error_code ignored;
    std::filesystem::remove_all(ledger.directory, ignored);
}

std::string dev_help(const DevLedger& ledger, const std::string& address, bool is_loopback,
                     const std::string& link) {
    const auto credential = [is_loopback](const std::string& header) {
        return is_loopback ? "" : " \\\n    -H \"" + header + " $KEYLEDGER_TOKEN\"";
    };
    const std::string root(ledger.root.text());
    const Trial trial = trial_of(ledger.workspaces);
    const bool has_workspace = !ledger.workspaces.empty();
    const std::string first = has_workspace ? "create a key in the workspace " + trial.workspace
                                            : std::string("create a workspace and a key");
    const std::string question =
        "environment=" + trial.environment + "/" + trial.workspace + "/" + trial.scope;
    return "\nTemporary ledger in " + ledger.directory +
           ", deleted when the server stops (Ctrl-C).\n\n  address   " + address +
           "\n  root key  " + root + "\n" +
           (link.empty() ? "" : "  console   " + link + console_note) + "\nIn another terminal, " +
           first + ", and check it:\n\n  export KEYLEDGER_URL=" + address +
           " KEYLEDGER_TOKEN=" + root + "\n\n" + (has_workspace ? "" : make_a_workspace) +
           "  curl -s $KEYLEDGER_URL/v1/workspaces/" + trial.workspace + R"(/keys \
    -H "Authorization: Bearer $KEYLEDGER_TOKEN" -H 'Content-Type: application/json' \
    -d '{"name": "first", "environment": ")" +
           trial.environment + R"(", "scopes": [")" + trial.scope + R"("]}'

  curl -s $KEYLEDGER_URL/v1/verify -H 'Content-Type: application/json' \
    -d '{"token": "THE TOKEN", "workspace": ")" + trial.workspace + R"(", "environment": ")" +
           trial.environment + R"(", "scopes": [")" + trial.scope + R"("]}')" +
           credential("Authorization: Bearer") + R"(

Check it as a gateway does; the second call shows what clients without a valid key get:

  curl -si $KEYLEDGER_URL/v1/authorize/)" +
           question + R"( -H "Authorization: Bearer THE TOKEN")" +
           credential("X-Keyledger-Caller:") + R"(
  curl -si $KEYLEDGER_URL/v1/authorize/)" +
           question + credential("X-Keyledger-Caller:") + "\n\n" + quick_start_path() +
           " continues from here: revoke the key, and read its history.\n";
}

}}  // namespace keyledger::tools
