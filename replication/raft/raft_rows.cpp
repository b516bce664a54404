#include "replication/raft/raft_rows.hpp"

#include "ledger/base/crc.hpp"
#include "ledger/base/fields.hpp"

namespace keyledger { inline namespace replication {

namespace {

constexpr std::size_t crc_bytes = 4;

// The body comes in two pieces, since an entry's second may be megabytes long.
Row checked_row(std::string_view key, std::string_view body, std::string_view rest = {}) {
    std::string value;
    value.reserve(crc_bytes + body.size() + rest.size());
    append_u32(value, crc32(rest, crc32(body, crc32(key))));
    value += body;
    value += rest;
    return {Family::raft, std::string(key), std::move(value)};
}

void entry_head_fields(auto& io, auto& entry) {
    io(entry.term);
    io.up_to(entry.kind, EntryKind::change);
}

void members_fields(auto& io, MembersAsOf& known) {
    auto voters = static_cast<std::uint32_t>(known.members.voters.size());
    auto learners = static_cast<std::uint32_t>(known.members.learners.size());
    io(known.index, voters, learners);
    const bool are_there = io.has_more(sizeof(NodeId) * (std::size_t{voters} + learners));
    io.require(are_there);
    if (!are_there) return;
    known.members.voters.resize(voters);
    known.members.learners.resize(learners);
    for (auto* nodes : {&known.members.voters, &known.members.learners})
        for (NodeId& node : *nodes) io.up_to(node, NodeId{UINT64_MAX});
}

}  // namespace

std::string entry_key(std::uint64_t index) {
    std::string key(entries_begin);
    append_u64(key, index);
    return key;
}

std::uint64_t index_of(std::string_view key) {
    const bool is_entry = key.size() == entries_begin.size() + 8 && key.starts_with(entries_begin);
    return is_entry ? load_u64(key.substr(entries_begin.size())) : 0;
}

std::optional<std::string_view> checked_body(std::string_view key, std::string_view value) {
    if (value.size() < crc_bytes) return std::nullopt;
    const std::string_view body = value.substr(crc_bytes);
    if (load_u32(value) != crc32(body, crc32(key))) return std::nullopt;
    return body;
}

Row entry_row(const RaftEntry& entry) {
    std::string head;
    FieldWriter out(head, fixed_integers);
    entry_head_fields(out, entry);
    return checked_row(entry_key(entry.index), head, entry.data);
}

std::optional<RaftEntry> decode_entry(std::string_view key, std::string_view value) {
    const auto body = checked_body(key, value);
    FieldReader in(body.value_or(""), fixed_integers);
    RaftEntry entry;
    entry.index = index_of(key);
    entry_head_fields(in, entry);
    in.rest(entry.data);
    if (in.failed()) return std::nullopt;
    return entry;
}

Row numbers_row(std::string_view key, std::initializer_list<std::uint64_t> numbers) {
    std::string body;
    for (const std::uint64_t number : numbers) append_u64(body, number);
    return checked_row(key, body);
}

Row hard_state_row(const HardState& state) {
    return numbers_row(hard_state_key,
                       {state.term, static_cast<std::uint64_t>(state.vote), state.commit});
}

Row members_row(const Members& members, std::uint64_t index) {
    std::string body;
    FieldWriter out(body, fixed_integers);
    MembersAsOf known{.members = members, .index = index};
    members_fields(out, known);
    return checked_row(members_key, body);
}

std::optional<MembersAsOf> decode_members(std::string_view value) {
    FieldReader in(checked_body(members_key, value).value_or(""), fixed_integers);
    MembersAsOf known;
    members_fields(in, known);
    if (!in.is_complete()) return std::nullopt;
    return known;
}

}}  // namespace keyledger::replication
