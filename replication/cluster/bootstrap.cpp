#include "replication/cluster/bootstrap.hpp"

#include "ledger/base/version.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/node_identity.hpp"

#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::string_view admin_prefix = "kl";

WorkspaceDocument system_document() {
    WorkspaceDocument document;
    document.slug = system_slug;
    document.name = "System";
    document.prefix = admin_prefix;
    document.environments.push_back({.name = std::string(admin_environment),
                                     .tag = std::string(admin_environment),
                                     .rate_limit = {}});
    for (const char* scope :
         {"workspaces:read", "workspaces:write", "keys:read", "keys:write", "keys:verify",
          "events:read", "cluster:read", "cluster:write", "portal:write", "reviews:write"}) {
        document.scopes.push_back({.name = scope, .description = ""});
    }
    return document;
}

Submission of_system(Command command, std::string reason) {
    Submission submission;
    submission.command = std::move(command);
    submission.reason = std::move(reason);
    return submission;
}

CreateKey root_key(WantedRootKey wanted, std::string name) {
    CreateKey create;
    create.key = wanted.key;
    create.workspace = system_slug;
    create.environment = admin_environment;
    create.settings.name = std::move(name);
    create.scopes = {"*"};
    create.digest = wanted.digest;
    create.hint = std::move(wanted.hint);
    return create;
}

// All of it as one batch.
Result<void, NotWritten> write_all(EventLog& log, Tables& tables, const Clock& clock,
                                   Random& random, const std::vector<Submission>& all) {
    TRY(found_if_none(log, tables, clock, random));
    auto node = TRY(StoppedNode::open(log, tables, clock, random));
    return node->commit(all);
}

Result<void, LogFault> as_log_result(const Result<void, NotWritten>& written, const char* refused) {
    if (written) return {};
    return LogFault{reason_of(written.error(), refused)};
}

}  // namespace

std::string reason_of(const NotWritten& why, const char* refused) {
    const auto* fault = std::get_if<LogFault>(&why);
    return fault ? fault->what : refused;
}

Bootstrapped begin_ledger(EventLog& log, const Clock& clock, Random& random,
                          const std::vector<WorkspaceDocument>& workspaces,
                          std::optional<MintedRootKey> root, std::uint32_t format) {
    const std::uint64_t node = draw_node_id(random);
    MintedRootKey made = root ? std::move(*root) : mint_root_key(clock, random);
    std::vector<Submission> all;
    const std::string version = version_with_format(program_version(), ledger_format_newest);
    all.push_back(of_system(RecordStart{{.node = node, .boot = 1, .version = version}}, ""));
    all.push_back(of_system(RaiseFormat{format}, ""));
    all.push_back(of_system(CreateWorkspace{system_document()}, ""));
    all.push_back(of_system(root_key(std::move(made.wanted), "root"), "created with the ledger"));
    for (const WorkspaceDocument& workspace : workspaces) {
        all.push_back(of_system(CreateWorkspace{workspace}, "created with the ledger"));
    }
    all.push_back(of_system(RecordStop{{.node = node, .boot = 1}}, ""));
    TRY(log.change({.erased = {}, .written = {row_of_node_id(node)}}, Durability::deferred));
    Tables tables;
    TRY(write_all(log, tables, clock, random, all));
    return std::move(made.root);
}

CreateKey create_root_key(WantedRootKey wanted) {
    return root_key(std::move(wanted), "recovered root");
}

MintedRootKey mint_root_key(const Clock& clock, Random& random) {
    MintedSecret secret = mint_secret(admin_prefix, admin_environment, random);
    const KeyId id{mint_uuid7(clock.now(), random)};
    return {.root = {std::move(secret.token), id},
            .wanted = {id, secret.digest, std::move(secret.hint)}};
}

std::optional<MintedRootKey> root_key_of(std::string_view token, const Clock& clock,
                                         Random& random) {
    const std::optional<TokenParts> parts = inspect_token(token);
    if (!parts || parts->prefix != admin_prefix || parts->tag != admin_environment) return {};
    const KeyId id{mint_uuid7(clock.now(), random)};
    return MintedRootKey{.root = {Token(std::string(token)), id},
                         .wanted = {id, digest_of_token(token), std::string(parts->hint)}};
}

Bootstrapped add_root_key(EventLog& log, Tables& tables, const Clock& clock, Random& random) {
    MintedRootKey made = mint_root_key(clock, random);
    std::vector<Submission> all;
    all.push_back(of_system(create_root_key(std::move(made.wanted)),
                            "recovered on the stopped node by init --recover"));
    TRY(write_all(log, tables, clock, random, all));
    return std::move(made.root);
}

Result<void, LogFault> state_other_key(EventLog& log, Tables& tables, const Clock& clock,
                                       Random& random, const LogKeyRotated& rotated,
                                       const std::string& reason, std::string_view request_id) {
    std::vector<Submission> all;
    all.push_back(of_system(RotateLogKey{rotated, true}, reason));
    all.back().request_id = request_id;
    return as_log_result(write_all(log, tables, clock, random, all),
                         "the ledger refused to record its new signing key");
}

Result<void, LogFault> state_removals(EventLog& log, Tables& tables, const Clock& clock,
                                      Random& random, const std::vector<DetailsRemoved>& removals) {
    std::vector<Submission> all;
    for (const DetailsRemoved& removed : removals)
        all.push_back(of_system(RemoveDetails{removed, true}, "removed before the backup"));
    return as_log_result(write_all(log, tables, clock, random, all),
                         "the ledger refused to record which details were removed");
}

Result<void, LogFault> state_erasures(EventLog& log, Tables& tables, const Clock& clock,
                                      Random& random, EraseValues erase,
                                      const std::vector<WebhookId>& removed) {
    std::vector<Submission> all;
    for (const WebhookId& webhook : removed)
        all.push_back(of_system(RemoveWebhook{webhook}, "its URL was erased after the backup"));
    all.push_back(of_system(std::move(erase), "erased after the backup"));
    return as_log_result(write_all(log, tables, clock, random, all),
                         "the ledger refused to erase again what was erased after the backup");
}

}}  // namespace keyledger::replication
