#include "tools/keyledger/import/import_harmless.hpp"

#include "ledger/base/characters.hpp"
#include "tools/keyledger/import/import_columns.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

constexpr WordList harmless_names =
    " statusdate last4 lastfour lastchars "
    "firstname lastname costcenter costcentre lockversion ";

// Something that has happened to the key, and the words that can go with it.
constexpr WordList past_words =
    " created creation create creator inserted issued added generated imported updated update "
    "modified changed edited erstellt angelegt geandert ersteller erstelldatum erstellungsdatum "
    "creado creada creacion actualizado modificado cree creee modifie creato creazione "
    "modificato criado criacao atualizado aangemaakt gewijzigd ";
constexpr WordList last_words = " last first zuletzt letzte letzter ultimo ultima derniere laatst ";
constexpr WordList words_after_last =
    " used use seen access accessed active activity request login verified rotated ip benutzt "
    "verwendet nutzung zugriff uso acceso utilisation utilizzo gebruikt ";
constexpr WordList circumstance_words =
    " at on by from date time datetime timestamp ts m ms utc ip address agent am von datum el en "
    "por fecha le par il da data em op door ";

// Something that labels the key, and the words that can go with it.
constexpr WordList label_words =
    " id uuid guid pk nr number row index name username alias title label labels tag tags "
    "description desc note notes comment comments remark remarks memo purpose hint preview masked "
    "suffix email mail phone contact team department company customer client organization "
    "organisation org project app application ticket notiz notizen bemerkung bemerkungen "
    "kommentar anmerkung abteilung firma kunde zweck nota notas comentario comentarios "
    "observaciones observacoes departamento equipo empresa cliente remarque remarques "
    "commentaire equipe commento opmerking opmerkingen afdeling klant ";
constexpr WordList neutral_words =
    " key token user owner consumer display full internal external legacy old custom de di of ";

// "lastUsed_at" has the words last, used and at.
std::vector<std::string> words_of_name(std::string_view name) {
    constexpr CharacterSet letters = letters_digits_and("");
    std::vector<std::string> words(1);
    char previous = ' ';
    for (const char c : name) {
        const bool is_mark = static_cast<unsigned char>(c) < 0x80U && !is_in(letters, c);
        if (is_mark || (c >= 'A' && c <= 'Z' && previous >= 'a' && previous <= 'z'))
            words.emplace_back();
        if (!is_mark) words.back() += c;
        previous = c;
    }
    for (std::string& word : words) word = plain_word(word);
    std::erase(words, "");
    return words;
}

}  // namespace

bool is_harmless_column(std::string_view name) {
    // PostgreSQL folds createdAt to lower case, which hides its words.
    constexpr WordList folded = " createdat createdby updatedat updatedby lastused lastusedat ";
    const std::string whole = plain_word(name);
    if (is_one_of(harmless_names, whole) || is_one_of(folded, whole)) return true;
    const std::vector<std::string> words = words_of_name(name);
    bool is_past = false, is_label = false, has_circumstance = false;
    for (std::size_t i = 0; i < words.size(); ++i) {
        const std::string& word = words[i];
        const std::string next = i + 1 < words.size() ? words[i + 1] : "";
        if (is_one_of(last_words, word) &&
            (is_one_of(words_after_last, next) || is_one_of(past_words, next))) {
            is_past = true;
            ++i;
        } else if (is_one_of(past_words, word)) {
            // Alone, "create" and "update" may be permissions.
            is_past =
                is_past || !is_one_of(" create update ", word) || next == "time" || next == "date";
        } else if (is_one_of(label_words, word)) {
            is_label = true;
        } else if (is_one_of(circumstance_words, word)) {
            has_circumstance = true;
        } else if (!is_one_of(neutral_words, word) && word + next != "apikey") {
            return false;
        }
    }
    return is_past || (is_label && !has_circumstance);
}

}}  // namespace keyledger::tools
