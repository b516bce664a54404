#include "tests/support/given.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "ledger/rules/erasure.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger {

void ModelView::apply(const Event& event, const Digest& leaf) {
    const Envelope& envelope = event.envelope;
    REQUIRE(envelope.seq == seq);
    apply_event(state, *this, event, leaf, envelopes.empty() ? Timestamp{} : envelopes.back().time);
    envelopes.push_back(envelope);
    if (const auto* fact = get_if<KeyChanged>(&event.body)) changes.push_back({seq, *fact});
    const KeyId* id = key_of(event.body);
    if (const WorkspaceState* of = id ? workspace(envelope.workspace) : nullptr)
        resolve_plan(keys.at(*id), of->plans);
    if (envelope.stream.kind == StreamKind::key) life_cycles[envelope.stream.key].push_back(event);
    seq += 1;
}

void ModelView::apply_workspace(const Event& event, const std::string& slug) {
    REQUIRE((holds_alternative<WorkspaceCreated>(event.body) || workspaces.contains(slug)));
    evolve(workspaces[slug], event);
    note_lifetime(lifetimes[slug], event.envelope.seq, workspaces[slug].document);
}

void ModelView::apply_plan_event(const Event& event, const PlanSet& set) {
    const std::string& slug = event.envelope.workspace;
    apply_workspace(event, slug);
    for (auto& [id, one] : keys) {
        if (one.workspace != slug) continue;
        evolve(uses.at(id), one, set, event.envelope.time);
        if (is_recounted(one, set)) leases.erase(id);
        resolve_plan(one, workspaces.at(slug).plans);
    }
}

void ModelView::apply_created(const Event& event, const KeyCreated& created, const Digest& leaf) {
    REQUIRE(keys.emplace(created.key, born(event.envelope, created, leaf)).second);
    uses[created.key].last_seq = event.envelope.seq;
    digests[created.digest] = created.key;
}

void ModelView::apply_life_cycle(const Event& event, const KeyId& id, const Digest& leaf) {
    KeyState& changed = keys.at(id);
    evolve(uses.at(id), changed, event);
    evolve(changed, event, leaf);
    digests[changed.secrets.back().digest] = id;
}

void ModelView::apply_uses(const Event& event, const KeysUsed& used) {
    for (const UseRow& row : used.rows)
        evolve(uses.at(row.key), row, quota_spent_by(used, keys.at(row.key)), event.envelope.seq);
}

void ModelView::apply_erasure(std::uint64_t, const ErasedKey& erased) {
    evolve(keys.at(erased.key).settings, erased);
}

void ModelView::change_use(std::uint64_t, const KeyId& id, const UseChange& change) {
    change(uses.at(id));
}

void ModelView::set_quota_leases(const KeyId& id, QuotaLeases held) {
    leases[id] = std::move(held);
}

void ModelView::end_quota_leases(const EdgeStopped& stopped) {
    evolve(leases, stopped);
}

bool ModelView::serves_while_stale() const {
    return std::ranges::any_of(
        workspaces, [](const auto& one) { return one.second.document.on_stale == OnStale::serve; });
}

std::string_view ModelView::workspace_of_key(const KeyId& id) const {
    const KeyState* found = key(id);
    return found ? std::string_view(found->workspace) : std::string_view();
}

const WorkspaceState* ModelView::workspace(std::string_view slug) const {
    const auto found = workspaces.find(slug);
    return found == workspaces.end() ? nullptr : &found->second;
}

const KeyState* ModelView::key(const KeyId& id) const {
    const auto found = keys.find(id);
    return found == keys.end() ? nullptr : &found->second;
}

const KeyState* ModelView::key_of_digest(const Digest& digest) const {
    const auto found = digests.find(digest);
    return found == digests.end() ? nullptr : key(found->second);
}

KeyUse ModelView::use(const KeyId& id) const {
    return uses.at(id);
}

const QuotaLeases& ModelView::quota_leases(const KeyId& id) const {
    static const QuotaLeases none;
    const auto found = leases.find(id);
    return found == leases.end() ? none : found->second;
}

void ModelView::each_key(std::string_view workspace,
                         const std::function<void(const KeyState&)>& visit) const {
    for (const auto& [id, one] : keys) {
        if (one.workspace == workspace) visit(one);
    }
}

std::optional<PastChanges> ModelView::changes_since(const KeyId& id, LedgerMoment since) const {
    PastChanges found(changes.rbegin(), changes.rend());
    std::erase_if(found, [&](const PastChange& one) {
        return one.fact.key != id || one.seq < since.seq || envelopes.at(one.seq).time < since.time;
    });
    return found;
}

std::uint32_t ModelView::rate_taken(const RateId& id, const RateLimit& limit, Timestamp now) const {
    const auto found = taken.find(id);
    const bool counting =
        found != taken.end() && found->second.first == window_index(now, limit.window);
    return counting ? std::min(found->second.second, limit.limit) : 0;
}

bool ModelView::take_rate(const RateId& id, const RateLimit& limit, Timestamp now,
                          std::uint32_t weight) {
    if (rate_taken(id, limit, now) + weight > limit.limit) return false;
    auto& [window, count] = taken[id];
    count = window == window_index(now, limit.window) ? count + weight : weight;
    window = window_index(now, limit.window);
    return true;
}

ModelLedger::ModelLedger(std::uint32_t format) {
    view.state.formats.edit().agreed = format;
    first_view_ = view;
}

Result<Decision> ModelLedger::submit(const Submission& submission, Timestamp now) {
    Result<Decision> decision = decide(view, submission, now);
    if (decision) append(decision->events, submission, now);
    return decision;
}

void ModelLedger::append(const std::vector<Draft>& drafts, const Submission& submission,
                         Timestamp now) {
    for (std::size_t i = 0; i < drafts.size(); ++i) {
        const Draft& draft = drafts[i];
        Event event{.envelope = {}, .body = draft.body};
        Envelope& envelope = event.envelope;
        const KeyState* key = view.key(draft.stream.key);
        auto& head = heads_[static_cast<std::size_t>(draft.stream.kind)];
        const bool of_key = draft.stream.kind == StreamKind::key;
        envelope.seq = view.next_seq();
        envelope.time = now;
        envelope.workspace = draft.workspace;
        envelope.stream = draft.stream;
        envelope.stream_revision = 1 + (of_key ? (key ? key->revision : 0) : head.first);
        envelope.previous = of_key ? (key ? key->head : Digest{}) : head.second;
        envelope.actor = submission.actor;
        envelope.request_id.assign(draft.request_prefix).append(submission.request_id);
        envelope.reason = draft.reason.empty() ? submission.reason : draft.reason;
        if (i == 0) envelope.idempotency = submission.idempotency;
        envelope.command_events = i == 0 ? static_cast<std::uint32_t>(drafts.size()) : 0;
        stored.push_back(encode(event, salts_));
        REQUIRE(stored.back().leaf.size() <= leaf_bytes_max);
        const Digest leaf = leaf_hash(stored.back().leaf);
        view.apply(event, leaf);
        if (!of_key) head = {envelope.stream_revision, leaf};
        events.push_back(std::move(event));
    }
}

ModelView ModelLedger::replayed() const {
    ModelView again = first_view_;
    for (const StoredEvent& event : stored) {
        const auto decoded = decode(event.leaf, event.personal);
        REQUIRE(decoded);
        again.apply(*decoded, leaf_hash(event.leaf));
    }
    return again;
}

Submission asked(Command command) {
    Submission submission;
    submission.command = std::move(command);
    return submission;
}

Submission asked_by(Authority authority, Command command) {
    Submission submission = asked(std::move(command));
    submission.actor = {.kind = ActorKind::admin_key, .id = authority.key, .address = {}};
    if (authority.bound_owner) submission.request_id = portal_request_prefix;
    submission.authority = std::move(authority);
    return submission;
}

void Then::then_events(const std::vector<EventBody>& expected) const {
    REQUIRE(result_);
    const std::vector<Draft>& events = result_->events;
    REQUIRE(events.size() == expected.size());
    for (std::size_t i = 0; i < expected.size(); ++i) {
        const Draft& event = events[i];
        CHECK(type_name(event.body) == type_name(expected[i]));
        CHECK((event.body == expected[i]));
        Stream stream;
        if (const KeyId* key = key_of(event.body)) {
            stream = {.kind = StreamKind::key, .key = *key};
        } else if (holds_alternative<KeysUsed>(event.body) || key_of_lease(event.body) ||
                   holds_alternative<UsageReported>(event.body)) {
            stream.kind = StreamKind::uses;
        } else if (holds_alternative<HistoryRead>(event.body) ||
                   holds_alternative<RequestAnswered>(event.body) ||
                   holds_alternative<NoticeRaised>(event.body) ||
                   holds_alternative<DeliveriesStated>(event.body)) {
            stream.kind = StreamKind::audit;
        }
        CHECK((event.stream == stream));
    }
}

void Then::then(Refusal refusal) const {
    REQUIRE_FALSE(result_);
    CHECK(result_.error().refusal == refusal);
}

void Then::then(const Rejection& rejection) const {
    REQUIRE_FALSE(result_);
    CHECK(result_.error().refusal == rejection.refusal);
    CHECK(result_.error().pointer == rejection.pointer);
    CHECK(result_.error().arguments == rejection.arguments);
}

Given::Given(std::vector<Draft> facts, std::uint32_t format) : ledger_(format) {
    for (Draft& fact : facts) and_given(dawn, std::move(fact));
}

Given& Given::and_given(Timestamp time, Draft fact) {
    ledger_.append({std::move(fact)}, {}, time);
    return *this;
}

Then Given::when(const Submission& submission, Timestamp now) {
    return Then(ledger_.submit(submission, now));
}

KeyId key_id(std::uint32_t number) {
    KeyId id;
    for (std::size_t i = 0; i < 4; ++i) {
        id.uuid[15 - i] = static_cast<std::uint8_t>(number >> (8 * i));
    }
    return id;
}

Digest digest_of(std::uint32_t number) {
    return sha256("token " + std::to_string(number));
}

WorkspaceDocument document(std::string slug) {
    WorkspaceDocument document;
    document.slug = std::move(slug);
    document.name = "Acme";
    document.prefix = "hr";
    document.environments = {{"live", "live", {}}, {"test", "test", {}}};
    return document;
}

CreateKey new_key(std::uint32_t number, std::string workspace) {
    CreateKey command;
    command.key = key_id(number);
    command.workspace = std::move(workspace);
    command.environment = "live";
    command.settings.name = "key " + std::to_string(number);
    command.scopes = {"leads:read"};
    command.digest = digest_of(number);
    command.hint = "Hint4567";
    return command;
}

CreateKey new_admin(std::uint32_t number, std::vector<std::string> scopes) {
    CreateKey command = new_key(number, std::string(system_slug));
    command.scopes = std::move(scopes);
    return command;
}

Draft made(WorkspaceDocument document) {
    const std::string slug = document.slug;
    return {.workspace = slug,
            .stream = {.kind = StreamKind::ledger, .key = {}},
            .body = WorkspaceCreated{std::move(document)}};
}

Draft made(const CreateKey& command) {
    return {.workspace = command.workspace,
            .stream = {.kind = StreamKind::key, .key = command.key},
            .body = KeyCreated{.key = command.key,
                               .environment = command.environment,
                               .settings = stated(command.settings),
                               .scopes = command.scopes,
                               .origin = command.origin,
                               .digest = command.digest,
                               .hint = command.hint}};
}

Draft of_key(std::uint32_t number, EventBody body, std::string workspace) {
    return {.workspace = std::move(workspace),
            .stream = {.kind = StreamKind::key, .key = key_id(number)},
            .body = std::move(body)};
}

Draft started_newest() {
    return {.workspace = std::string(system_slug),
            .stream = {.kind = StreamKind::ledger, .key = {}},
            .body = LedgerStarted{
                .node = 1, .boot = 1, .version = version_with_format("1", ledger_format_newest)}};
}

bool administers_freely(const KeyState& key, Timestamp now) {
    const KeySettings& settings = key.settings;
    return key.workspace == system_slug && status_of(key, now) == KeyStatus::active &&
           covers(key.scopes, "keys:write") && !settings.resource && !settings.expires_at &&
           !settings.quota && settings.allowed_ranges.empty();
}

Authority authority(std::uint32_t number, std::vector<std::string> scopes) {
    return {.key = key_id(number), .scopes = std::move(scopes), .bound_workspace = {}};
}

Authority bound_authority(std::uint32_t number, std::string workspace) {
    return {.key = key_id(number), .scopes = {"*"}, .bound_workspace = std::move(workspace)};
}

}  // namespace keyledger

namespace Catch {

std::string StringMaker<keyledger::Result<keyledger::Decision>>::convert(
    const keyledger::Result<keyledger::Decision>& result) {
    if (!result) return "refusal " + std::to_string(static_cast<int>(result.error().refusal));
    std::string text = "decided:";
    for (const keyledger::Draft& draft : result->events) {
        text.append(" ").append(keyledger::type_name(draft.body));
    }
    return text;
}

}  // namespace Catch
