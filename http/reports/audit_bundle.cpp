#include "http/reports/audit_bundle.hpp"

#include "http/json/json_document.hpp"
#include "http/text/json_build.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/proof/entry_base64.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/personal.hpp"

#include <cstdint>
#include <limits>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// Reads members; each is false where there is none of that kind.
bool read(const JsonValue& from, std::string_view name, std::uint64_t& number) {
    const auto found = number_at(from, name);
    if (found) number = *found;
    return found.has_value();
}

bool read(const JsonValue& from, std::string_view name, KeyId& key) {
    const JsonValue* value = from.find(name);
    const auto id =
        value && value->kind == JsonKind::string ? parse_key_id(value->text) : std::nullopt;
    if (id) key = *id;
    return id.has_value();
}

bool read(const JsonValue& from, Proof& hashes) {
    const JsonValue* value = from.find("hashes");
    if (!value || value->kind != JsonKind::array) return false;
    for (const JsonValue& item : value->items) {
        const auto bytes = from_base64(item.text);
        const auto hash = bytes ? digest_from_bytes(*bytes) : std::nullopt;
        if (!hash) return false;
        hashes.push_back(*hash);
    }
    return true;
}

bool read_disclosed(const JsonValue& from, std::string& personal) {
    if (from.kind != JsonKind::array) return false;
    for (const JsonValue& item : from.items) {
        const JsonValue* name = item.find("name");
        const JsonValue* salt = item.find("salt");
        const JsonValue* value = item.find("value");
        for (const JsonValue* text : {name, salt, value})
            if (!text || text->kind != JsonKind::string) return false;
        std::uint64_t row = 0;
        if (item.find("row") && !read(item, "row", row)) return false;
        const auto salt_bytes = from_base64(salt->text);
        if (!salt_bytes || row > std::numeric_limits<std::uint32_t>::max()) return false;
        const PersonalValue read{.name = name->text,
                                 .row = static_cast<std::uint32_t>(row),
                                 .salt = *salt_bytes,
                                 .value = value->text};
        if (!append_value(personal, read)) return false;
    }
    return true;
}

bool read(const JsonValue& from, ProvedEntry& entry) {
    const JsonValue* bytes = from.find("entry");
    auto leaf = bytes ? entry_from_base64(bytes->text) : std::nullopt;
    if (!leaf || !read(from, "seq", entry.seq) || !read(from, entry.hashes)) return false;
    entry.leaf = std::move(*leaf);
    // Version 0.1 did not disclose anything.
    const JsonValue* disclosed = from.find("disclosed");
    if (!disclosed || read_disclosed(*disclosed, entry.personal)) return true;
    // A newer event's values may have names that are unknown here. The verifier refuses the event.
    return is_of_newer_format(entry.leaf);
}

bool read(const JsonValue& from, ProvedTip& proved) {
    StreamTip& tip = proved.tip;
    return read(from, "keyId", tip.key) && read(from, "revision", tip.revision) &&
           read(from, "lastSeq", tip.last_seq) && read(from, "total", tip.total) &&
           read(from, "position", proved.position) && read(from, proved.hashes);
}

bool read(const JsonValue& from, ProvedSeal& seal) {
    const JsonValue* heads = from.find("heads");
    if (!heads || heads->kind != JsonKind::array || !read(from, seal.event)) return false;
    for (const JsonValue& head : heads->items) {
        if (!read(head, seal.tips.emplace_back())) return false;
    }
    const JsonValue* dated_by = from.find("datedBy");
    return !dated_by || read(*dated_by, seal.dated_by.emplace());
}

bool read(const JsonValue& from, std::vector<ProvedEntry>& entries) {
    if (from.kind != JsonKind::array) return false;
    for (const JsonValue& item : from.items)
        if (!read(item, entries.emplace_back())) return false;
    return true;
}

bool read(const JsonValue& from, std::string_view name, std::optional<Timestamp>& time) {
    const JsonValue* value = from.find(name);
    time = time_at(from, name);
    return time || (value && value->kind == JsonKind::null);
}

bool read(const JsonValue& from, ProvedRange& range) {
    const JsonValue* horizon = from.find("horizon");
    return horizon && read(*horizon, range.horizon) && read(from, "since", range.times.since) &&
           read(from, "until", range.times.until);
}

bool read(const JsonValue& from, PageLink& link) {
    const auto previous = digest_from_bytes(from_base64(text_at(from, "previous")).value_or(""));
    const JsonValue* next = from.find("nextCursor");
    if (!previous || !next) return false;
    link.previous = *previous;
    if (next->kind == JsonKind::string) link.next_cursor = next->text;
    return (link.next_cursor || next->kind == JsonKind::null) && read(from, "size", link.size) &&
           read(from, "page", link.number) && link.number > 0;
}

bool read(const JsonValue& from, std::vector<ProvedPlan>& plans) {
    for (const JsonValue& item : from.items) {
        ProvedPlan& plan = plans.emplace_back();
        const JsonValue *head = item.find("head"), *events = item.find("items");
        if (!head || !events || !read(*head, plan.head) || !read(*events, plan.entries))
            return false;
    }
    return from.kind == JsonKind::array;
}

bool read_anchor(const JsonValue& from, KeyProof& proof) {
    const JsonValue* checkpoint = from.find("checkpoint");
    const JsonValue* seal = from.find("seal");
    const JsonValue* with_uses = from.find("withUses");
    // Without its seal it would prove no more than what it shows.
    if (!checkpoint || !seal || !read(*seal, proof.seal)) return false;
    if (!with_uses || with_uses->kind != JsonKind::boolean) return false;
    proof.checkpoint = as_signed(checkpoint->text);
    proof.with_uses = with_uses->truth;
    const JsonValue* range = proof.page ? from.find("range") : nullptr;
    if (range && !read(*range, proof.range.emplace())) return false;
    const JsonValue* plans = from.find("plans");
    if (plans && !read(*plans, proof.plans)) return false;
    const JsonValue* removal = from.find("removal");
    return !removal || read(*removal, proof.removal.emplace());
}

}  // namespace

bool read_proved_entry(const JsonValue& from, ProvedEntry& entry) {
    return read(from, entry);
}

std::variant<KeyProof, std::string> parse_key_proof(std::string_view json) {
    FaultList faults;
    const auto document = parse_json(json, faults);
    if (!faults.empty() && faults.all().back().problem == FieldProblem::too_many_values)
        return "has more than " + std::to_string(json_values_max) + " values in one page";
    if (!document || document->kind != JsonKind::object) return "is not valid JSON";
    if (!faults.empty()) return "has two members of the same name";
    KeyProof proof;
    const JsonValue* items = document->find("items");
    const JsonValue* leases = document->find("leases");
    if (!read(*document, "keyId", proof.key)) return "has no valid keyId";
    if (!items || !read(*items, proof.entries)) return "has missing or malformed items";
    if (leases && !read(*leases, proof.leases)) return "has malformed leases";
    if (document->find("page") && !read(*document, proof.page.emplace()))
        return "has no valid page, size, previous or nextCursor";
    const JsonValue* anchor = proof.page ? document->find("anchor") : &*document;
    if ((proof.page_number() == 1) != (anchor != nullptr))
        return anchor ? "has an anchor, but is not page 1" : "is page 1, but has no anchor";
    if (anchor && !read_anchor(*anchor, proof))
        return "has a missing or malformed checkpoint, withUses, seal, plans, removal or range";
    return proof;
}

}}  // namespace keyledger::http
