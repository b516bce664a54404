#include "projections/integrity/running_check.hpp"

#include "ledger/base/varint.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/stored/event_codec.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

// How the tip of a key in the last seal differs from its newest one.
enum class Sealed : std::uint8_t { same, none, other };

constexpr std::size_t id_bytes = sizeof(Uuid);
constexpr std::size_t key_bytes_min = id_bytes + sizeof(Digest) + 4;
constexpr std::size_t step_bytes_min = 3;
// So that the bytes need not move while they grow.
constexpr std::size_t key_bytes_usual = 64, step_bytes_usual = 10;

void append_tip(std::string& out, const StreamTip& tip) {
    append_varint(out, tip.revision);
    append_varint(out, tip.last_seq);
    append_varint(out, tip.total);
}

// After the first thing that is not there, `failed` is true.
class CheckReader {
public:
    explicit CheckReader(std::string_view bytes) : rest_(bytes) {}

    std::uint64_t number() {
        std::uint64_t number = 0;
        for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
            const auto byte = static_cast<std::uint8_t>(rest_.front());
            rest_.remove_prefix(1);
            number |= std::uint64_t{byte & 0x7fU} << shift;
            if (byte < 0x80) return number;
        }
        failed_ = true;
        return 0;
    }
    // Of things that take at least so many bytes each: never more than can be there.
    std::uint64_t count(std::size_t bytes_min) {
        const std::uint64_t count = number();
        if (count <= rest_.size() / bytes_min) return count;
        failed_ = true;
        return 0;
    }
    std::string_view bytes(std::uint64_t size) {
        if (size > rest_.size()) {
            failed_ = true;
            return {};
        }
        const std::string_view taken = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return taken;
    }
    template <class Array>
    Array array() {
        Array array{};
        const std::string_view taken = bytes(array.size());
        std::ranges::copy(taken, reinterpret_cast<char*>(array.data()));
        return array;
    }
    StreamTip tip(const KeyId& key) {
        StreamTip tip{.key = key};
        tip.revision = number();
        tip.last_seq = number();
        tip.total = number();
        return tip;
    }
    void fail() { failed_ = true; }
    bool failed() const { return failed_; }
    bool is_at_end() const { return rest_.empty() && !failed_; }

private:
    std::string_view rest_;
    bool failed_ = false;
};

using KeyRow = Chains::Keys::value_type;

StreamTip tip_of(const KeyRow& row) {
    return {.key = row.first,
            .revision = row.second.revision,
            .last_seq = row.second.last_seq,
            .total = row.second.total};
}

// In the order of their ids.
std::vector<const KeyRow*> sorted(const Chains::Keys& keys) {
    std::vector<const KeyRow*> rows;
    rows.reserve(keys.size());
    for (const KeyRow& row : keys) rows.push_back(&row);
    std::ranges::sort(rows, {}, [](const KeyRow* row) { return row->first; });
    return rows;
}

void append_keys(std::string& out, const std::vector<const KeyRow*>& rows,
                 const StreamHeads& sealed) {
    append_varint(out, rows.size());
    std::uint64_t position = 0;
    for (const KeyRow* row : rows) {
        out.append(reinterpret_cast<const char*>(row->first.uuid.data()), id_bytes);
        out.append(view_of(row->second.leaf));
        const StreamTip newest = tip_of(*row);
        append_tip(out, newest);
        const bool is_sealed = position < sealed.keys() && sealed.tip(position).key == newest.key;
        const StreamTip before = is_sealed ? sealed.tip(position++) : StreamTip{};
        const Sealed is = !is_sealed         ? Sealed::none
                          : before == newest ? Sealed::same
                                             : Sealed::other;
        out += static_cast<char>(is);
        if (is == Sealed::other) append_tip(out, before);
    }
}

// Their ids, in order.
std::vector<KeyId> read_keys(CheckReader& in, Chains::Keys& keys, StreamHeads& sealed) {
    const std::uint64_t count = in.count(key_bytes_min);
    std::vector<KeyId> ids;
    std::vector<StreamTip> tips;
    ids.reserve(count);
    tips.reserve(count);
    keys.reserve(count);
    for (std::uint64_t i = 0; i < count && !in.failed(); ++i) {
        const KeyId id{in.array<Uuid>()};
        if (!ids.empty() && id <= ids.back()) in.fail();
        const auto leaf = in.array<Digest>();
        const StreamTip newest = in.tip(id);
        keys.emplace(id, KeyHead{.revision = newest.revision,
                                 .last_seq = newest.last_seq,
                                 .total = newest.total,
                                 .leaf = leaf});
        ids.push_back(id);
        const std::string_view is = in.bytes(1);
        if (is == std::string_view("\0", 1))
            tips.push_back(newest);
        else if (is == "\2")
            tips.push_back(in.tip(id));
        else if (is != "\1")
            in.fail();
    }
    if (!in.failed()) sealed.change(tips);
    return ids;
}

void append_steps(std::string& out, const std::deque<SealCheck::Step>& steps,
                  const std::vector<const KeyRow*>& rows) {
    append_varint(out, steps.size());
    std::uint64_t seq = 0;
    for (const SealCheck::Step& step : steps) {
        const auto place = std::ranges::lower_bound(rows, step.key, {},
                                                    [](const KeyRow* row) { return row->first; });
        append_varint(out, step.seq - seq);
        append_varint(out, static_cast<std::uint64_t>(place - rows.begin()) * 2 + step.is_use);
        append_varint(out, step.number);
        seq = step.seq;
    }
}

std::deque<SealCheck::Step> read_steps(CheckReader& in, const std::vector<KeyId>& ids) {
    std::deque<SealCheck::Step> steps;
    std::uint64_t seq = 0;
    for (std::uint64_t left = in.count(step_bytes_min); left > 0 && !in.failed(); --left) {
        seq += in.number();
        const std::uint64_t key = in.number();
        const std::uint64_t number = in.number();
        if (key / 2 >= ids.size()) in.fail();
        if (!in.failed()) steps.push_back({seq, ids[key / 2], number, key % 2 == 1});
    }
    return steps;
}

}  // namespace

std::optional<Flaw> RunningCheck::add(std::string_view entry) {
    const std::uint64_t seq = state_.tree.size();
    const Digest hash = leaf_hash(entry);
    std::optional<Flaw> wrong;
    if (const char* what = check(entry, hash)) wrong = Flaw{seq, what};
    state_.tree.append(hash);
    return wrong;
}

const char* RunningCheck::check(std::string_view entry, const Digest& hash) {
    if (is_of_newer_format(entry)) return has_newer_format;
    if (!read_links(entry, links_) || links_.is_removed) return "is damaged";
    if (const char* wrong = state_.chains.add(links_, hash)) return wrong;
    if (state_.seals.is_outdated(links_))
        outdated_.push_back({state_.tree.head(), *links_.seal});
    else if (const char* wrong = state_.seals.add(links_))
        return wrong;
    return state_.feeds.add(entry, links_, hash);
}

void RunningCheck::append_to(std::string& out) {
    const std::string feeds = state_.feeds.to_bytes();
    append_varint(out, 0);
    append_varint(out, feeds.size());
    out += feeds;
    const std::string range = state_.tree.to_bytes();
    append_varint(out, range.size());
    out += range;
    const Chains::State& chains = state_.chains.state();
    const SealCheck::State& seals = state_.seals.state();
    append_varint(out, static_cast<std::uint64_t>(chains.time.time_since_epoch().count()));
    for (const Chains::Head& stream : chains.streams) {
        append_varint(out, stream.revision);
        out += view_of(stream.leaf);
    }
    const std::vector<const KeyRow*> rows = sorted(chains.keys);
    out.reserve(out.size() + rows.size() * key_bytes_usual + seals.steps.size() * step_bytes_usual);
    append_keys(out, rows, seals.heads);
    append_varint(out, seals.taken_in);
    append_steps(out, seals.steps, rows);
}

std::optional<RunningCheck> RunningCheck::read(std::string_view bytes) {
    CheckReader in(bytes);
    std::optional<FeedCheck> feeds = FeedCheck::without_system_keys();
    if (bytes.starts_with('\0')) {
        in.number();
        feeds = FeedCheck::from_bytes(in.bytes(in.number()));
    }
    auto tree = CompactRange::from_bytes(in.bytes(in.number()));
    if (!tree || !feeds) return {};
    Chains::State chains{.next_seq = tree->size(), .time = {}, .streams = {}, .keys = {}};
    chains.time = Timestamp(Duration(static_cast<std::int64_t>(in.number())));
    for (Chains::Head& stream : chains.streams) {
        stream.revision = in.number();
        stream.leaf = in.array<Digest>();
    }
    SealCheck::State seals;
    const std::vector<KeyId> ids = read_keys(in, chains.keys, seals.heads);
    seals.taken_in = in.number();
    seals.steps = read_steps(in, ids);
    if (!in.is_at_end()) return {};
    return RunningCheck({.tree = std::move(*tree),
                         .chains = Chains(std::move(chains)),
                         .seals = SealCheck(std::move(seals)),
                         .feeds = std::move(*feeds)});
}

}}  // namespace keyledger::projections
