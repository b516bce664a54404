#include "http/audit/key_proof_handler.hpp"

#include "http/requests/query.hpp"
#include "http/responses/documents.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/log/tree_reader.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "ledger/stored/personal.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/indexes/index_rows.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// What one answer may hold; a key with more is read in an export.
constexpr std::size_t proved_events_max = 10'000;
constexpr std::size_t proved_bytes_max = std::size_t{16} * 1024 * 1024;
constexpr std::size_t events_per_turn = 64;

void write_entry(JsonWriter& writer, const ProvedEntry& entry) {
    writer.field("seq", entry.seq);
    writer.field("entry", std::string_view(to_base64(entry.leaf)));
    write_hashes(writer, entry.hashes);
}

// The values that the entry only commits to. An event of uses has those of other keys too, which
// are left out.
void write_disclosed(JsonWriter& writer, const ProvedEntry& entry, const KeyId& key) {
    LeafLinks links;
    const bool is_read = read_links(entry.leaf, links);
    writer.key("disclosed").begin_array();
    each_value(entry.personal, [&](const PersonalValue& value) {
        const bool is_of_row = value.is_of_row();
        const bool is_its =
            is_read && value.row < links.uses.size() && links.uses[value.row].key == key;
        if (is_of_row && !is_its) return;
        writer.begin_object().field("name", value.name);
        if (is_of_row) writer.field("row", value.row);
        writer.field("salt", std::string_view(to_base64(value.salt)));
        writer.field("value", value.value).end_object();
    });
    writer.end_array();
}

// Makes the proofs under one checkpoint. Lives on one thread.
class Prover {
public:
    Prover(const EventLog& log, const PublishedCheckpoint& under)
        : log_(log), under_(under), tree_(log, under.tree) {}

    std::optional<ProvedEntry> entry(std::uint64_t seq) {
        std::optional<StoredEvent> stored = log_.read(seq);
        std::optional<Proof> hashes = inclusion_proof(
            {seq, under_.head.size}, [this](Subtree subtree) { return tree_.subtree(subtree); });
        if (!stored || !hashes || tree_.subtree({0, seq}) != stored_leaf_hash(stored->leaf))
            return {};
        return ProvedEntry{seq, std::move(stored->leaf), std::move(*hashes),
                           std::move(stored->personal)};
    }

private:
    const EventLog& log_;
    const PublishedCheckpoint& under_;
    TreeReader tree_;
};

void write_tip(JsonWriter& writer, const StreamHeads& heads, std::uint64_t position) {
    const StreamTip tip = heads.tip(position);
    writer.begin_object().field("keyId", std::string_view(to_text(tip.key)));
    writer.field("revision", tip.revision).field("lastSeq", tip.last_seq);
    writer.field("total", tip.total).field("position", position);
    write_hashes(writer, heads.proof(position));
    writer.end_object();
}

// The key's own head, or those on either side of where it would stand.
void write_tips(JsonWriter& writer, const StreamHeads& heads, const KeyId& key) {
    writer.key("heads").begin_array();
    const std::uint64_t position = heads.position_of(key);
    const bool is_there = position < heads.keys() && heads.tip(position).key == key;
    if (!is_there && position > 0) write_tip(writer, heads, position - 1);
    if (position < heads.keys()) write_tip(writer, heads, position);
    writer.end_array();
}

// Uses stand in one event with those of other keys, and the proof that there is no key names two
// others: not for who is bound to a workspace.
bool may_read_proof(const AdminDoor& door, Exchange& exchange, const Caller& caller,
                    bool with_uses) {
    if (!caller.authority.bound_workspace) return true;
    if (!door.key_in_path(exchange, caller)) return false;
    if (!with_uses) return true;
    answer_problem(exchange, Rejection{Refusal::beyond_authority});
    return false;
}

}  // namespace

bool asks_for_proof(const Request& request) {
    QueryReader query(request.query, {"proof"});
    return query.boolean("proof").value_or(false);
}

asio::awaitable<void> prove_key(const AdminDoor& door, const ProofSources& sources,
                                Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query, {"proof", "uses", "covers"});
    query.boolean("proof");
    const bool with_uses = query.boolean("uses").value_or(false);
    std::uint64_t covers = query.whole_number("covers", 0, door.tables().applied()).value_or(0);
    if (answer_faults(exchange, query)) co_return;
    const std::optional<KeyId> key = parse_key_id(exchange.captures.front());
    if (!key) {
        answer_problem(exchange, Rejection{Refusal::key_not_found});
        co_return;
    }
    if (!may_read_proof(door, exchange, caller, with_uses)) co_return;
    // What somebody keeps is proved under this one. It may cover nothing, until enough have
    // cosigned.
    const auto published = sources.provable(exchange) ? sources.signer.cosigned() : nullptr;
    if (!published) co_return;
    // The seal tells what the removed checks had come to.
    const RemovedRange removal =
        with_uses ? door.tables().retention()->removal(Details::uses) : RemovedRange();
    if (removal.until > 0) covers = std::max(covers, removal.until - 1);
    const std::shared_ptr<const SealedHeads> sealed = sources.sealer.sealed(published->head.size);
    if (!sealed || sealed->at_seq < covers || removal.seq >= published->head.size) {
        sources.sealer.cover(covers);
        answer_not_covered_yet(exchange);
        co_return;
    }
    std::vector<std::uint64_t> seqs, leases;
    Prover prover(sources.log, *published);
    std::optional<ProvedEntry> seal, removed;
    const auto find = [&] {
        const auto events = [&](KeyEvents which) {
            auto found = door.history().key_events(*key, 0, proved_events_max + 1, which);
            std::erase_if(found, [&](std::uint64_t seq) { return seq >= published->head.size; });
            return found;
        };
        seqs = events(with_uses ? KeyEvents::with_uses : KeyEvents::life_cycle);
        if (with_uses) {
            const auto all = events(KeyEvents::with_leases);
            std::ranges::set_difference(all, seqs, std::back_inserter(leases));
        }
        seal = prover.entry(sealed->seq);
        if (removal.until > 0) removed = prover.entry(removal.seq);
    };
    co_await door.history_thread().once(find);
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().field("keyId", std::string_view(to_text(*key)));
    writer.field("size", published->head.size).field("withUses", with_uses);
    writer.field("checkpoint", std::string_view(published->note));
    writer.key("items").begin_array();
    const std::size_t events = seqs.size();
    seqs.insert(seqs.end(), leases.begin(), leases.end());
    std::size_t shown = 0;
    const auto prove_more = [&] {
        const std::size_t end = std::min(seqs.size(), shown + events_per_turn);
        for (; seal && shown < end; ++shown) {
            if (shown == events) writer.end_array().key("leases").begin_array();
            const std::optional<ProvedEntry> entry = prover.entry(seqs[shown]);
            if (!entry) return false;
            writer.begin_object();
            write_entry(writer, *entry);
            write_disclosed(writer, *entry, *key);
            writer.end_object();
        }
        return shown < seqs.size() && body.size() <= proved_bytes_max;
    };
    if (seqs.size() <= proved_events_max) co_await door.history_thread().run(prove_more);
    // More was removed meanwhile: the next try shows what is left.
    if (with_uses && removed_uses(sources.log).until != removal.until) {
        answer_not_covered_yet(exchange);
        co_return;
    }
    if (seqs.size() > proved_events_max || body.size() > proved_bytes_max) {
        answer_problem(exchange, ApiError::too_large);
        co_return;
    }
    const bool lacks_removal = removal.until > 0 && !removed;
    if (!seal || lacks_removal || shown < seqs.size()) {
        answer_problem(exchange, ApiError::internal);
        co_return;
    }
    if (leases.empty()) writer.end_array().key("leases").begin_array();
    writer.end_array();
    if (removed) {
        writer.key("removal").begin_object();
        write_entry(writer, *removed);
        writer.end_object();
    }
    writer.key("seal").begin_object();
    write_entry(writer, *seal);
    writer.field("atSeq", sealed->at_seq).field("keys", sealed->heads->keys());
    write_tips(writer, *sealed->heads, *key);
    writer.end_object().end_object();
    door.note_read(caller, query,
                   {.route = "/v1/keys/{id}/events",
                    .from = 0,
                    .until = published->head.size - 1,
                    .of_key = *key,
                    .events = shown});
    append_header(exchange.response.headers, "Cache-Control", "private, no-cache");
    answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
