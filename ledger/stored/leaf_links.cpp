#include "ledger/stored/leaf_links.hpp"

#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/leaf_counts.hpp"
#include "ledger/stored/numbers.hpp"
#include "ledger/stored/personal.hpp"
#include "ledger/stored/removed_event.hpp"
#include "ledger/stored/wire.hpp"

#include <ledger/stored/event_layout.hpp>

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <optional>

namespace keyledger { inline namespace ledger {
namespace {

using wire::StructView;
using StoredBody = decltype(schema::Event::body)::Type;

// Unlike CanonicalReader, these functions skip fields. They accept any target inside the message.
bool is_inside_message(std::string_view message, std::size_t begin, std::size_t words) {
    const std::size_t size = message.size() / leaf_word_bytes;
    return begin <= size && words <= size - begin;
}

std::optional<StructView> struct_at(std::string_view message, wire::Pointer from) {
    if (from.kind() != wire::PointerKind::to_struct) return {};
    if (!is_inside_message(message, from.target(), from.shape().words())) return {};
    return StructView{message, from.target(), from.shape()};
}

std::optional<StructView> required_struct(const StructView& in, auto field) {
    return in[field].is_null() ? std::nullopt : struct_at(in.message, in[field]);
}

std::optional<StructView> root_struct(std::string_view leaf) {
    if (!has_leaf_frame(leaf)) return {};
    const std::string_view message = leaf.substr(leaf_frame_bytes);
    return struct_at(message, wire::root_of(message));
}

// Calls `visit` with each element. Returns false if the field is neither null nor a list of
// structs.
bool each_element(const StructView& in, auto field, const auto& visit) {
    const wire::Pointer from = in[field];
    if (from.is_null()) return true;
    if (!from.is_list_of(wire::Elements::structs) ||
        !is_inside_message(in.message, from.target(), 1))
        return false;
    const wire::Pointer tag{load_word(in.message, from.target() * leaf_word_bytes)};
    const std::size_t begin = from.target() + 1, words = tag.shape().words();
    if (words == 0 || !is_inside_message(in.message, begin, tag.tag_count() * words)) return false;
    for (std::size_t i = 0; i < tag.tag_count(); ++i)
        visit(StructView{in.message, begin + i * words, tag.shape()});
    return true;
}

// A null pointer gives a digest of zeros.
bool read_digest(const StructView& in, auto field, Digest& out) {
    const wire::Pointer from = in[field];
    out = {};
    if (from.is_null()) return true;
    if (!from.is_list_of(wire::Elements::bytes) || from.length() != out.size()) return false;
    if (!is_inside_message(in.message, from.target(), whole_words(out.size()))) return false;
    std::memcpy(out.data(), in.message.data() + from.target() * leaf_word_bytes, out.size());
    return true;
}

// Empty if the field is not a text.
std::string_view linked_text(const StructView& in, auto field) {
    const wire::Pointer text = in[field];
    if (!text.is_list_of(wire::Elements::bytes) || text.length() == 0 ||
        !is_inside_message(in.message, text.target(), whole_words(text.length())))
        return {};
    return in.message.substr(text.target() * leaf_word_bytes, text.length() - 1);  // ends in 0
}

void count_commitments(const StructView& in, LeafLinks& links, auto... fields) {
    links.commitments += ((in[fields].is_null() ? 0U : 1U) + ...);
}

bool count_settings(const StructView& body, auto field, LeafLinks& links) {
    using Settings = schema::Settings;
    const auto settings = required_struct(body, field);
    if (settings)
        count_commitments(*settings, links, Settings::name, Settings::owner, Settings::metadata);
    return settings.has_value();
}

bool read_body(schema::KeyCreated field, const StructView& body, LeafLinks& links) {
    return count_settings(body, field.settings, links);
}

bool read_body(schema::KeyChanged field, const StructView& body, LeafLinks& links) {
    return count_settings(body, field.before, links) && count_settings(body, field.after, links);
}

bool read_body(schema::KeysUsed field, const StructView& body, LeafLinks& links) {
    using Row = schema::UseRow;
    links.flush = {body[field.node], body[field.boot], body[field.number]};
    return each_element(body, field.rows, [&](const StructView& row) {
        count_commitments(row, links, Row::address);
        // A row without checks adds 1 to the total, or a proof could leave it out unnoticed.
        links.uses.push_back({.key = {row[Row::key]},
                              .count = std::max(row[Row::count], 1U),
                              .total = row[Row::total],
                              .prev_seq = row[Row::prev_seq],
                              .is_account_part = row[Row::count] == 0 && row[Row::overdrawn] != 0});
    });
}

bool read_body(schema::UsageSummarized field, const StructView& body, LeafLinks& links) {
    using Row = schema::StatedUse;
    links.summary = SummaryLink{.begins = body[field.first] == 0, .ends = body[field.next] == 0};
    return each_element(body, field.rows, [&](const StructView& row) {
        links.stated.push_back(
            {.key = {row[Row::key]}, .total = row[Row::total], .last_seq = row[Row::last_seq]});
    });
}

bool read_body(schema::ValuesErased field, const StructView& body, LeafLinks& links) {
    using Value = schema::ErasedValue;
    const bool has_values = each_element(body, field.values, [&](const StructView& row) {
        links.erased_values.push_back({.seq = row[Value::seq],
                                       .time = at(row[Value::time]),
                                       .ordinal = row[Value::ordinal],
                                       .row = row[Value::row]});
    });
    using Row = schema::ErasedKey;
    return has_values && each_element(body, field.keys, [&](const StructView& row) {
               links.erased.push_back({.key = {row[Row::key]},
                                       .from = row[Row::from],
                                       .until = row[Row::until],
                                       .lost = static_cast<std::uint32_t>(row[Row::lost])});
           });
}

bool read_body(schema::DetailsRemoved field, const StructView& body, LeafLinks& links) {
    links.removal = RemovalLink{.until = body[field.until], .before = at(body[field.before])};
    return number(body[field.details], Details::reads, links.removal->details);
}

bool read_body(schema::StreamHeadsSealed field, const StructView& body, LeafLinks& links) {
    links.seal = SealLink{.keys = body[field.keys], .at_seq = body[field.at_seq]};
    return read_digest(body, field.root, links.seal->root);
}

bool read_body(schema::PlanSet field, const StructView& body, LeafLinks& links) {
    const auto event = struct_at(body.message, wire::root_of(body.message));
    if (!event) return false;
    const std::string_view workspace = linked_text(*event, schema::Event::workspace);
    links.plan = PlanLink{plan_id(workspace, linked_text(body, field.slug)), body[field.revision]};
    return true;
}

bool read_body(schema::WebhookSet field, const StructView& body, LeafLinks& links) {
    count_commitments(body, links, field.url);
    return true;
}

template <class Case>
bool read_body_if(const StructView& event, LeafLinks& links) {
    if constexpr (requires { read_body(Case{}, event, links); }) {
        if (event[StoredBody::tag] == StoredBody::tag_of<Case>) {
            const auto body = required_struct(event, schema::Event::body);
            return body && read_body(Case{}, *body, links);
        }
    }
    return true;
}

// Event types without a read_body() above, including unknown ones, have no links in their body.
template <std::size_t TagBit, class... Cases>
bool read_any_body(wire::Union<TagBit, Cases...>, const StructView& event, LeafLinks& links) {
    return (read_body_if<Cases>(event, links) && ...);
}

bool read_place(std::string_view stored, LeafLinks& links) {
    const auto event = read_removed(stored);
    if (!event) return false;
    links.seq = event->envelope.seq;
    links.time = event->envelope.time;
    links.stream = event->envelope.stream;
    links.stream_revision = event->envelope.stream_revision;
    links.previous = {};
    return true;
}

template <class Case>
std::optional<StructView> leaf_body(std::string_view leaf) {
    const auto event = root_struct(leaf);
    if (!event || (*event)[StoredBody::tag] != StoredBody::tag_of<Case>) return {};
    return required_struct(*event, schema::Event::body);
}

}  // namespace

// Verification calls this for every event, so its helpers are inlined.
[[gnu::flatten]] bool read_links(std::string_view leaf, LeafLinks& links) {
    links.uses.clear();
    links.stated.clear();
    links.erased.clear();
    links.erased_values.clear();
    links.summary.reset();
    links.removal.reset();
    links.seal.reset();
    links.plan.reset();
    links.flush = {};
    links.concerns_reports = false;
    links.commitments = 0;
    links.is_removed = is_removed(leaf);
    if (links.is_removed) return read_place(leaf, links);
    const auto root = root_struct(leaf);
    if (!root) return false;
    const StructView& event = *root;
    constexpr schema::Event field;
    links.seq = event[field.seq];
    links.time = at(event[field.time]);
    links.stream_revision = event[field.stream_revision];
    links.stream.key = {event[field.stream_key]};
    links.concerns_reports = event[StoredBody::tag] == StoredBody::tag_of<schema::EdgeStarted> ||
                             event[StoredBody::tag] == StoredBody::tag_of<schema::UsageReported> ||
                             event[StoredBody::tag] == StoredBody::tag_of<schema::UsageGap>;
    count_commitments(event, links, field.actor_address, field.reason);
    return number(event[field.stream_kind], StreamKind::audit, links.stream.kind) &&
           read_digest(event, field.previous, links.previous) &&
           read_any_body(StoredBody{}, event, links);
}

std::optional<StreamKind> stream_kind_of(std::string_view leaf) {
    const auto event = root_struct(leaf);
    StreamKind kind{};
    if (!event || !number((*event)[schema::Event::stream_kind], StreamKind::audit, kind)) return {};
    return kind;
}

std::string_view leaf_workspace(std::string_view leaf) {
    const auto event = root_struct(leaf);
    return event ? linked_text(*event, schema::Event::workspace) : std::string_view();
}

std::optional<KeyId> created_key(std::string_view leaf) {
    const auto event = root_struct(leaf);
    if (!event || (*event)[StoredBody::tag] != StoredBody::tag_of<schema::KeyCreated>) return {};
    return KeyId{(*event)[schema::Event::stream_key]};
}

[[gnu::flatten]] void read_row_counts(std::string_view leaf, std::vector<RowCounts>& rows) {
    using Row = schema::UseRow;
    rows.clear();
    const auto body = leaf_body<schema::KeysUsed>(leaf);
    if (!body) return;
    each_element(*body, schema::KeysUsed::rows, [&](const StructView& row) {
        rows.push_back({.key = {row[Row::key]},
                        .last = at(row[Row::last]),
                        .outcome = row[Row::outcome],
                        .count = row[Row::count],
                        .refunded = row[Row::refunded],
                        .cost = row[Row::cost],
                        .excess = row[Row::excess],
                        .is_billed = row[Row::billed] != 0});
        RowCounts& counts = rows.back();
        if (!counts.is_billed) return;
        counts.first = at(row[Row::first]);
        counts.used_at = at(row[Row::used_at]);
        counts.billed_checks = row[Row::billed_checks];
        counts.billed_units = row[Row::billed_units];
        counts.billed_refunds =
            std::uint64_t{row[Row::billed_refund]} + row[Row::billed_late_refund];
        counts.from_credits = row[Row::from_credits];
        counts.overage = row[Row::overage];
        counts.has_split = row[Row::has_split] != 0;
        counts.environment = linked_text(row, Row::environment);
        counts.refunded_to = linked_text(row, Row::refunded_to);
        counts.has_meters = !row[Row::meters].is_null();
    });
}

bool leaf_begins_customer(std::string_view leaf) {
    const auto is_customer = [](const StructView& body, auto field) {
        const auto settings = required_struct(body, field);
        return settings && !(*settings)[schema::Settings::customer_since].is_null();
    };
    if (const auto created = leaf_body<schema::KeyCreated>(leaf))
        return is_customer(*created, schema::KeyCreated::settings);
    const auto changed = leaf_body<schema::KeyChanged>(leaf);
    return changed && is_customer(*changed, schema::KeyChanged::after) &&
           !is_customer(*changed, schema::KeyChanged::before);
}

bool leaf_states_sums(std::string_view leaf) {
    return leaf_body<schema::StatementsPosted>(leaf) || leaf_body<schema::UsageSummarized>(leaf);
}

// A commitment is a list of bytes, and so stands at a whole word.
std::optional<std::size_t> committed_values(std::string_view leaf, std::string_view personal) {
    std::size_t values = 0;
    const bool all = each_commitment(personal, [&](const Digest& commitment) {
        ++values;
        for (std::size_t at = leaf_frame_bytes; at + commitment.size() <= leaf.size();
             at += leaf_word_bytes) {
            if (std::memcmp(leaf.data() + at, commitment.data(), commitment.size()) == 0)
                return true;
        }
        return false;
    });
    return all ? std::optional(values) : std::nullopt;
}

}}  // namespace keyledger::ledger
