#include "tools/keyledger/compare/signed_copy.hpp"

#include "ledger/log/checkpoint_file.hpp"
#include "projections/integrity/verify.hpp"
#include "projections/replay/replay.hpp"
#include "replication/edges/saved_feed.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// The key to verify the copy with. A recovery replaces the server's, and records the former one.
Result<VerifierKey, ExitCode> signer_of_copy(Api& api,
                                             const std::function<bool(const VerifierKey&)>& fits) {
    std::optional<std::string> text = api.line().value("upstream-key");
    if (!text) {
        const HttpAnswer answer = api.ask_patiently(api.call("GET", "/v1/ledger/key"));
        if (answer.status != 200) return api.fail(answer);
        text = answer.body.substr(0, answer.body.find('\n'));
    }
    const std::optional<VerifierKey> key = parse_verifier_key(*text);
    if (!key) return api.fail("--upstream-key: must be a verifier key", ExitCode::usage);
    if (api.line().has("upstream-key") || fits(*key)) return *key;
    std::optional<VerifierKey> former;
    const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
        const auto before = parse_verifier_key(text_at(value_at(event, "data"), "before"));
        if (before && fits(*before)) former = before;
        return {};
    };
    const ExitCode read = api.each_item("/v1/events", {{"type", "LogKeyRotated"}}, take);
    if (read != ExitCode::success) return read;
    // It may have been replaced because it was stolen, so by default it can only restrict.
    if (former && api.line().has("bring-back"))
        return api.fail(
            "the other copy is signed with a former key of this ledger; unless that "
            "key has leaked, add --upstream-key " +
                to_text(*former),
            ExitCode::integrity);
    return former.value_or(*key);
}

}  // namespace

Result<void, ExitCode> read_signed_feed(Api& api, const std::string& file, SignedCopy& copy) {
    const SavedFeed saved(file);
    const auto fits = [&saved](const VerifierKey& key) {
        const auto header = saved.header();
        if (!header) return false;
        const auto stated = saved.stated_key(*header);
        return stated && *stated == key;
    };
    const VerifierKey signer = TRY(signer_of_copy(api, fits));
    UpstreamKeys keys(signer);
    if (const auto read = read_saved_feed(file, keys, copy.tables); !read)
        return api.fail(read.error().what, ExitCode::integrity);
    copy.is_of_edge = true;
    return {};
}

Result<void, ExitCode> read_signed_ledger(Api& api, const std::string& data, SignedCopy& copy) {
    if (std::error_code error; !std::filesystem::is_directory(data, error))
        return api.fail(
            "--bring-back needs a data directory, a backup or an edge's feed; "
            "exported events have no digests",
            ExitCode::usage);
    const std::string file = checkpoint_path(data);
    const auto fits = [&file](const VerifierKey& key) {
        return read_checkpoint_file(file, key).checkpoint.has_value();
    };
    const auto refuse = [&](const std::string& why) {
        return api.fail("--bring-back can't verify " + data + ": " + why, ExitCode::integrity);
    };
    const VerifierKey signer = TRY(signer_of_copy(api, fits));
    const CheckpointFile last = read_checkpoint_file(file, signer);
    if (!last.checkpoint)
        return refuse(last.status ? file + " is missing" : last.status.error().what);
    const OpenedLedger ledger = open_ledger_to_read(data, {});
    if (!ledger.log) return api.fail(ledger.problem, ledger.exit_code);
    const TreeHead& tree = last.checkpoint->checkpoint.tree;
    // A node that was killed may have its last signed events only in the Raft log.
    if (const auto wrong = contradiction_with_tail(*ledger.log, tree)) return refuse(*wrong);
    std::vector<TreeHead> trees;
    if (tree.size <= ledger.log->next_seq()) trees.push_back(tree);
    const Verification found = verify_log(*ledger.log, std::move(trees));
    if (found.wrong) return refuse(to_text(*found.wrong));
    // No signature covers the directory's snapshots.
    if (const auto problem = problem_of(replay(*ledger.log, copy.tables, ledger.log->next_seq())))
        return refuse(*problem);
    copy.signed_until = std::min(tree.size, ledger.log->next_seq());
    return {};
}

}}  // namespace keyledger::tools
