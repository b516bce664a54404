#include "http/import/import_past.hpp"

#include "http/import/import_credential.hpp"
#include "http/import/import_digest.hpp"
#include "http/text/written_values.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/moment.hpp"
#include "ledger/values/key_past.hpp"
#include "ledger/values/secret.hpp"

#include <chrono>
#include <string>

namespace keyledger { inline namespace http {
namespace {

constexpr WordList creation_names =
    " created create creation issued issue inserted added generated erstellt angelegt erstell "
    "erstellungs creado creada creacion cree creee creato creazione criado criacao aangemaakt ";
constexpr WordList last_use_names =
    " lastused lastuse lastusage lastseen lastaccess lastaccessed lastactive lastactivity "
    "lastrequest lastverified zuletztbenutzt zuletztverwendet letztenutzung letzterzugriff "
    "ultimouso ultimoacceso ultimoutilizzo derniereutilisation laatstgebruikt ";
constexpr WordList start_names = " hint preview masked maskedkey maskedtoken partialkeyhint ";
constexpr WordList end_names = " last4 lastfour last4chars last8 lasteight suffix ";

// Whether the word is one of the names, perhaps between words such as "key" and "at".
bool names_past(std::string_view word, WordList names) {
    constexpr std::size_t letters_max = 40;  // bounds the search
    constexpr WordList before = " key apikey token date time fecha fechade data datadi datede ";
    constexpr WordList behind =
        " at atm atms atutc on date time datetime timestamp ts ms utc am datum el le il em op ";
    if (word.size() > letters_max) return false;
    for (std::size_t begin = 0; begin < word.size(); ++begin) {
        if (begin > 0 && !is_one_of(before, word.substr(0, begin))) continue;
        for (std::size_t end = word.size(); end > begin; --end) {
            if ((end == word.size() || is_one_of(behind, word.substr(end))) &&
                is_one_of(names, word.substr(begin, end - begin)))
                return true;
        }
    }
    return false;
}

// One export writes all its dates alike, so another column may show the order.
DayOrder day_order_of_file(const ImportColumn& own, const ImportPlan& plan) {
    DayOrder order = own.dates.order();
    for (const ImportColumn& column : plan.columns())
        if (order == DayOrder::unknown) order = column.dates.order();
    return order;
}

std::optional<Timestamp> past_time_in(const RowCell& cell, ImportPlan& plan,
                                      const RowPlace& place) {
    if (!cell || says_no_start(cell.text)) return {};
    ForeignTime time = read_foreign_time(cell.text, DayOrder::unknown);
    if (place.is_first_reading) cell.column->dates.add(time, cell.text, place.line);
    if (!time.or_else.empty()) {
        cell.column->needs_value = true;
        if (place.is_first_reading) return {};
        time = read_foreign_time(cell.text, day_order_of_file(*cell.column, plan));
        if (!time.or_else.empty()) return {};
    }
    // A time without a zone can be ahead of the export by most of a day.
    const std::optional<Timestamp> read = parse_time(time.text, {}, TimeRole::past);
    if (read && *read >= Timestamp(std::chrono::days(365)) &&
        *read <= plan.choices().exported_at + std::chrono::days(1)) {
        cell.column->needs_value = true;
        return read;
    }
    if (cell.column->unread_at == 0) cell.column->unread_at = place.line;
    return {};
}

// A column without any time may be one that the old system never filled in.
bool says_never_used(RowParts& parts) {
    const RowCell used = parts[ColumnKind::last_used];
    if (const RowCell stated = parts[ColumnKind::never_used])
        return written_truth(stated.text).value_or(false);
    if (!used.column || (used && !says_no_start(used.text))) return false;
    const std::string word = plain_word(used.text);
    return word == "never" || (used.column->needs_value && word != "na");
}

// A column of hints may hold whole tokens, which must not leave this machine.
std::string hint_in(RowParts& parts) {
    const RowCell shown = parts[ColumnKind::hint], prefix = parts[ColumnKind::prefix];
    std::string text(shown ? shown.text : prefix.text);
    if (text.empty()) return {};
    if (shown && names_past(plain_word(shown.column->name), end_names))
        text = std::string(prefix.text) + std::string(old_hint_gap) + text;
    const std::string_view credential = credential_in(parts).text;
    if (text == credential ||
        api_digest(digest_of_token(text)) == read_foreign_digest(credential).digest)
        return {};
    return old_hint(text);
}

}  // namespace

std::optional<ColumnKind> kind_of_past_column(std::string_view word) {
    if (word == "neverused") return ColumnKind::never_used;
    // Alone, these may be permissions.
    if (word != "create" && word != "issue" && names_past(word, creation_names))
        return ColumnKind::created;
    if (names_past(word, last_use_names)) return ColumnKind::last_used;
    if (names_past(word, start_names) || names_past(word, end_names)) return ColumnKind::hint;
    return {};
}

void add_imported_past(RowParts& parts, ImportPlan& plan, const RowPlace& place, ImportItem& key) {
    const auto created = past_time_in(parts[ColumnKind::created], plan, place);
    if (created) key.add_text("createdAt", to_rfc3339(*created));
    const RowCell use = parts[ColumnKind::last_used];
    const auto used = past_time_in(use, plan, place);
    // One of them may lack its time of day, or its zone.
    if (used && *used + std::chrono::days(1) < created) {
        if (use.column->early_at == 0) use.column->early_at = place.line;
    } else if (used) {
        key.add_text("lastUsedAt", to_rfc3339(*used));
    } else if (says_never_used(parts)) {
        key.add_value("neverUsed", json_truth(true));
    }
    if (const std::string hint = hint_in(parts); !hint.empty()) key.add_text("hint", hint);
}

std::vector<std::string> notices_about_past(const ImportPlan& plan) {
    std::vector<std::string> notices;
    for (const ImportColumn& column : plan.columns()) {
        if (!tells_past(column.use.kind)) continue;
        if (column.unread_at > 0) {
            notices.push_back("column " + log_value(column.name) + " has no past time in line " +
                              std::to_string(column.unread_at) + "; such values stay unknown");
        }
        if (column.early_at > 0) {
            notices.push_back("column " + log_value(column.name) +
                              " has a use before the key's creation in line " +
                              std::to_string(column.early_at) + "; such values stay unknown");
        }
        const DayOrders::Unsettled date = column.dates.unsettled();
        if (date.line > 0 && day_order_of_file(column, plan) == DayOrder::unknown) {
            notices.push_back(unsettled_date(column, date.text, date.time) +
                              "; such values stay unknown");
        }
    }
    return notices;
}

}}  // namespace keyledger::http
