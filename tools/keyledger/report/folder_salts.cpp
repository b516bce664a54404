#include "tools/keyledger/report/folder_salts.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/stored/personal.hpp"
#include "tools/keyledger/report/personal_cells.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// Released verifiers take 64 MiB for an entry of the index.
constexpr std::size_t salt_piece_bytes = std::size_t{12} * 1024 * 1024;
// A request's target may have 8,192 bytes, and each comma takes three.
constexpr std::size_t salt_query_bytes = 7000, encoded_comma_bytes = 3;
constexpr std::size_t salt_record_bytes = u64_bytes + sizeof(Digest) + 4;

std::uint64_t salt_place(std::uint64_t seq, std::string_view name) {
    return seq << 8U | personal_ordinal(name);
}

std::size_t shown_value_hash(const PersonalCell& cell, std::string_view value) {
    std::string text(cell.name);
    if (cell.key)
        text.append(cell.key->uuid.begin(), cell.key->uuid.end());
    else
        append_u64(text, cell.seq);
    return std::hash<std::string>{}(text.append(value));
}

template <class Item>
void keep_distinct(std::vector<Item>& items) {
    std::sort(items.begin(), items.end());
    items.erase(std::unique(items.begin(), items.end()), items.end());
}

// Many rows show the same values, and a set would take five times the memory.
template <class Item>
void add_to_distinct(std::vector<Item>& items, const Item& item) {
    if (!items.empty() && items.back() == item) return;
    if (items.size() == items.capacity()) {
        keep_distinct(items);
        items.reserve(2 * items.size());
    }
    items.push_back(item);
}

}  // namespace

void SaltCollector::watch(ReportWriter& writer, const ReportKind& kind) {
    const bool is_json = writer.form() == ReportForm::json || writer.form() == ReportForm::ndjson;
    writer.on_item = [this, is_json, &kind](std::span<const MemberRef> item) {
        each_personal_cell(item, [&](const PersonalCell& cell, const std::string& value) {
            if (value.empty()) return;
            if (!is_json && std::ranges::count(kind.columns, cell.cell, &Column::member) == 0)
                return;
            add_to_distinct(shown_, shown_value_hash(cell, value));
            if (cell.key) add_to_distinct(keys_, *cell.key);
            // A bound caller gets an actor's name only through the event.
            if (!cell.key || cell.cell == actor_name_cell) add_to_distinct(events_, cell.seq);
        });
    };
}

void SaltCollector::keep_if_shown(const JsonValue& item) {
    const std::string name = text_at(item, "name"), value = text_at(item, "value");
    const PersonalCell cell{
        {}, name, parse_key_id(text_at(item, "keyId")), number_at(item, "seq").value_or(0)};
    if (!std::ranges::binary_search(shown_, shown_value_hash(cell, value))) return;
    const std::string salt = from_base64(text_at(item, "salt")).value_or("");
    if (salt.size() != sizeof(Digest)) return;
    const std::string exact = as_saved_cell(value) == value ? "" : value;
    append_u64(piece_, salt_place(cell.seq, name));
    piece_ += salt;
    append_u32(piece_, static_cast<std::uint32_t>(exact.size()));
    piece_ += exact;
}

Called<std::vector<std::string>> SaltCollector::fetch(ApiCalls& api, ProgressView& progress) {
    keep_distinct(keys_);
    keep_distinct(events_);
    keep_distinct(shown_);
    const ListWalk walk{.on_page = [](const std::vector<JsonValue>&) { return ListStep::go_on; },
                        .on_item = [this](const JsonValue& item) { keep_if_shown(item); }};
    const std::size_t total = keys_.size() + events_.size();
    std::vector<std::string> pieces;
    for (std::size_t done = 0; done < total;) {
        std::map<std::string, std::string> lists;
        for (std::size_t bytes = 0; done < total && bytes < salt_query_bytes; ++done) {
            const bool is_key = done < keys_.size();
            const std::string id = is_key ? ledger::to_text(keys_[done])
                                          : std::to_string(events_[done - keys_.size()]);
            std::string& list = lists[is_key ? "keys" : "events"];
            list.append(list.empty() ? "" : ",").append(id);
            bytes += id.size() + encoded_comma_bytes;
        }
        TRY(api.walk_list("/v1/ledger/salts", Parameters(lists.begin(), lists.end()), walk));
        progress.show({.doing = "read the salts of", .done = done, .things = "keys and events"});
        if (piece_.size() >= salt_piece_bytes && done < total)
            pieces.push_back(to_base64(std::exchange(piece_, {})));
    }
    pieces.push_back(to_base64(piece_));
    return pieces;
}

bool FolderSalts::add(std::string_view base64) {
    const std::optional<std::string> bytes = from_base64(base64);
    if (!bytes) return false;
    std::string_view rest = *bytes;
    while (rest.size() >= salt_record_bytes) {
        const std::uint64_t place = load_u64(rest);
        salts_.emplace_back(place,
                            digest_from_bytes(rest.substr(u64_bytes, sizeof(Digest))).value());
        const std::size_t length = load_u32(rest.substr(u64_bytes + sizeof(Digest)));
        rest.remove_prefix(salt_record_bytes);
        if (length > rest.size()) return false;
        if (length > 0) exact_values_[place] = rest.substr(0, length);
        rest.remove_prefix(length);
    }
    return rest.empty();
}

void FolderSalts::sort() {
    keep_distinct(salts_);
}

std::optional<bool> FolderSalts::opens(std::uint64_t seq, std::string_view name,
                                       const Digest& commitment, const std::string& cell) const {
    const std::uint64_t place = salt_place(seq, name);
    const auto found = std::lower_bound(salts_.begin(), salts_.end(), std::pair(place, Digest{}));
    if (found == salts_.end() || found->first != place) return {};
    const auto fits = [&](std::string_view value) {
        return sha256({view_of(found->second), value}) == commitment;
    };
    std::string value = as_saved_cell(cell);
    if (const auto exact = exact_values_.find(place); exact != exact_values_.end())
        return as_saved_cell(exact->second) == value && fits(exact->second);
    if (fits(value)) return true;
    // Some programs save 42 as 42.0.
    if (!value.ends_with(".0")) return false;
    value.resize(value.size() - 2);
    return decimal_number(value) && fits(value);
}

}}  // namespace keyledger::tools
