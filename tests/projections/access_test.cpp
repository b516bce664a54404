// Who could use what: the rows of access against a plain replay of all events.

#include "projections/history/access.hpp"

#include "ledger/rules/evolve.hpp"
#include "projections/history/command_bounds.hpp"
#include "projections/replay/replay.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <tuple>

namespace keyledger {

namespace {

using namespace std::chrono_literals;

// key, owner, scope, sinceSeq
using Answer = std::tuple<KeyId, std::string, std::string, std::uint64_t>;

std::vector<AccessItem> items_of(const RandomHistory& history, const AccessQuestion& question,
                                 std::size_t rows_max = 1000, std::size_t limit = 1000,
                                 std::size_t events_max = 1000) {
    std::vector<AccessItem> all;
    std::string cursor;
    for (;;) {
        const History past(history.log, history.tables.use_tail());
        AccessSearch search(past, history.tables, question, cursor);
        std::vector<AccessItem> items;
        do {
            for (AccessItem& item : search.step({rows_max, events_max}, limit - items.size())) {
                items.push_back(std::move(item));
            }
        } while (search.is_within_key());
        std::ranges::move(items, std::back_inserter(all));
        if (search.at_end()) return all;
        cursor = search.cursor();
    }
}

std::vector<Answer> found(const RandomHistory& history, const AccessQuestion& question,
                          std::size_t rows_max = 1000, std::size_t limit = 1000,
                          std::size_t events_max = 1000) {
    std::vector<Answer> answers;
    for (const AccessItem& item : items_of(history, question, rows_max, limit, events_max))
        answers.emplace_back(item.key, item.owner, item.scope, item.since_seq);
    std::ranges::sort(answers);
    return answers;
}

// sinceSeq, from, to
using GrantedPeriod = std::tuple<std::uint64_t, Timestamp, Timestamp>;

GrantedPeriod granted_period(const AccessItem& item) {
    return {item.since_seq, item.period->from, item.period->to};
}

// key, from, to
using Period = std::tuple<KeyId, Timestamp, Timestamp>;

// Those of a key are one where the next begins as the last ends.
std::vector<Period> joined(std::vector<Period> periods) {
    std::ranges::sort(periods);
    std::vector<Period> out;
    for (const auto& [key, from, to] : periods) {
        const bool goes_on =
            !out.empty() && std::get<0>(out.back()) == key && std::get<2>(out.back()) == from;
        if (goes_on)
            std::get<2>(out.back()) = to;
        else
            out.emplace_back(key, from, to);
    }
    return out;
}

// What is asked, of the whole past, as one would say it.
class Replay {
public:
    Replay(const RandomHistory& history, std::string scope, std::optional<Resource> resource)
        : scope_(std::move(scope)), resource_(std::move(resource)) {
        for (std::uint64_t seq = 0; seq < history.log.next_seq(); ++seq) {
            events_.push_back(*History(history.log, history.tables.use_tail()).event(seq));
        }
    }

    std::vector<Answer> answer(std::uint64_t as_of, Timestamp at, const std::string& slug) {
        // A range asks about many moments in order, so the replay goes on from the last one.
        if (replayed_.end > as_of + 1) replayed_ = {};
        auto& [keys, since, meanings, seq] = replayed_;
        for (; seq <= as_of; ++seq) {
            const Event& event = events_[seq].event;
            const Timestamp time = event.envelope.time;
            // What an event says nothing of goes on as it was.
            std::map<KeyId, std::set<std::string>> before;
            const KeyId* const changed_key = key_of(event.body);
            for (const auto& [id, key] : keys) {
                if (changed_key && id != *changed_key) continue;
                before[id] = grants(key, meanings, time);
            }
            if (const auto* made = get_if<WorkspaceCreated>(&event.body)) {
                meanings[made->document.slug] = made->document.empty_scopes;
            } else if (const auto* changed = get_if<WorkspaceChanged>(&event.body)) {
                meanings[changed->after.slug] = changed->after.empty_scopes;
            } else if (const auto* created = get_if<KeyCreated>(&event.body)) {
                keys[created->key] = born(event.envelope, *created, {});
            } else if (const KeyId* id = key_of(event.body)) {
                evolve(keys[*id], event, {});
            } else {
                continue;
            }
            for (const auto& [id, key] : keys) {
                if (changed_key && id != *changed_key) continue;
                for (const std::string& one : grants(key, meanings, time))
                    if (!before[id].contains(one)) since[{id, one}] = seq;
            }
        }
        std::vector<Answer> answers;
        for (const auto& [id, key] : keys) {
            if (key.workspace != slug || !able(key, meanings, at, false)) continue;
            const std::string scope = most_exact(key);
            answers.emplace_back(id, key.settings.owner, scope, since.at({id, grant(key, scope)}));
        }
        std::ranges::sort(answers);
        return answers;
    }

    // Asks of each moment at which anything could change.
    std::vector<Period> periods(Timestamp from, Timestamp to, const std::string& slug) {
        std::set<Timestamp> moments{from, to};
        for (const PastEvent& past : events_) {
            moments.insert(past.event.envelope.time);
            if (const auto* made = get_if<KeyCreated>(&past.event.body)) {
                moments.insert(made->settings.not_before.value_or(from));
                moments.insert(made->settings.expires_at.value_or(from));
            }
            if (const auto* changed = get_if<KeyChanged>(&past.event.body)) {
                moments.insert(changed->after.not_before.value_or(from));
                moments.insert(changed->after.expires_at.value_or(from));
            }
        }
        std::vector<Period> periods;
        std::uint64_t as_of = 0;
        for (auto at = moments.find(from); *at != to; ++at) {
            while (as_of + 1 < events_.size() && events_[as_of + 1].event.envelope.time <= *at)
                ++as_of;
            for (const Answer& able : answer(as_of, *at, slug))
                periods.emplace_back(std::get<0>(able), *at, *std::next(at));
        }
        return joined(std::move(periods));
    }

private:
    struct Replayed {
        std::map<KeyId, KeyState> keys;
        std::map<std::pair<KeyId, std::string>, std::uint64_t> since;
        std::map<std::string, EmptyScopes> meanings;
        std::uint64_t end = 0;
    };

    static std::string grant(const KeyState& key, const std::string& scope) {
        return scope + ' ' + resource_text(key.settings.resource);
    }

    std::set<std::string> grants(const KeyState& key,
                                 const std::map<std::string, EmptyScopes>& meanings,
                                 Timestamp at) const {
        if (!able(key, meanings, at, true)) return {};
        if (key.scopes.empty()) return {grant(key, "")};
        std::set<std::string> all;
        for (const std::string& scope : key.scopes) all.insert(grant(key, scope));
        return all;
    }

    std::string most_exact(const KeyState& key) const {
        const std::string family = scope_.substr(0, scope_.find(':')) + ":*";
        for (const std::string& scope : {scope_, family, std::string("*")}) {
            if (std::ranges::find(key.scopes, scope) != key.scopes.end()) return scope;
        }
        return "";
    }

    bool able(const KeyState& key, const std::map<std::string, EmptyScopes>& meanings, Timestamp at,
              bool once_begun) const {
        if (key.revoked_at || key.suspended_at) return false;
        if (key.settings.not_before && at < *key.settings.not_before) {
            if (!once_begun) return false;
            at = *key.settings.not_before;
        }
        if (key.settings.expires_at && at >= *key.settings.expires_at) return false;
        if (resource_ && key.settings.resource && *key.settings.resource != *resource_)
            return false;
        if (key.scopes.empty()) return meanings.at(key.workspace) == EmptyScopes::all;
        return !most_exact(key).empty();
    }

    std::string scope_;
    std::optional<Resource> resource_;
    std::vector<PastEvent> events_;
    Replayed replayed_;
};

// Also creates another administrator, because the last one can't be revoked.
CreateKey wildcard_key(RandomHistory& history, const std::string& slug) {
    history.commit({asked(CreateWorkspace{document("system")}), asked(new_admin(2))});
    CreateKey create = slug == "system" ? new_admin(1) : new_key(1, slug);
    create.scopes = {"*"};
    return create;
}

}  // namespace

TEST_CASE("who could use what is what a replay of the whole history says") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory history(seed);
    history.steps(300);
    std::mt19937_64 engine(seed);
    std::size_t answers = 0;
    for (const char* scope : {"leads:read", "leads:*", "*", "deals:read"}) {
        for (int resources = 0; resources < 2; ++resources) {
            std::optional<Resource> resource;
            if (resources == 1) resource = Resource{"agent", "2"};
            Replay replay(history, scope, resource);
            for (int draws = 0; draws < budget(4, 24); ++draws) {
                const std::uint64_t as_of =
                    draw<std::uint64_t>(engine, 1, history.tables.applied());
                const Timestamp at = History(history.log, history.tables.use_tail())
                                         .event(as_of)
                                         ->event.envelope.time +
                                     draw(engine, 0, 2) * 1h;
                INFO("scope " << scope << " as of " << as_of << (resource ? " of agent/2" : ""));
                const AccessQuestion question{{"w0"}, scope, resource, as_of, at};
                const std::vector<Answer> expected = replay.answer(as_of, at, "w0");
                CHECK(found(history, question) == expected);
                CHECK(found(history, question, 3, 1) == expected);
                CHECK(found(history, question, 1, 1, 1) == expected);
                answers += expected.size();
            }
        }
    }
    CHECK(answers > 100);
}

TEST_CASE("who could at any time in a range is who could at one of its moments") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory history(seed);
    history.steps(200);
    const History past(history.log, history.tables.use_tail());
    std::mt19937_64 engine(seed);
    for (const char* scope : {"leads:read", "leads:*"}) {
        Replay replay(history, scope, {});
        for (int draws = 0; draws < budget(1, 12); ++draws) {
            const std::uint64_t first = draw<std::uint64_t>(engine, 1, history.tables.applied());
            const std::uint64_t last = std::min(first + 30, history.tables.applied());
            const Timestamp from = past.event(first)->event.envelope.time - 1ms;
            const Timestamp to = past.event(last)->event.envelope.time + draw(engine, 1, 3) * 1h;
            INFO("scope " << scope << " from " << to_rfc3339(from) << " to " << to_rfc3339(to));
            AccessQuestion question{
                {"w0"}, scope, {}, *past.seq_at(to - 1ms, history.tables.applied()), to};
            question.begin = AccessQuestion::Begin{
                past.seq_at(from, history.tables.applied()).value_or(0), from};
            const std::vector<Period> expected = replay.periods(from, to, "w0");
            for (const std::size_t few : {1U, 1000U}) {
                std::vector<Period> periods;
                for (const AccessItem& item : items_of(history, question, few, few, few))
                    periods.emplace_back(item.key, item.period->from, item.period->to);
                CHECK(joined(std::move(periods)) == expected);
            }
        }
    }
}

TEST_CASE("a range has all who could between two commands, however short that was") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory history(seed);
    history.steps(200);
    const History past(history.log, history.tables.use_tail());
    const std::uint64_t last = history.tables.applied();
    const auto envelope = [&](std::uint64_t seq) { return past.event(seq)->event.envelope; };
    AccessQuestion question{{"w0"}, "leads:read", {}, last, envelope(last).time + 1ms};
    question.begin = AccessQuestion::Begin{0, Timestamp{}};
    question.with_instants = true;
    using Grant = std::pair<KeyId, std::uint64_t>;
    std::set<Grant> listed, instants, held;
    for (const AccessItem& item : items_of(history, question)) {
        listed.emplace(item.key, item.since_seq);
        if (item.period->from == item.period->to) instants.emplace(item.key, item.since_seq);
    }
    Replay replay(history, "leads:read", {});
    for (std::uint64_t seq = 0; seq <= last; ++seq) {
        if (seq < last && envelope(seq + 1).command_events == 0) continue;
        for (const auto& [key, owner, scope, since] : replay.answer(seq, envelope(seq).time, "w0"))
            held.emplace(key, since);
    }
    CHECK_FALSE(held.empty());
    CHECK(std::ranges::includes(listed, held));
    CHECK(std::ranges::includes(held, instants));
}

TEST_CASE("asking for empty periods changes no other item") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory history(seed);
    history.steps(200);
    AccessQuestion question{{"w0"}, {}, {}, history.tables.applied(), history.clock.now() + 1ms};
    question.begin = AccessQuestion::Begin{0, Timestamp{}};
    if (GENERATE(false, true)) question.scope = "leads:read";
    const auto lasting = [&](bool with_instants) {
        question.with_instants = with_instants;
        std::vector<std::tuple<KeyId, std::string, std::vector<std::string>, AblePeriod>> found;
        for (const AccessItem& item : items_of(history, question))
            if (!with_instants || item.period->from != item.period->to)
                found.emplace_back(item.key, item.scope, item.limited_to, *item.period);
        return found;
    };
    CHECK_FALSE(lasting(false).empty());
    CHECK(lasting(true) == lasting(false));
}

TEST_CASE("the bounds of commands are found without reading a command again for each event") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory history(seed);
    history.steps(200);
    const History past(history.log, history.tables.use_tail());
    const std::uint64_t last = history.tables.applied();
    CommandBounds commands(past);
    std::uint64_t start = 0;
    std::size_t questions = 0;
    for (std::uint64_t seq = 1; seq <= last; ++seq) {
        if (past.event(seq)->event.envelope.command_events > 0) start = seq;
        if (start == 0) continue;
        CHECK(commands.are_of_one_command(start, seq));
        CHECK_FALSE(commands.are_of_one_command(start - 1, seq));
        questions += 2;
    }
    CHECK(commands.events_read() <= 2 * questions);
}

TEST_CASE("access that is granted and ended while the time stands still is an empty period") {
    const std::string slug = GENERATE("w0", "system");
    RandomHistory history(1);
    const Timestamp time = history.clock.now();
    CreateKey create = wildcard_key(history, slug);
    history.commit({asked(create)});
    const std::uint64_t made = history.tables.applied();
    history.commit({asked(SuspendKey{key_id(1)})});
    history.commit({asked(ResumeKey{key_id(1)})});
    const std::uint64_t resumed = history.tables.applied();
    using Periods = std::vector<GrantedPeriod>;
    const auto periods_since = [&](Timestamp since) {
        AccessQuestion question{{slug}, "keys:write", {}, history.tables.applied(), time + 1h};
        question.begin = AccessQuestion::Begin{question.as_of, since};
        question.with_instants = true;
        Periods periods;
        for (const AccessItem& item : items_of(history, question))
            if (item.key == key_id(1)) periods.push_back(granted_period(item));
        return periods;
    };
    CHECK(periods_since(time) == Periods{{made, time, time}, {resumed, time, time + 1h}});
    history.commit({asked(RevokeKey{key_id(1)})});
    CHECK(periods_since(time) == Periods{{made, time, time}, {resumed, time, time}});
    CHECK(periods_since(time + 1ms).empty());
}

TEST_CASE("a key whose notBefore arrives at the time of its revocation has an empty period") {
    const std::string slug = GENERATE("w0", "system");
    RandomHistory history(1);
    const Timestamp time = history.clock.now() + 1h;
    CreateKey create = wildcard_key(history, slug);
    create.settings.not_before = time;
    history.commit({asked(create)});
    const std::uint64_t made = history.tables.applied();
    history.clock.advance(1h);
    history.commit({asked(RevokeKey{key_id(1)})});
    AccessQuestion question{{slug}, "keys:write", {}, history.tables.applied(), time + 1h};
    question.begin = AccessQuestion::Begin{question.as_of, time};
    question.with_instants = true;
    std::vector<AccessItem> items = items_of(history, question);
    std::erase_if(items, [](const AccessItem& item) { return item.key != key_id(1); });
    REQUIRE(items.size() == 1);
    CHECK(granted_period(items[0]) == GrantedPeriod{made, time, time});
}

TEST_CASE("a key that stood still for a while could before and after it") {
    RandomHistory history(1);
    CreateKey create = new_key(1, "w0");
    create.scopes = {"leads:*", "leads:read"};
    const Timestamp start = history.clock.now();
    create.settings.not_before = start + 1h;
    create.settings.expires_at = start + 9h;
    history.commit({asked(create)});
    const std::uint64_t made = history.tables.applied();
    history.clock.advance(2h);
    history.commit({asked(SuspendKey{key_id(1)})});
    history.clock.advance(3h);
    history.commit({asked(ResumeKey{key_id(1)})});
    const std::uint64_t resumed = history.tables.applied();
    AccessQuestion question{{"w0"}, "leads:read", {}, resumed, start + 24h};
    question.begin = AccessQuestion::Begin{0, start};
    const std::vector<AccessItem> items = items_of(history, question);
    REQUIRE(items.size() == 2);
    CHECK(granted_period(items[0]) == GrantedPeriod{made, start + 1h, start + 2h});
    CHECK(granted_period(items[1]) == GrantedPeriod{resumed, start + 5h, start + 9h});
    CHECK(items[1].scope == "leads:read");
    question.begin = AccessQuestion::Begin{resumed, start + 9h};
    CHECK(items_of(history, question).empty());
}

TEST_CASE("a new owner starts a row, which keeps the event of its grant") {
    const std::string slug = GENERATE("w0", "system");
    RandomHistory history(1);
    const Timestamp start = history.clock.now();
    CreateKey create = wildcard_key(history, slug);
    create.settings.owner = "mallory";
    history.commit({asked(create)});
    const std::uint64_t made = history.tables.applied();
    history.clock.advance(1h);
    ChangeKey change{.key = key_id(1), .changed = bit_of(Setting::owner), .settings = {}};
    change.settings.owner = "walter";
    history.commit({asked(change)});
    const std::uint64_t handed = history.tables.applied();
    AccessQuestion question{{slug}, "keys:write", {}, handed, start + 2h};
    question.begin = AccessQuestion::Begin{made, start};
    std::vector<AccessItem> items = items_of(history, question);
    std::erase_if(items, [](const AccessItem& item) { return item.key != key_id(1); });
    REQUIRE(items.size() == 2);
    const Timestamp change_time = read_whole_event(history.log, handed)->envelope.time;
    CHECK(granted_period(items[0]) == GrantedPeriod{made, start, change_time});
    CHECK(granted_period(items[1]) == GrantedPeriod{made, change_time, start + 2h});
    CHECK(std::tie(items[0].owner, items[0].changed_seq) == std::tuple("mallory", made));
    CHECK(std::tie(items[1].owner, items[1].changed_seq) == std::tuple("walter", handed));
}

TEST_CASE("without a scope each scope that a key holds is an item") {
    RandomHistory history(1);
    CreateKey create = new_key(1, "w0");
    create.scopes = {"deals:read", "leads:*"};
    history.commit({asked(create)});
    const std::uint64_t made = history.tables.applied();
    CreateKey bound = new_key(2, "w0");
    bound.scopes = {"leads:read"};
    bound.settings.resource = Resource{"agent", "1"};
    history.commit({asked(bound)});
    AccessQuestion question{{"w0"}, {}, {}, history.tables.applied(), history.clock.now()};
    CHECK(found(history, question) == std::vector<Answer>{{key_id(1), "", "deals:read", made},
                                                          {key_id(1), "", "leads:*", made},
                                                          {key_id(2), "", "leads:read", made + 1}});
    question.resource = Resource{"agent", "2"};
    CHECK(found(history, question).size() == 2);
    question.workspaces = {};
    CHECK(found(history, question).empty());
}

TEST_CASE("a key that may be used from some addresses alone is among those who could") {
    RandomHistory history(1);
    CreateKey create = new_key(1, "w0");
    create.settings.allowed_ranges = {*parse_range("192.0.2.0/24")};
    history.commit({asked(create)});
    const std::uint64_t seq = history.tables.applied();
    const AccessQuestion question{{"w0"}, create.scopes.front(), {}, seq, history.clock.now()};
    CHECK(found(history, question).size() == 1);
}

TEST_CASE("a key with a long life is read in steps that are short") {
    constexpr std::size_t changes = 1000, events_max = 50;
    RandomHistory history(1);
    CreateKey create = new_key(1, "w0");
    history.commit({asked(create)});
    for (std::size_t i = 0; i < changes; i += 2) {
        history.commit({asked(SuspendKey{key_id(1)})});
        history.commit({asked(ResumeKey{key_id(1)})});
    }
    const std::uint64_t last = history.tables.applied();
    const AccessQuestion question{{"w0"}, create.scopes.front(), {}, last, history.clock.now()};
    const History past(history.log, history.tables.use_tail());
    AccessSearch search(past, history.tables, question, {});
    std::vector<AccessItem> items;
    std::size_t cut_short = 0;
    while (!search.at_end()) {
        for (AccessItem& item : search.step({256, events_max}, 10)) {
            items.push_back(std::move(item));
        }
        cut_short += search.is_within_key() ? 1 : 0;
    }
    CHECK(cut_short == changes / events_max);
    REQUIRE(items.size() == 1);
    CHECK(items.front().since_seq == last);
}

TEST_CASE("the rows of access made again are those that were written") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    RandomHistory history(seed);
    history.steps(200);
    const auto rows = rows_of(history.log, Family::access);
    MemoryLog copy;
    copy_events(history.log, copy, history.log.next_seq());
    Tables tables;
    const RestoreResult result = restore(copy, tables, Rebuild::always);
    REQUIRE_FALSE(result.damage);
    CHECK(rows_of(copy, Family::access) == rows);
    CHECK(rows.size() > 100);
}

}  // namespace keyledger
