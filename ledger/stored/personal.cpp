#include "ledger/stored/personal.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/stored/numbers.hpp"

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <limits>
#include <optional>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::size_t salt_bytes = 32;

// As event.capnp numbers them: append only.
enum class Ordinal : std::uint8_t {
    actor_address = 1,
    reason = 2,
    name = 3,
    owner = 4,
    metadata = 5,
    name_before = 6,
    owner_before = 7,
    metadata_before = 8,
    row_address = 9,
    url = 10,
};

struct NamedOrdinal {
    Ordinal ordinal;
    std::string_view name;
};
constexpr NamedOrdinal names[] = {{Ordinal::actor_address, "actorAddress"},
                                  {Ordinal::reason, "reason"},
                                  {Ordinal::name, "name"},
                                  {Ordinal::owner, "owner"},
                                  {Ordinal::metadata, "metadata"},
                                  {Ordinal::name_before, "nameBefore"},
                                  {Ordinal::owner_before, "ownerBefore"},
                                  {Ordinal::metadata_before, "metadataBefore"},
                                  {Ordinal::row_address, "address"},
                                  {Ordinal::url, "url"}};

// Which of an event's erasable values; `row` is 0 but for those of a row.
struct Place {
    Ordinal ordinal;
    std::uint32_t row = 0;
    friend bool operator==(const Place&, const Place&) = default;
};

static_assert(personal_settings ==
                  (bit_of(Setting::name) | bit_of(Setting::owner) | bit_of(Setting::metadata)),
              "a personal setting needs two ordinals here, and must be counted in leaf_links.cpp");

// Visits the erasable values that an event of its kind can have, in the order of their places.
template <class AnyEvent, class Visit>
void each_erasable(AnyEvent& event, Visit visit) {
    visit(Place{Ordinal::actor_address}, event.envelope.actor.address);
    visit(Place{Ordinal::reason}, event.envelope.reason);
    if (auto* created = get_if<KeyCreated>(&event.body)) {
        visit(Place{Ordinal::name}, created->settings.name);
        visit(Place{Ordinal::owner}, created->settings.owner);
        visit(Place{Ordinal::metadata}, created->settings.metadata);
    } else if (auto* changed = get_if<KeyChanged>(&event.body)) {
        visit(Place{Ordinal::name}, changed->after.name);
        visit(Place{Ordinal::owner}, changed->after.owner);
        visit(Place{Ordinal::metadata}, changed->after.metadata);
        visit(Place{Ordinal::name_before}, changed->before.name);
        visit(Place{Ordinal::owner_before}, changed->before.owner);
        visit(Place{Ordinal::metadata_before}, changed->before.metadata);
    } else if (auto* used = get_if<KeysUsed>(&event.body)) {
        std::uint32_t row = 0;
        for (auto& use : used->rows) visit(Place{Ordinal::row_address, row++}, use.address);
    } else if (auto* set = get_if<WebhookSet>(&event.body)) {
        visit(Place{Ordinal::url}, set->url);
    }
}

struct Entry {
    Place place;
    std::string_view salt, value;
};

void append(std::string& out, const Entry& entry) {
    out.push_back(static_cast<char>(entry.place.ordinal));
    if (entry.place.ordinal == Ordinal::row_address) append_u32(out, entry.place.row);
    out.append(entry.salt);
    append_u32(out, static_cast<std::uint32_t>(entry.value.size()));
    out.append(entry.value);
}

// Takes an entry off the front; nothing, and nothing is taken, if there is no whole one.
std::optional<Entry> take_entry(std::string_view& from) {
    if (from.empty()) return std::nullopt;
    const Ordinal ordinal{static_cast<std::uint8_t>(from.front())};
    const bool has_row = ordinal == Ordinal::row_address;
    const std::size_t salt_at = has_row ? 1 + 4 : 1, value_at = salt_at + salt_bytes + 4;
    if (from.size() < value_at) return std::nullopt;
    const std::size_t length = load_u32(from.substr(value_at - 4, 4));
    if (length == 0 || length > from.size() - value_at) return std::nullopt;
    const std::string_view bytes = from;
    from.remove_prefix(value_at + length);
    return Entry{.place = {ordinal, has_row ? load_u32(bytes.substr(1, 4)) : 0},
                 .salt = bytes.substr(salt_at, salt_bytes),
                 .value = bytes.substr(value_at, length)};
}

}  // namespace

std::string commit(Event& event, Random& salts) {
    std::size_t count = 0, bytes = 0;
    each_erasable(event, [&](Place, const Erasable& erasable) {
        if (erasable.value.empty()) return;
        count += 1;
        bytes += 1 + 4 + salt_bytes + 4 + erasable.value.size();
    });
    // All salts are drawn at once, because each draw is a system call.
    std::string drawn(count * salt_bytes, '\0');
    if (count > 0) salts.fill({reinterpret_cast<std::uint8_t*>(drawn.data()), drawn.size()});
    std::string_view unused = drawn;

    std::string personal;
    personal.reserve(bytes);
    each_erasable(event, [&](Place place, Erasable& erasable) {
        if (erasable.value.empty()) {
            assert(!erasable.erased || erasable.commitment != Digest{});
            if (!erasable.erased) erasable.commitment = {};
            return;
        }
        assert(!erasable.erased);
        const std::string_view salt = unused.substr(0, salt_bytes);
        unused.remove_prefix(salt_bytes);
        append(personal, {.place = place, .salt = salt, .value = erasable.value});
        erasable.commitment = sha256({salt, erasable.value});
    });
    return personal;
}

bool restore(Event& event, std::string_view personal) {
    bool fits = true;
    std::optional<Entry> entry = take_entry(personal);
    each_erasable(event, [&](Place place, Erasable& erasable) {
        if (is_all_zero(erasable.commitment)) return;
        if (!entry || entry->place != place) {
            erasable.erased = true;
            return;
        }
        fits = fits && sha256({entry->salt, entry->value}) == erasable.commitment;
        erasable.value.clear();
        erasable.value += entry->value;  // cheaper than assign, which allows for overlap
        entry = take_entry(personal);
    });
    // What is left is malformed, out of order, there twice or without a commitment.
    return fits && !entry && personal.empty();
}

void clear_erasable_values(Event& event) {
    each_erasable(event, [](Place, Erasable& erasable) { erasable.value.clear(); });
}

void each_erased(const Event& event,
                 const std::function<void(std::string_view name, std::uint32_t row)>& visit) {
    each_erasable(event, [&](Place place, const Erasable& erasable) {
        if (!erasable.erased) return;
        visit(std::ranges::find(names, place.ordinal, &NamedOrdinal::ordinal)->name, place.row);
    });
}

std::uint32_t personal_ordinal(std::string_view name) {
    const auto named = std::ranges::find(names, name, &NamedOrdinal::name);
    return named == std::end(names) ? 0 : static_cast<std::uint32_t>(named->ordinal);
}

std::string_view personal_name(std::uint32_t ordinal) {
    for (const NamedOrdinal& named : names)
        if (static_cast<std::uint32_t>(named.ordinal) == ordinal) return named.name;
    return "";
}

bool PersonalValue::is_of_row() const {
    return name == std::ranges::find(names, Ordinal::row_address, &NamedOrdinal::ordinal)->name;
}

bool each_value(std::string_view personal,
                const std::function<void(const PersonalValue& value)>& visit) {
    while (const auto entry = take_entry(personal)) {
        const auto named = std::ranges::find(names, entry->place.ordinal, &NamedOrdinal::ordinal);
        if (named == std::end(names)) return false;
        visit({.name = named->name,
               .row = entry->place.row,
               .salt = entry->salt,
               .value = entry->value});
    }
    return personal.empty();
}

bool append_value(std::string& personal, const PersonalValue& value) {
    const auto named = std::ranges::find(names, value.name, &NamedOrdinal::name);
    const bool fits = named != std::end(names) && value.salt.size() == salt_bytes &&
                      !value.value.empty() &&
                      value.value.size() <= std::numeric_limits<std::uint32_t>::max();
    if (!fits) return false;
    append(personal,
           {.place = {named->ordinal, value.row}, .salt = value.salt, .value = value.value});
    return true;
}

bool each_commitment(std::string_view personal,
                     const std::function<bool(const Digest& commitment)>& visit) {
    while (const auto entry = take_entry(personal)) {
        if (!visit(sha256({entry->salt, entry->value}))) return false;
    }
    return personal.empty();
}

}}  // namespace keyledger::ledger
