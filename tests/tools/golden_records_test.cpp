// Binary records of all layers against tests/golden/records_v1.txt. One description serves both
// directions, so a round trip alone wouldn't notice a field that has moved.

#include "ledger/log/idempotency_row.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/replay/base_chunk.hpp"
#include "projections/tables/record_codec.hpp"
#include "replication/cluster/joining.hpp"
#include "replication/cluster/node_report.hpp"
#include "replication/edges/allowance_messages.hpp"
#include "replication/edges/feed_messages.hpp"
#include "replication/edges/lease_messages.hpp"
#include "replication/edges/usage_report.hpp"
#include "replication/net/peer_hello.hpp"
#include "tests/support/project_root.hpp"
#include "tests/support/randomness.hpp"
#include "tools/keyledger/audit/heads_file.hpp"

#include <catch2/catch.hpp>

#include <fstream>
#include <functional>
#include <limits>

namespace keyledger {
namespace {

// Decodes bytes and encodes the result. Empty if they are refused.
using RecordRewriter = std::function<std::string(const std::string&)>;

void check_golden_bytes(const std::string& name, const std::string& bytes,
                        const RecordRewriter& rewrite) {
    INFO(name);
    std::ifstream file(project_root() / "tests/golden/records_v1.txt");
    std::string word, hex;
    while (file >> word && word != name) file.ignore(std::numeric_limits<int>::max(), '\n');
    std::size_t prefixes = 0, accepted = 0;
    bool may_be_longer = false;
    REQUIRE(file >> prefixes >> may_be_longer >> hex);
    CHECK(to_hex(bytes) == hex);
    CHECK(to_hex(rewrite(bytes)) == hex);
    for (std::size_t size = 0; size < bytes.size(); ++size)
        if (!rewrite(bytes.substr(0, size)).empty()) ++accepted;
    CHECK(accepted == prefixes);
    CHECK(rewrite(bytes + 'x').empty() != may_be_longer);
}

void check_golden(const std::string& name, auto&& value, auto write, auto read) {
    check_golden_bytes(name, write(value), [&](const std::string& bytes) {
        auto again = read(bytes);
        return again ? write(*again) : std::string();
    });
}

template <class Value>
void check_golden_fields(const std::string& name, const Value& value) {
    check_golden(
        name, value, [](const Value& one) { return encode_fields(one); },
        [](std::string_view bytes) { return decode_fields<Value>(bytes); });
}

template <class Message>
void check_golden_limits(const std::string& name, const Message& message) {
    check_golden(name, message, encode_limits<Message>, decode_limits<Message>);
}

Timestamp instant(int number) {
    return Timestamp(Duration(1'800'000'000'000 + number));
}

RetentionState golden_retention() {
    RetentionState state;
    state.rule = {Duration(1), Duration(2), true};
    state.revision = 3;
    state.set_seq = 4;
    state.set_at = instant(5);
    state.newest_summary = {6, 7, instant(8), instant(9)};
    state.next_part = 10;
    state.removed[1] = {11, instant(12), 13};
    state.archived_until = 14;
    state.erased_until = 15;
    state.erasure_finished[16] = 17;
    state.recent_erasures = {{18, instant(19), "marks"}};
    state.jumped_at = instant(20);
    return state;
}

Edges golden_edges() {
    Edges edges;
    const EdgeGroupId id{{1}};
    edges.groups[id] = {id, "eu",       {"a", "b"}, 2, {3}, {{{4}, instant(5)}},
                        6,  instant(7), instant(8)};
    EdgeRun run{9, 10, id, {11}, "edge", "1.0", instant(12), EdgeRunState::running, 13};
    edges.running[run.edge] = run;
    run.state = EdgeRunState::stopped;
    run.former_workspaces = {"former"};
    run.once_disclosed = {"disclosed"};
    run.erasures_due = {14, 15};
    edges.ended[run.id()] = run;
    return edges;
}

}  // namespace

TEST_CASE("a snapshot's base keeps its bytes") {
    Tables::Base base;
    base.next_seq = 300;
    base.ledger_time = instant(1);
    base.heads[2] = {2, {3}};
    base.state.runs.edit()[4] = {5, 6, instant(7), true};
    base.state.nodes.edit()[8] = {"peer", "api", true, false, "cosigner"};
    base.state.formats.edit() = {3, {{9, 4}}};
    base.quota_leases[KeyId{{10}}] = {{{11, 12, 13}, 14, -15, 16, Duration(17)}};
    base.state.retention.edit() = golden_retention();
    base.state.identity.edit() = {{"url", {}, {{"issuer", "jwks"}}, {}}, 18, 19, {{"issuer", 20}}};
    base.state.edges.edit() = golden_edges();
    base.state.reported.edit().emplace_back(EdgeRunId{9, 10}, EdgeProgress{16, instant(17)});
    const auto scope = std::make_shared<FeedScope>(FeedScope{{"a"}, 21});
    base.feeds.groups[EdgeGroupId{{22}}] = {scope, 23, {24, {25}}, 26, 27};
    base.feeds.system_keys[KeyId{{28}}] = {true, "a"};
    const Review review{{{29}}, "a", instant(30), 31, {{{{32}}, 33, 34, 35, true}}, 36};
    base.state.reviews.edit().by_id[review.id] = std::make_shared<Review>(review);
    base.missing = MissingDetails::being_stated;
    base.summary_mismatches = 37;
    base.keys = 38;
    Webhook webhook{{{39}}, "a", "url", 40, 41, 42, 43, instant(44), instant(45), 46, 47, 48};
    webhook.name = "name";
    base.state.webhooks.edit()[webhook.id] = webhook;
    webhook.id = {{49}};
    webhook.older_secret = {50, 51, instant(52)};
    base.state.webhooks.edit()[webhook.id] = webhook;
    check_golden("base", base, base_chunk, read_base_chunk);
}

TEST_CASE("the records of workspaces and uses keep their bytes") {
    check_golden_fields("use", KeyUse{1, instant(2), 3, 4, -5, -6, 7});
    check_golden_fields("use_with_credits", KeyUse{1, {}, 3, 4, 5, 6, 0});
    check_golden_fields("use_beyond_limit", KeyUse{1, {}, 3, 4, 5, 0, 7});
    WorkspaceState state{{}, 1, 2, instant(3), instant(4)};
    WorkspaceDocument& document = state.document;
    document.slug = "slug";
    document.name = "name";
    document.prefix = "prefix";
    document.environments = {{"live", "l", RateLimit{5, Duration(6)}}};
    document.scopes = {{"read", "Reads"}};
    document.errors = {"type", "body", {{"a", "b"}}, {{"c", "d"}}};
    // Each flag is set in a different combination of the three records.
    document.empty_scopes = EmptyScopes::all;
    document.portal = {{"origin"}, {{"e", "f"}}};
    document.max_key_lifetime = Duration(7);
    document.max_token_lifetime = Duration(8);
    state.token_key = {9};
    check_golden_fields("workspace_1", state);
    document.on_stale = OnStale::serve;
    document.max_key_lifetime.reset();
    document.suspend_unused_after = Duration(10);
    state.token_key = {};
    const PlanTerms terms{"Pro", RateLimit{11, Duration(12)}, QuotaLimit{13, Duration(14), true}};
    state.plans = Plans({{"pro", terms, true, 15, 16, 17, instant(18), instant(19)}});
    check_golden_fields("workspace_2", state);
    document.max_token_lifetime.reset();
    document.portal->brand = {{"g", "h"}};
    document.portal->max_grace = Duration(20);
    state.token_key = {21};
    state.plans = {};
    check_golden_fields("workspace_3", state);
}

TEST_CASE("the messages of an edge's feed and lease keep their bytes") {
    const auto check_feed = [](const std::string& name, const FeedMessage::Content& content) {
        check_golden(name, FeedMessage{{{1}}, content}, encode_feed_message, decode_feed_message);
    };
    check_feed("feed_opening", FeedOpening{"nonce", "key", instant(2), {3, {4}}});
    check_feed("feed_part",
               SnapshotPart{"nonce", 2, true, {3, {4}}, instant(5), 6, {"w"}, {"g"}, "keys"});
    const ErasureExcerpt excerpt{{2, {3}}, {{.key = {{4}}, .lost = 5}}};
    check_feed("feed_batch",
               FeedBatch{{6, {7}}, {FeedLeaf{"leaf", "personal"}, excerpt}, {8, {9}}});
    check_feed("feed_proof", FeedProof{"receipt"});

    LeaseRequest request{
        {2}, {LeaseStep::start, {3, {4}}, Duration(5), true, instant(6)}, "edge", "1.0"};
    check_golden("lease_start", request, encode_lease_request, decode_lease_request);
    request.ask.step = LeaseStep::abandon;
    check_golden("lease_abandon", request, encode_lease_request, decode_lease_request);
    const EdgeAnswer answer{LeaseVerdict::slow, {5, {6}}, 7, 8, Duration(9)};
    check_golden("lease_reply", LeaseReply{{1}, {{2}}, {3, 4}, answer, instant(10), instant(11)},
                 lease_reply_text, parse_lease_reply_text);
}

TEST_CASE("the messages about an edge's limits keep their bytes") {
    const KeyId key{{1}};
    check_golden_limits(
        "allowance",
        AllowanceRequest{{{key, Duration(2), 3, 4, 5, 6, 7, 8}}, {{key, true, 9, 10}}, {key}});
    UseKey use{{1}, "a", "live", {"read"}, Resource{"kind", "id"}, Address{{2}}, true, 3};
    use.idempotency.emplace().request = {4};
    use.origin = "origin";
    use.repeat_name = "repeat";
    check_golden_limits("check_batch", CheckBatch{.uses = {use, UseKey{}}});
    const EdgeVerdict verdict{
        VerdictKind::replayed,
        {Outcome::unknown,
         {},
         0,
         {{Limit::quota, {.balance = -2}}, {Limit::account_quota, {.balance = 3}}},
         Limit::account_quota}};
    const QuotaLease lease{{0, 0, 4}, 5, 6, 7, Duration(8)};
    const KeyBalance balance{key, 9, {10, instant(11), 0, 12, 13, 14}, 15, {lease, 16}};
    check_golden_limits("limits", LimitsAnswer{17, {{18, 19, 20}}, {verdict}, {balance, {}}});
    check_golden_limits("batch_answer", BatchAnswer{.event = 5});
}

TEST_CASE("an edge's usage report keeps its bytes") {
    using Report = std::pair<ReportHeader, std::vector<UseRow>>;
    const auto write = [](Report report) {
        ScriptedRandom random(std::vector<std::uint8_t>(64, 7));
        return encode_reports(report.second, report.first, SignerKey::generate("edge", random),
                              random);
    };
    const auto read = [](std::string_view bytes) -> std::optional<Report> {
        const auto report = take_report(bytes);
        const auto rows = report ? unpack_rows(*report) : std::nullopt;
        if (!rows) return {};
        return Report{report->header, *rows};
    };
    const UseRow row{{{1}}, 2, Outcome::unknown, "read",    "a:b", "::1", 3,
                     4,     5, instant(6),       instant(9)};
    std::vector rows(3, row);
    rows[2].scope = "write";
    check_golden("usage", Report{{10, 11, 12, instant(13), instant(14)}, rows}, write, read);
}

TEST_CASE("the messages between nodes keep their bytes") {
    NodeReport report{{DiskLevel::critical, 3, 4}, "1.0", instant(5)};
    check_golden("short_report", report, encode_report, decode_report);
    report.backup_interval = Duration(6);
    report.recorded_until = instant(7);
    check_golden("report", report, encode_report, decode_report);
    check_golden(
        "hello", PeerHello{1, 2, NodeId{3}, "cluster", 4, "host:5"},
        [](const PeerHello& hello) { return encode_hello(hello).substr(peer_hello_head_bytes); },
        decode_hello_fields);
    JoinBase base{{}, 1, "key", "checkpoint"};
    base.place.index = 2;
    base.place.term = 3;
    base.place.members = {{NodeId{4}}, {NodeId{5}}};
    check_golden(
        "join", base, [](const JoinBase& one) { return encode(one); }, decode_join_base);
}

TEST_CASE("an idempotency row keeps its bytes") {
    check_golden(
        "idempotency", IdempotencyRow{instant(1), {2}, 3, 4},
        [](const IdempotencyRow& row) { return encode(row); }, decode_idempotency_row);
}

TEST_CASE("a receiver that is gone is stored as the last entry of `aside`") {
    Event marked, gone;
    marked.body = DeliveriesStated{{{1}}, 2, 3, {4, 9'007'199'254'740'991}, {}};
    gone.body = DeliveriesStated{{{1}}, 2, 3, {4}, {}, true};
    const std::string leaf = encode_leaf(marked);
    CHECK(encode_leaf(gone) == leaf);
    CHECK((decode(leaf, {}).value().body == gone.body));
}

TEST_CASE("the state of audit watch keeps its bytes") {
    const KeyId same{{1}}, changed{{2}}, unsealed{{3}};
    Chains::State chains{1, instant(4), {}, {}};
    chains.streams[1] = {5, {6}};
    for (const KeyId& key : {same, changed, unsealed})
        chains.keys.emplace(key, KeyHead{7, 8, 0, 9, {10}});
    SealCheck::State seals{{{11, changed, 12, true}, {13, unsealed, 14, false}}, 15, {}};
    seals.heads.change(std::vector<StreamTip>{{same, 7, 8, 9}, {changed, 4, 5, 6}});
    CompactRange tree;
    tree.append(Digest{16});
    RunningCheck check({tree, Chains(std::move(chains)), SealCheck(std::move(seals))});
    check_golden(
        "heads", VerifiedHeads{tree.head(), instant(17), {instant(18), Duration(19), 20}},
        [&](const VerifiedHeads& heads) { return to_bytes(heads, check); }, read_heads);
    const auto write = [](RunningCheck& one) {
        std::string bytes;
        one.append_to(bytes);
        return bytes;
    };
    check_golden("running_check", check, write, RunningCheck::read);
}

}  // namespace keyledger
