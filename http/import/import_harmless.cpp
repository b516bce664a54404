#include "http/import/import_harmless.hpp"

#include "http/import/import_columns.hpp"
#include "ledger/base/characters.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr WordList harmless_names =
    " statusdate firstname lastname costcenter costcentre lockversion rowversion etag "
    "unnamed0 createat updateat createby updateby ";

// Something that has happened to the key, and the words that can go with it.
constexpr WordList past_words =
    " created creation creator author inserted issued added generated imported exported updated "
    "registered modification "
    "modified changed edited erstellt angelegt geandert ersteller erstelldatum erstellungsdatum "
    "creado creada creacion actualizado modificado cree creee modifie creato creazione "
    "modificato criado criacao atualizado aangemaakt gewijzigd ";
constexpr WordList last_words = " last first zuletzt letzte letzter ultimo ultima derniere laatst ";
constexpr WordList words_after_last =
    " 4 four 8 eight chars update usage "
    "used use seen access accessed active activity request login verified rotated ip benutzt "
    "verwendet nutzung zugriff uso acceso utilisation utilizzo gebruikt ";
constexpr WordList circumstance_words =
    " at on by via from date time datetime timestamp ts m ms utc ip address agent am von datum el "
    "en "
    "por fecha le par il da data em op door ";

// Something that labels the key, and the words that can go with it.
constexpr WordList label_words =
    " nickname id uid ulid uuid guid pk nr number row index name username alias title label labels "
    "tag tags "
    "description desc note notes comment comments remark remarks memo purpose hint preview masked "
    "suffix email mail phone contact team department company customer client organization "
    "organisation org project app application ticket notiz notizen bemerkung bemerkungen "
    "kommentar anmerkung abteilung firma kunde zweck nota notas comentario comentarios "
    "observaciones observacoes departamento equipo empresa cliente remarque remarques "
    "commentaire equipe commento opmerking opmerkingen afdeling klant ";
constexpr WordList neutral_words =
    " apikey friendly key token user owner consumer display full internal external legacy old "
    "custom de di of ";

// These are times. Otherwise "create" and "update" may be permissions, as in create_project.
constexpr WordList past_phrases = " createtime createdate updatetime updatedate ";

struct WordsSeen {
    bool is_past = false, is_label = false, has_circumstance = false, ends_in_last = false;
};

std::optional<WordsSeen> with_word(WordsSeen seen, std::string_view word) {
    const bool follows_last = std::exchange(seen.ends_in_last, false);
    if (is_one_of(past_words, word) || is_one_of(past_phrases, word) ||
        (follows_last && is_one_of(words_after_last, word))) {
        seen.is_past = true;
        return seen;
    }
    if (follows_last) return std::nullopt;
    if (is_one_of(last_words, word))
        seen.ends_in_last = true;
    else if (is_one_of(label_words, word))
        seen.is_label = true;
    else if (is_one_of(circumstance_words, word))
        seen.has_circumstance = true;
    else if (!is_one_of(neutral_words, word) && !(word.size() == 1 && is_digit(word[0])))
        return std::nullopt;
    return seen;
}

// Databases fold lastUsedAt to one case, so every way to divide a name into words is tried.
bool has_harmless_words(std::string_view rest, WordsSeen seen) {
    if (rest.empty())
        return !seen.ends_in_last && (seen.is_past || (seen.is_label && !seen.has_circumstance));
    for (std::size_t size = rest.size(); size > 0; --size) {
        const std::optional<WordsSeen> next = with_word(seen, rest.substr(0, size));
        if (next && has_harmless_words(rest.substr(size), *next)) return true;
    }
    return false;
}

// The old system may have confined the key to the record that such a column refers to.
bool is_id_of_tenant(std::string_view name) {
    constexpr std::string_view tenants[] = {"project", "org", "team", "company", "app"};
    return name.ends_with("id") &&
           std::ranges::any_of(tenants, [&](auto word) { return name.find(word) != name.npos; });
}

}  // namespace

bool is_harmless_column(std::string_view name) {
    constexpr std::size_t letters_max = 40;  // bounds the search
    const std::string whole = plain_word(name);
    if (is_id_of_tenant(whole)) return false;
    // Mongoose counts the changes of a document in __v.
    return name == "__v" || is_one_of(harmless_names, whole) ||
           (whole.size() <= letters_max && has_harmless_words(whole, {}));
}

}}  // namespace keyledger::http
