#include "replication/edges/allowance_messages.hpp"

#include "ledger/stored/packed_bytes.hpp"

#include <algorithm>
#include <array>
#include <concepts>
#include <limits>

namespace keyledger { inline namespace replication {
namespace allowance_wire { namespace {

constexpr std::uint64_t wire_version = 1;
// An answer has the balances of each key and its account.
constexpr std::size_t list_items_max = 2 * allowance_items_max;

// Each struct lists its fields once, for both the writer and the reader.
void fields(auto& io, KeyId& id) {
    io(id.uuid);
}
void fields(auto& io, Address& address) {
    io(address.bytes);
}
void fields(auto& io, Resource& resource) {
    io(resource.kind, resource.id);
}
void fields(auto& io, Idempotency& idempotency) {
    io(idempotency.request);
}
void fields(auto& io, UseKey& use) {
    io(use.digest, use.workspace, use.environment, use.scopes, use.resource, use.address,
       use.record_address, use.cost, use.origin, use.idempotency, use.repeat_name);
}
void fields(auto& io, RateDraw& draw) {
    io(draw.key, draw.length, draw.window, draw.counted, draw.needed, draw.expected, draw.returned,
       draw.pool);
}
void fields(auto& io, RateGrant& grant) {
    io(grant.places, grant.left, grant.pool);
}
void fields(auto& io, LeaseChange& change) {
    io(change.key, change.is_return, change.number, change.units);
}
void fields(auto& io, QuotaLease& lease) {
    io(lease.holder.number, lease.units, lease.window, lease.key_revision, lease.lasts);
}
void fields(auto& io, KeyBalance& balance) {
    KeyUse& use = balance.use;
    io(balance.key, balance.revision, use.total, use.last_used_at, use.quota_spent,
       use.quota_window, use.credits, balance.rate_bits, balance.holders.own,
       balance.holders.others);
}
void fields(auto& io, EdgeVerdict& verdict) {
    io.choice(verdict.kind, VerdictKind::replayed);
    io.choice(verdict.use.outcome, static_cast<Outcome>(outcomes_count - 1));
    io.choice(verdict.use.exceeded, Limit::account_quota);
    io(verdict.use.quota_remaining, verdict.use.account_remaining);
}
void fields(auto& io, AllowanceRequest& request) {
    io(request.draws, request.changes, request.balances);
}
void fields(auto& io, EdgeCheckRequest& request) {
    io(request.uses);
}
void fields(auto& io, LimitsAnswer& answer) {
    io(answer.seq, answer.grants, answer.verdicts, answer.balances);
}

class Writer {
public:
    explicit Writer(std::string& out) : out_(out) { number(wire_version); }

    void operator()(auto&... values) { (write(values), ...); }
    template <class Choice>
    void choice(Choice value, Choice /*last*/) {
        number(static_cast<std::uint64_t>(value));
    }

private:
    void number(std::uint64_t value) { PackedWriter(out_).number(value); }
    void signed_number(std::int64_t value) { number(zigzag(static_cast<std::uint64_t>(value))); }

    void write(auto& value) { fields(*this, value); }
    void write(std::unsigned_integral auto& value) { number(value); }
    void write(std::int64_t& value) { signed_number(value); }
    void write(Duration& value) { signed_number(value.count()); }
    void write(Timestamp& value) { signed_number(value.time_since_epoch().count()); }
    void write(std::string& text) {
        number(text.size());
        out_ += text;
    }
    template <std::size_t size>
    void write(std::array<std::uint8_t, size>& bytes) {
        out_.append(reinterpret_cast<const char*>(bytes.data()), size);
    }
    template <class Value>
    void write(std::optional<Value>& value) {
        number(value.has_value());
        if (value) write(*value);
    }
    template <class Item>
    void write(std::vector<Item>& items) {
        number(items.size());
        for (Item& item : items) write(item);
    }

    std::string& out_;
};

class Reader {
public:
    explicit Reader(std::string_view bytes) : in_(bytes), is_valid_(in_.number() == wire_version) {}

    void operator()(auto&... values) { (read(values), ...); }
    template <class Choice>
    void choice(Choice& value, Choice last) {
        value = static_cast<Choice>(up_to(static_cast<std::uint64_t>(last)));
    }
    bool is_complete() const { return is_valid_ && !in_.failed() && in_.at_end(); }

private:
    std::uint64_t up_to(std::uint64_t most) {
        const std::uint64_t value = in_.number();
        is_valid_ = is_valid_ && value <= most;
        return is_valid_ ? value : 0;
    }
    // The range leaves room for sums.
    std::int64_t signed_number() { return static_cast<std::int64_t>(unzigzag(up_to(1ULL << 60))); }

    void read(auto& value) { fields(*this, value); }
    template <std::unsigned_integral Number>
    void read(Number& value) {
        value = static_cast<Number>(up_to(std::numeric_limits<Number>::max()));
    }
    void read(std::int64_t& value) { value = signed_number(); }
    void read(Duration& value) { value = Duration(signed_number()); }
    void read(Timestamp& value) { value = Timestamp(Duration(signed_number())); }
    void read(std::string& text) { text = in_.bytes(in_.number()); }
    template <std::size_t size>
    void read(std::array<std::uint8_t, size>& bytes) {
        std::ranges::copy(in_.bytes(size), reinterpret_cast<char*>(bytes.data()));
    }
    template <class Value>
    void read(std::optional<Value>& value) {
        if (up_to(1) == 1) read(value.emplace());
    }
    template <class Item>
    void read(std::vector<Item>& items) {
        const std::uint64_t count = up_to(list_items_max);
        while (items.size() < count && !in_.failed()) read(items.emplace_back());
    }

    PackedReader in_;
    bool is_valid_;
};

}}  // namespace allowance_wire

template <class Message>
std::string encode_limits(Message message) {
    std::string bytes;
    allowance_wire::Writer writer(bytes);
    writer(message);
    return bytes;
}

template <class Message>
std::optional<Message> decode_limits(std::string_view bytes) {
    Message message;
    allowance_wire::Reader reader(bytes);
    reader(message);
    if (!reader.is_complete()) return {};
    return message;
}

template std::string encode_limits(AllowanceRequest);
template std::string encode_limits(EdgeCheckRequest);
template std::string encode_limits(LimitsAnswer);
template std::optional<AllowanceRequest> decode_limits(std::string_view);
template std::optional<EdgeCheckRequest> decode_limits(std::string_view);
template std::optional<LimitsAnswer> decode_limits(std::string_view);

}}  // namespace keyledger::replication
