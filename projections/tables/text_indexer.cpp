#include "projections/tables/text_indexer.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/stored/personal.hpp"
#include "ledger/values/mentions.hpp"

#include <algorithm>
#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t keys_per_text_block = 4 * keys_per_block;
// A block of events is full at this weight, so its filter takes at most 8 bytes for each event
// with texts, and an eighth of their length.
constexpr std::size_t text_block_weight = 8 * TextFilter::bytes_max, weight_of_text_event = 64;
// Recorded checks have only addresses. This bounds what a search reads for one match among them.
constexpr std::size_t text_block_stored_bytes = std::size_t{2} << 20;
constexpr std::uint64_t events_between_text_reads = 1024;

TextIndex::Block empty_text_block(TextIndex::Range range) {
    return {.range = range,
            .texts = {TextFilter::bytes_max, range.from},
            .others = {TextFilter::bytes_max / 2, range.from}};
}

void add_for_lists(TextFilter& filter, std::string_view text) {
    if (std::ranges::all_of(text, [](unsigned char byte) { return byte < 0x80; }))
        filter.add(text);
    else
        filter.add(folded_without_marks(text));
}

void add_for_erasures(TextFilter& filter, std::string_view text) {
    if (!each_reading(text, [&](std::string_view reading) { filter.add(reading); })) filter = {};
}

// What ErasureSearch::next_resources compares of a key that has a resource.
void add_key_with_resource(TextFilter& filter, const KeyState& key) {
    if (is_sign_in(key)) filter = {};
    if (key.is_account()) add_for_erasures(filter, tidied(key.settings.owner));
    add_for_erasures(filter, key.settings.resource->id);
}

// Returns the event's weight.
std::size_t add_erasable_values(TextIndex::Block& block, std::string_view personal) {
    std::size_t bytes = 0;
    const bool is_sound = each_value(personal, [&](const PersonalValue& value) {
        if (value.is_address()) return block.others.add(value.value);
        add_for_erasures(block.texts, value.value);
        bytes += value.value.size();
    });
    if (!is_sound) block.texts = {};
    return bytes == 0 ? 0 : weight_of_text_event + bytes;
}

}  // namespace

void TextIndexer::update() {
    for (const WorkspaceEntry& workspace : tables_.workspaces()) {
        if (workspace.keys.size() < keys_per_text_block) continue;
        workspace.texts.update(
            [&](TextIndex::Range range) { return read_keys(workspace, range.from); });
    }
    next_valued_ = 0;
    tables_.erasable_texts().update([this](TextIndex::Range range) { return read_values(range); });
}

std::optional<TextIndex::Block> TextIndexer::read_keys(const WorkspaceEntry& workspace,
                                                       std::uint64_t from) const {
    const std::uint64_t until = from + keys_per_text_block;
    if (until > workspace.keys.size() || !may_go_on_()) return {};
    TextIndex::Block block = empty_text_block({from, until});
    const ReadGuard reading = tables_.read();
    KeyState key;
    std::string id;
    for (std::size_t place = from; place < until; ++place) {
        workspace.keys[place]->read(key);
        block.valid_from = std::max(block.valid_from, key.seq);
        id.clear();
        ledger::append_text(id, key.id);
        block.texts.add(id);
        add_for_lists(block.texts, key.settings.name);
        add_for_lists(block.texts, key.settings.owner);
        for (const Secret& secret : key.secrets) add_for_lists(block.texts, secret.hint);
        if (key.past) block.texts.add(marked_old_hint(key.past->hint));
        if (key.settings.resource) add_key_with_resource(block.others, key);
    }
    return block;
}

std::optional<TextIndex::Block> TextIndexer::read_values(TextIndex::Range range) {
    const bool is_new = range.until == TextIndex::open_end;
    const std::uint64_t end = tables_.applied() + 1;
    if ((is_new && end < too_few_until_ + events_between_text_reads) || !may_go_on_()) return {};
    TextIndex::Block block = empty_text_block(range);
    if (next_valued_ >= range.until) return block;
    const std::uint64_t from = std::max(range.from, std::exchange(next_valued_, end));
    std::size_t weight = 0, stored = 0;
    const auto add = [&](std::uint64_t seq, std::string_view personal) {
        if (seq >= std::min(end, block.range.until)) {
            next_valued_ = std::min(end, seq);
            return false;
        }
        weight += add_erasable_values(block, personal);
        stored += personal.size();
        if (is_new && (weight >= text_block_weight || stored >= text_block_stored_bytes))
            block.range.until = seq + 1;
        return true;
    };
    const bool is_read = log_.each_personal(from, add);
    if (!is_read) next_valued_ = from;  // or the next attempt would take the range for empty
    if (is_read && block.range.until != TextIndex::open_end) return block;
    too_few_until_ = end;
    return {};
}

void forget_changed_texts(const KeyEntry& entry, const KeyRecord& before, const KeyState& after) {
    if (!entry.workspace.texts.is_in_use()) return;
    thread_local KeyState old;
    old.id = entry.id;
    before.read(old, entry.workspace.grants);
    if (old.settings.name != after.settings.name || old.settings.owner != after.settings.owner ||
        old.settings.resource != after.settings.resource ||
        !std::ranges::equal(old.secrets, after.secrets, {}, &Secret::hint, &Secret::hint))
        entry.workspace.texts.forget(place_of_key(entry));
}

}}  // namespace keyledger::projections
