#include "http/api/audit/entry_prover.hpp"

#include "ledger/proof/entry_base64.hpp"
#include "ledger/stored/personal.hpp"

namespace keyledger { inline namespace http {

std::optional<Digest> EntryProver::subtree(Subtree subtree) {
    const auto [known, is_new] = subtrees_.try_emplace({subtree.level, subtree.index});
    if (is_new) known->second = tree_.subtree(subtree);
    return known->second;
}

std::optional<TreeHead> EntryProver::head() {
    const auto range = CompactRange::read(size_, [this](Subtree part) { return subtree(part); });
    return range ? std::optional(range->head()) : std::nullopt;
}

std::optional<Digest> EntryProver::begin_entry(JsonWriter& writer, std::string& out,
                                               std::uint64_t seq, std::string_view leaf) {
    const Digest hash = leaf_hash(leaf);
    const std::optional<Proof> hashes =
        inclusion_proof({seq, size_}, [this](Subtree part) { return subtree(part); });
    // Base64 needs no escapes, so it is written in place.
    writer.begin_object().field("seq", seq).key("entry").raw("\"");
    append_entry_base64(out, leaf);
    out += '"';
    if (!hashes || subtree({0, seq}) != hash) return {};
    write_hashes(writer, *hashes);
    return hash;
}

void write_disclosed(JsonWriter& writer, std::string_view personal, const LeafLinks& links,
                     const KeyId& key) {
    writer.key("disclosed").begin_array();
    each_value(personal, [&](const PersonalValue& value) {
        const bool is_of_row = value.is_of_row();
        const bool is_its = value.row < links.uses.size() && links.uses[value.row].key == key;
        if (is_of_row && !is_its) return;
        writer.begin_object().field("name", value.name);
        if (is_of_row) writer.field("row", value.row);
        writer.field("salt", std::string_view(to_base64(value.salt)));
        writer.field("value", value.value).end_object();
    });
    writer.end_array();
}

void write_hashes(JsonWriter& writer, const Proof& hashes) {
    writer.key("hashes").begin_array();
    for (const Digest& hash : hashes) writer.value(std::string_view(to_base64(view_of(hash))));
    writer.end_array();
}

}}  // namespace keyledger::http
