#pragma once
// The rules as sentences: given what has happened, when this is asked for, then that follows.

#include "ledger/decide/decide.hpp"
#include "ledger/rules/apply_event.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/values/calendar.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace keyledger {

// What was given happened at dawn; it is noon when something is asked for. Both begin an hour.
inline constexpr Timestamp dawn{Duration(1'800'000'000'000)};
inline constexpr Timestamp noon = dawn + std::chrono::hours(4);

// A ledger in plain maps, which apply_event() alone has filled. It remembers every digest.
class ModelView : public LedgerView, private KeyStore, private DecisionHistory {
public:
    void apply(const Event& event, const Digest& leaf);

    const WorkspaceState* workspace(std::string_view slug) const override;
    const KeyState* key(const KeyId& id) const override;
    std::optional<Envelope> envelope(std::uint64_t at) const override { return envelopes.at(at); }
    std::optional<PastChanges> changes_since(const KeyId& id, LedgerMoment since) const override;
    const KeyState* key_of_digest(const Digest& digest) const override;
    KeyUse use(const KeyId& id) const override;
    void each_key(std::string_view workspace,
                  const std::function<void(const KeyState&)>& visit) const override;
    std::uint64_t next_seq() const override { return seq; }
    const LedgerState& ledger_state() const override { return state; }
    const DecisionHistory& history() const override { return *this; }
    std::string_view workspace_of_key(const KeyId& id) const override;
    const QuotaLeases& quota_leases(const KeyId& id) const override;
    std::uint32_t rate_taken(const RateId& id, const RateLimit& limit,
                             Timestamp now) const override;
    bool take_rate(const RateId& id, const RateLimit& limit, Timestamp now,
                   std::uint32_t weight) override;
    std::optional<Timestamp> end_in_calendar(const QuotaLimit& quota,
                                             Timestamp now) const override {
        return calendar(quota.unit, quota.time_zone, now, quota.anchor);
    }

    LedgerState state;
    std::map<std::string, WorkspaceState, std::less<>> workspaces;
    std::map<KeyId, KeyState> keys;
    std::map<KeyId, KeyUse> uses;
    std::map<Digest, KeyId> digests;
    std::vector<Envelope> envelopes;
    std::vector<PastChange> changes;
    std::map<KeyId, std::vector<Event>> life_cycles;
    std::map<std::string, std::vector<PastLifetime>> lifetimes;
    std::map<KeyId, QuotaLeases> leases;
    BookMarks marks;
    std::uint64_t seq = 0;
    // The window that was taken from last, and how many places.
    std::map<RateId, std::pair<std::int64_t, std::uint32_t>> taken;
    // Tests replace it to stand in for other time zone data.
    std::function<decltype(calendar_end)> calendar = calendar_end;

private:
    bool serves_while_stale() const override;
    void apply_workspace(const Event& event, const std::string& slug) override;
    void apply_plan_event(const Event& event, const PlanSet& set) override;
    void apply_created(const Event& event, const KeyCreated& created, const Digest& leaf) override;
    void apply_life_cycle(const Event& event, const KeyId& id, const Digest& leaf) override;
    void apply_uses(const Event& event, const KeysUsed& used) override;
    void apply_erasure(std::uint64_t seq, const ErasedKey& erased) override;
    void change_use(std::uint64_t seq, const KeyId& id, const UseChange& change) override;
    void set_quota_leases(const KeyId& id, QuotaLeases held) override;
    void end_quota_leases(const EdgeStopped& stopped) override;

    // It keeps no history of usage, so recounts leave all counts as they are.
    std::uint64_t seq_at(Timestamp) const override { return 0; }
    std::optional<KeyId> account_at(const KeyId& id, Timestamp) const override {
        return key(id)->settings.account;
    }
    std::vector<PastTerms> terms_since(const KeyId& id, Timestamp time) const override {
        const auto named = key(id)->named_limits();
        return {{time, key(id)->quota(), {named.begin(), named.end()}}};
    }
    std::optional<std::vector<Event>> life_cycle(const KeyId& id) const override {
        return key(id)->workspace == system_slug ? std::vector<Event>() : life_cycles.at(id);
    }
    std::vector<PastLifetime> key_lifetimes(const std::string& slug) const override {
        return lifetimes.at(slug);
    }
    bool has_returned(const KeyId&, const LeaseTag&, std::uint64_t) const override { return true; }
    std::optional<Timestamp> joined_start(const KeyId&, Timestamp) const override { return {}; }
    BookMarks book_marks() const override { return marks; }
    UnitsAnswer units(const UnitsQuestion&) const override { return {.lacks_import = true}; }
};

// Decides commands and makes their events as the sequencer does, a batch for each.
class ModelLedger {
public:
    ModelLedger() : ModelLedger(ledger_format_oldest_written) {}
    // It has that format from the start, without an event.
    explicit ModelLedger(std::uint32_t format);

    Result<Decision> submit(const Submission& submission, Timestamp now);
    // The events that a decision made: sealed, stored and applied. Each leaf must fit.
    void append(const std::vector<Draft>& drafts, const Submission& submission, Timestamp now);

    // What a start makes of the stored events, read back from their bytes.
    ModelView replayed() const;

    ModelView view;
    std::vector<StoredEvent> stored;
    std::vector<Event> events;

private:
    ModelView first_view_;
    std::array<std::pair<std::uint64_t, Digest>, 4> heads_{};  // of the streams but the keys'
    SeededRandom salts_{1};
};

// A command from the system itself, which may do all, or under an authority.
Submission asked(Command command);
Submission asked_by(Authority authority, Command command);

class Then {
public:
    explicit Then(Result<Decision> result) : result_(std::move(result)) {}

    // These events and no other, each on the stream that its kind belongs to.
    template <class... Bodies>
    void then(Bodies... bodies) const {
        then_events({EventBody(std::move(bodies))...});
    }
    void then(Refusal refusal) const;
    void then(const Rejection& rejection) const;
    void then_nothing() const { then_events({}); }

    const Result<Decision>& result() const { return result_; }

private:
    void then_events(const std::vector<EventBody>& expected) const;

    Result<Decision> result_;
};

class Given {
public:
    explicit Given(std::vector<Draft> facts, std::uint32_t format = ledger_format_oldest_written);

    Given& and_given(Timestamp time, Draft fact);
    Then when(Command command, Timestamp now = noon) {
        return when(asked(std::move(command)), now);
    }
    Then when(const Submission& submission, Timestamp now = noon);

    ModelLedger& ledger() { return ledger_; }

private:
    ModelLedger ledger_;
};

template <class... Facts>
Given given(Facts... facts) {
    return Given({std::move(facts)...});
}

// Names: the same number, the same thing.
KeyId key_id(std::uint32_t number);
Digest digest_of(std::uint32_t number);

// With environments `live` and `test`, no catalogue, prefix `hr`.
WorkspaceDocument document(std::string slug);
// A key of `acme`, in `live`, that may read leads; digest_of(number) opens it.
CreateKey new_key(std::uint32_t number, std::string workspace = "acme");
// A key of `system`, unlimited.
CreateKey new_admin(std::uint32_t number, std::vector<std::string> scopes = {"*"});

// Facts.
Draft made(WorkspaceDocument document);
Draft made(const CreateKey& command);
Draft of_key(std::uint32_t number, EventBody body, std::string workspace = "acme");
// A single node, with a program that reads all formats.
Draft started_newest();

// Whether the key can manage keys now, and nothing will shut it out later.
bool administers_freely(const KeyState& key, Timestamp now);

// What the root key, number 1, may do; what a lesser one may.
Authority authority(std::uint32_t number, std::vector<std::string> scopes);
Authority bound_authority(std::uint32_t number, std::string workspace);

}  // namespace keyledger

namespace Catch {

// What a failed test shows of a decision.
template <>
struct StringMaker<keyledger::Result<keyledger::Decision>> {
    static std::string convert(const keyledger::Result<keyledger::Decision>& result);
};

}  // namespace Catch
