#include "ledger/stored/frequent_events.hpp"

#include "ledger/stored/canonical_cursor.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/numbers.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <variant>

namespace keyledger { inline namespace ledger {
namespace {

// Field indexes are those that Cap'n Proto assigns to event.capnp. A struct that is larger than its
// shape here goes to the generic reader, so fields added to the schema are never skipped.
class FrequentEventReader {
public:
    explicit FrequentEventReader(std::string_view message) : in_(message) {}

    bool read(Event& out) {
        Struct event;
        if (!in_.read_struct(in_.root(), event_shape, event)) return false;
        const std::uint64_t kind = in_.number(event, 5) >> 48;
        if (kind != key_created && kind != key_revoked && kind != keys_used) return false;
        return read_envelope(event, out.envelope) && read_body(kind, in_.pointer(event, 6), out) &&
               in_.at_end();
    }

private:
    using Struct = CanonicalCursor::Struct;
    using Shape = CanonicalCursor::Shape;
    using Pointer = CanonicalCursor::Pointer;

    static constexpr std::uint64_t key_created = 2, key_revoked = 8, keys_used = 9;
    static constexpr Shape event_shape{10, 7}, idempotency_shape{0, 2};
    static constexpr Shape created_shape{1, 5};   // up to `scopes`
    static constexpr Shape settings_shape{0, 5};  // up to `rateLimit`
    static constexpr Shape moment_shape{1, 0}, rate_shape{2, 0};
    static constexpr Shape used_shape{3, 1}, row_shape{12, 3};

    template <class Fact>
    static Fact& reused(EventBody& body) {
        auto* fact = std::get_if<Fact>(&body);
        return fact ? *fact : body.emplace<Fact>();
    }

    static std::uint32_t low(std::uint64_t word) { return static_cast<std::uint32_t>(word); }
    static std::uint32_t high(std::uint64_t word) { return low(word >> 32); }

    std::int64_t signed_number(const Struct& from, std::size_t index) const {
        return static_cast<std::int64_t>(in_.number(from, index));
    }

    Uuid uuid(const Struct& from, std::size_t index) const {
        return joined({in_.number(from, index), in_.number(from, index + 1)});
    }

    bool read_erasable(Pointer from, Erasable& out) {
        out.value.clear();
        out.erased = false;
        return in_.read_digest(from, out.commitment);
    }

    bool read_idempotency(Pointer from, std::optional<Idempotency>& out) {
        out.reset();
        if (from.is_null()) return true;
        Struct fields;
        Idempotency& value = out.emplace();
        return in_.read_struct(from, idempotency_shape, fields) &&
               in_.read_digest(in_.pointer(fields, 0), value.slot) &&
               in_.read_digest(in_.pointer(fields, 1), value.request);
    }

    bool read_envelope(const Struct& event, Envelope& out) {
        const std::uint64_t kinds = in_.number(event, 5);
        out.seq = in_.number(event, 0);
        out.id = uuid(event, 1);
        out.time = at(signed_number(event, 3));
        out.stream_revision = in_.number(event, 4);
        out.command_events = low(kinds);
        out.stream.key.uuid = uuid(event, 6);
        out.actor.id.uuid = uuid(event, 8);
        return number(kinds >> 32 & 0xff, StreamKind::audit, out.stream.kind) &&
               number(kinds >> 40 & 0xff, ActorKind::admin_key, out.actor.kind) &&
               in_.read_text(in_.pointer(event, 0), out.workspace) &&
               in_.read_digest(in_.pointer(event, 1), out.previous) &&
               in_.read_text(in_.pointer(event, 2), out.request_id) &&
               read_erasable(in_.pointer(event, 3), out.actor.address) &&
               read_erasable(in_.pointer(event, 4), out.reason) &&
               read_idempotency(in_.pointer(event, 5), out.idempotency);
    }

    bool read_body(std::uint64_t kind, Pointer from, Event& out) {
        const Stream& stream = out.envelope.stream;
        if (kind == keys_used) {
            return stream.kind != StreamKind::key && stream.key == KeyId{} &&
                   read_used(from, reused<KeysUsed>(out.body));
        }
        if (stream.kind != StreamKind::key) return false;
        if (kind == key_revoked) {
            Struct empty;
            reused<KeyRevoked>(out.body).key = stream.key;
            return in_.read_struct(from, {}, empty);
        }
        auto& created = reused<KeyCreated>(out.body);
        created.key = stream.key;
        return read_created(from, created);
    }

    bool read_created(Pointer from, KeyCreated& out) {
        Struct fields;
        return in_.read_struct(from, created_shape, fields) &&
               number(in_.number(fields, 0), Origin::account, out.origin) &&
               read_settings(in_.pointer(fields, 0), out.settings) &&
               in_.read_text(in_.pointer(fields, 1), out.environment) &&
               in_.read_digest(in_.pointer(fields, 2), out.digest) &&
               in_.read_text(in_.pointer(fields, 3), out.hint) &&
               in_.read_texts(in_.pointer(fields, 4), out.scopes);
    }

    bool read_settings(Pointer from, StatedSettings& out) {
        // A structured binding, so that a new setting doesn't compile until it is reset here.
        auto& [name, owner, metadata, expires_at, rate_limit, quota, allowed_ranges, resource,
               not_before, account, allowed_origins] = out;
        quota.reset();
        allowed_ranges.clear();
        resource.reset();
        not_before.reset();
        account.reset();
        allowed_origins.clear();
        Struct fields;
        return in_.read_struct(from, settings_shape, fields) &&
               read_erasable(in_.pointer(fields, 0), name) &&
               read_erasable(in_.pointer(fields, 1), owner) &&
               read_erasable(in_.pointer(fields, 2), metadata) &&
               read_moment(in_.pointer(fields, 3), expires_at) &&
               read_rate(in_.pointer(fields, 4), rate_limit);
    }

    bool read_moment(Pointer from, std::optional<Timestamp>& out) {
        out.reset();
        if (from.is_null()) return true;
        Struct fields;
        if (!in_.read_struct(from, moment_shape, fields)) return false;
        out = at(signed_number(fields, 0));
        return true;
    }

    bool read_rate(Pointer from, std::optional<RateLimit>& out) {
        out.reset();
        if (from.is_null()) return true;
        Struct fields;
        if (!in_.read_struct(from, rate_shape, fields)) return false;
        RateLimit& rate = out.emplace();
        rate.window = Duration(signed_number(fields, 1));
        return number(in_.number(fields, 0), UINT32_MAX, rate.limit);
    }

    bool read_used(Pointer from, KeysUsed& out) {
        Struct fields;
        if (!in_.read_struct(from, used_shape, fields)) return false;
        out.flush = {.node = in_.number(fields, 0),
                     .boot = in_.number(fields, 1),
                     .number = in_.number(fields, 2)};
        const auto read = [this](const Struct& row, UseRow& use) { return read_row(row, use); };
        if (!in_.read_structs(in_.pointer(fields, 0), row_shape, out.rows, read)) return false;
        // Otherwise every reused event would grow to the largest flush in the log.
        if (out.rows.capacity() > 4 * out.rows.size()) out.rows.shrink_to_fit();
        return true;
    }

    bool read_row(const Struct& row, UseRow& out) {
        out.key.uuid = uuid(row, 0);
        out.secret_version = low(in_.number(row, 2));
        out.count = high(in_.number(row, 2));
        out.first = at(signed_number(row, 3));
        out.last = at(signed_number(row, 4));
        out.total = in_.number(row, 5);
        out.prev_seq = in_.number(row, 6);
        out.spent = high(in_.number(row, 7));
        out.cost = in_.number(row, 8);
        out.window = signed_number(row, 9);
        out.balance = {.remaining = signed_number(row, 10), .credits = signed_number(row, 11)};
        return number(low(in_.number(row, 7)), last_outcome, out.outcome) &&
               in_.read_text(in_.pointer(row, 0), out.scope) &&
               in_.read_text(in_.pointer(row, 1), out.resource) &&
               read_erasable(in_.pointer(row, 2), out.address);
    }

    CanonicalCursor in_;
};

}  // namespace

bool read_frequent_event(std::string_view message, Event& event) {
    if (message.empty() || message.size() > leaf_bytes_max || message.size() % leaf_word_bytes != 0)
        return false;
    return FrequentEventReader(message).read(event);
}

}}  // namespace keyledger::ledger
