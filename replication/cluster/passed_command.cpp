#include "replication/cluster/passed_command.hpp"

#include "ledger/rules/overloaded.hpp"
#include "ledger/stored/event_codec.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/raft/entry_codec.hpp"

#include <cassert>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

// So many bytes of rows fit into an event.
constexpr std::size_t rows_bytes_max = 48 * 1024;

std::vector<EventBody> bodies_of(const RecordUses& uses) {
    std::vector<EventBody> bodies;
    KeysUsed used{.flush = uses.flush, .rows = {}};
    std::size_t bytes = 0;
    for (const UseRow& row : uses.rows) {
        const std::size_t more = encoded_bytes_max(row);
        if (!used.rows.empty() && bytes + more > rows_bytes_max) {
            bodies.emplace_back(std::exchange(used, {.flush = uses.flush, .rows = {}}));
            bytes = 0;
        }
        used.rows.push_back(row);
        bytes += more;
    }
    bodies.emplace_back(std::move(used));
    return bodies;
}

std::vector<EventBody> bodies_of(const Command& command) {
    return visit(Overloaded{
                     [](const RecordUses& c) { return bodies_of(c); },
                     [](const RecordHistoryReads& c) {
                         std::vector<EventBody> all(c.reads.begin(), c.reads.end());
                         all.insert(all.end(), c.requests.begin(), c.requests.end());
                         return all;
                     },
                     [](const RehashKeys& c) {
                         return std::vector<EventBody>(c.keys.begin(), c.keys.end());
                     },
                     [](const RecordStart& c) { return std::vector<EventBody>{c.start}; },
                     [](const RecordStop& c) { return std::vector<EventBody>{c.stop}; },
                     [](const RecordSettings& c) { return std::vector<EventBody>{c.stated}; },
                     [](const AddNode& c) { return std::vector<EventBody>{c.added}; },
                     [](const RotateLogKey& c) { return std::vector<EventBody>{c.rotated}; },
                     [](const FinishErasure& c) { return std::vector<EventBody>{c.finished}; },
                     [](const LeaseQuota& c) {
                         QuotaLeased wanted;
                         wanted.of_key = c.key;
                         wanted.holder = c.holder;
                         wanted.units = c.units;
                         return std::vector<EventBody>{wanted};
                     },
                     [](const ReturnQuota& c) {
                         QuotaReturned returned;
                         returned.of_key = c.key;
                         returned.holder = c.holder;
                         returned.spent = c.spent;
                         return std::vector<EventBody>{returned};
                     },
                     [](const CreateKey& c) {
                         KeyCreated wanted;
                         wanted.key = c.key;
                         wanted.environment = c.environment;
                         wanted.settings.name = c.settings.name;
                         wanted.scopes = c.scopes;
                         wanted.digest = c.digest;
                         wanted.hint = c.hint;
                         return std::vector<EventBody>{wanted};
                     },
                     [](const auto&) { return std::vector<EventBody>(); },
                 },
                 command);
}

// Takes the body into the command that those before it have begun; false if it is of another kind.
bool join(Command& command, bool is_first, EventBody body) {
    const auto begin = [&](auto begun) {
        if (is_first) command = std::move(begun);
        return is_first;
    };
    return visit(
        Overloaded{
            [&](KeysUsed& used) {
                if (is_first) command = RecordUses{used.flush, {}};
                auto* uses = get_if<RecordUses>(&command);
                if (!uses || uses->flush != used.flush) return false;
                std::move(used.rows.begin(), used.rows.end(), std::back_inserter(uses->rows));
                return true;
            },
            [&](HistoryRead& read) {
                if (is_first) command = RecordHistoryReads{};
                auto* reads = get_if<RecordHistoryReads>(&command);
                if (reads) reads->reads.push_back(std::move(read));
                return reads != nullptr;
            },
            [&](RequestAnswered& request) {
                if (is_first) command = RecordHistoryReads{};
                auto* reads = get_if<RecordHistoryReads>(&command);
                if (reads) reads->requests.push_back(std::move(request));
                return reads != nullptr;
            },
            [&](const KeyRehashed& rehashed) {
                if (is_first) command = RehashKeys{};
                auto* rehash = get_if<RehashKeys>(&command);
                if (rehash) rehash->keys.push_back(rehashed);
                return rehash != nullptr;
            },
            [&](LedgerStarted& start) { return begin(RecordStart{std::move(start)}); },
            [&](const LedgerStopped& stop) { return begin(RecordStop{stop}); },
            [&](SettingsStated& stated) { return begin(RecordSettings{std::move(stated)}); },
            [&](NodeAdded& added) { return begin(AddNode{std::move(added)}); },
            [&](LogKeyRotated& rotated) { return begin(RotateLogKey{std::move(rotated)}); },
            [&](const ErasureFinished& finished) { return begin(FinishErasure{finished}); },
            [&](const QuotaLeased& wanted) {
                return begin(LeaseQuota{wanted.of_key, wanted.holder, wanted.units});
            },
            [&](const QuotaReturned& returned) {
                return begin(ReturnQuota{returned.of_key, returned.holder, returned.spent});
            },
            // Whatever else it says: this is how a new root key is asked for, and no other one.
            [&](KeyCreated& wanted) {
                return begin(create_root_key({wanted.key, wanted.digest, std::move(wanted.hint)}));
            },
            [](const auto&) { return false; },
        },
        body);
}

}  // namespace

bool may_be_passed(const Command& command) {
    return holds_alternative<RecordUses>(command) ||
           holds_alternative<RecordHistoryReads>(command) ||
           holds_alternative<RehashKeys>(command) || holds_alternative<RecordStart>(command) ||
           holds_alternative<RecordStop>(command) || holds_alternative<RecordSettings>(command) ||
           holds_alternative<AddNode>(command) || holds_alternative<RotateLogKey>(command) ||
           holds_alternative<FinishErasure>(command) || holds_alternative<LeaseQuota>(command) ||
           holds_alternative<ReturnQuota>(command) || holds_alternative<CreateKey>(command);
}

std::size_t encoded_bytes_max(const UseRow& row) {
    constexpr std::size_t without_texts = 256;
    std::size_t bytes = without_texts + row.scope.size() + row.resource.size();
    if (!row.meters) return bytes;
    constexpr std::size_t without_name = 32;
    for (const MeterUse& use : row.meters->uses) bytes += without_name + use.meter.size();
    return bytes + without_name + row.meters->exceeded.size();
}

std::string encode_passed(const Submission& said, Random& salts) {
    assert(may_be_passed(said.command));
    std::vector<StoredEvent> events;
    for (EventBody& body : bodies_of(said.command)) {
        Event event{.envelope = {}, .body = std::move(body)};
        if (const KeyId* key = key_of(event.body))
            event.envelope.stream = {.kind = StreamKind::key, .key = *key};
        event.envelope.actor = said.actor;
        event.envelope.reason = said.reason;
        if (events.empty()) event.envelope.idempotency = said.idempotency;
        events.push_back(encode(event, salts));
        assert(events.back().leaf.size() <= leaf_bytes_max);
    }
    return encode_entry({}, events);
}

std::optional<Submission> decode_passed(std::string_view bytes) {
    const auto events = decode_entry_events(bytes);
    if (!events || events->empty()) return {};
    Submission said;
    for (bool is_first = true; const StoredEvent& stored : *events) {
        auto event = decode(stored.leaf, stored.personal);
        if (!event || !join(said.command, is_first, std::move(event->body))) return {};
        if (is_first) {
            said.actor = std::move(event->envelope.actor);
            said.idempotency = event->envelope.idempotency;
            said.reason = std::move(event->envelope.reason.value);
        }
        is_first = false;
    }
    return said;
}

}}  // namespace keyledger::replication
