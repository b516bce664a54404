#include "http/text/single_byte_text.hpp"

#include "ledger/base/characters.hpp"
#include "ledger/base/unicode.hpp"

#include <algorithm>
#include <vector>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view inner_apostrophe = "’";
constexpr std::size_t sample_max = 10'000, high_bytes = 128;

struct EncodingTable {
    std::string_view name;
    std::string_view characters;  // of the bytes from 0x80 on
};

constexpr std::array<EncodingTable, single_byte_encodings> encoding_tables{{
    {"windows-1252",
     "€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffdŽ\ufffd\ufffd‘’“”•–—\u02dc™š›œ\ufffdžŸ\u00a0¡¢£¤¥¦§"
     "\u00a8©ª«¬\u00ad®\u00af°±²³\u00b4µ¶·\u00b8¹º»¼½¾¿ÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏÐÑÒÓÔÕÖ×ØÙÚÛÜÝÞ"
     "ßàáâãäåæçèéêëìíîïðñòóôõö÷øùúûüýþÿ"},
    {"windows-1250",
     "€\ufffd‚\ufffd„…†‡\ufffd‰Š‹ŚŤŽŹ\ufffd‘’“”•–—\ufffd™š›śťžź\u00a0ˇ\u02d8Ł¤Ą¦§"
     "\u00a8©Ş«¬\u00ad®Ż°±\u02dbł\u00b4µ¶·\u00b8ąş»Ľ\u02ddľżŔÁÂĂÄĹĆÇČÉĘËĚÍÎĎĐŃŇÓÔŐÖ×ŘŮ"
     "ÚŰÜÝŢßŕáâăäĺćçčéęëěíîďđńňóôőö÷řůúűüýţ\u02d9"},
    {"windows-1254",
     "€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffd\ufffd\ufffd\ufffd‘’“”•–—\u02dc™š›œ\ufffd\ufffdŸ\u00a0¡¢"
     "£¤¥¦§\u00a8©ª«¬\u00ad®\u00af°±²³\u00b4µ¶·\u00b8¹º»¼½¾¿ÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏĞÑÒÓÔÕÖ×ØÙ"
     "ÚÛÜİŞßàáâãäåæçèéêëìíîïğñòóôõö÷øùúûüışÿ"},
    {"windows-1251",
     "ЂЃ‚ѓ„…†‡€‰Љ‹ЊЌЋЏђ‘’“”•–—\ufffd™љ›њќћџ\u00a0ЎўЈ¤Ґ¦§Ё©Є«¬\u00ad®Ї°±Ііґµ¶·ё№є»јЅѕїА"
     "БВГДЕЖЗИЙКЛМНОПРСТУФХЦЧШЩЪЫЬЭЮЯабвгдежзийклмнопрстуфхцчшщъыьэюя"},
    {"windows-1253",
     "€\ufffd‚ƒ„…†‡\ufffd‰\ufffd‹\ufffd\ufffd\ufffd\ufffd\ufffd‘’“”•–—\ufffd™\ufffd›"
     "\ufffd\ufffd\ufffd\ufffd\u00a0\u0385Ά£¤¥¦§\u00a8©\ufffd«¬\u00ad®―°±²³\u0384µ¶·ΈΉ"
     "Ί»Ό½ΎΏΐΑΒΓΔΕΖΗΘΙΚΛΜΝΞΟΠΡ\ufffdΣΤΥΦΧΨΩΪΫάέήίΰαβγδεζηθικλμνξοπρςστυφχψωϊϋόύώ\ufffd"},
    {"macintosh",
     "ÄÅÇÉÑÖÜáàâäãåçéèêëíìîïñóòôöõúùûü†°¢£§•¶ß®©™\u00b4\u00a8≠ÆØ∞±≤≥¥µ∂∑∏π∫ªºΩæø¿¡¬√ƒ≈"
     "∆«»…\u00a0ÀÃÕŒœ–—“”‘’÷◊ÿŸ⁄€‹›\ufb01\ufb02‡·‚„‰ÂÊÁËÈÍÎÏÌÓÔ\uf8ffÒÚÛÙıˆ\u02dc"
     "\u00af\u02d8\u02d9\u02da\u00b8\u02dd\u02dbˇ"},
    {"cp850",
     "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤"
     "ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ\u00af\u00b4\u00ad±‗¾¶§÷\u00b8°\u00a8·¹³²■\u00a0"},
}};

// Letters beside a to z in lower case, and the encodings in which texts of the language come:
// w(estern), c(entral European), t(urkish), r(ussian), g(reek).
struct Alphabet {
    std::string_view letters, encodings;
};
constexpr std::array<Alphabet, 19> alphabets{{
    {"äöü", "wct"},              // German
    {"àâæçéèêëîïôœùûüÿ", "wt"},  // French
    {"áéíñóúü", "w"},            // Spanish
    {"àçèéíïòóúü", "w"},         // Catalan
    {"áâãàçéêíóôõúü", "w"},      // Portuguese
    {"àèéìòù", "w"},             // Italian
    {"ëïéèöüáóêç", "w"},         // Dutch
    {"åäöéü", "w"},              // Swedish, Finnish
    {"æøåéòôöä", "w"},           // Danish, Norwegian
    {"äõöüšž", "w"},             // Estonian
    {"ąćęłńóśźż", "c"},          // Polish
    {"áčďéěíňóřšťúůýž", "c"},    // Czech
    {"áäčďéíĺľňóôŕšťúýž", "c"},  // Slovak
    {"áéíóöőúüű", "c"},          // Hungarian
    {"ăâîşţ", "c"},              // Romanian
    {"čćđšž", "c"},              // Croatian, Slovenian
    {"çğıöşüâîû\u0307", "t"},    // Turkish; the dot is that of a capital I
    {"абвгдеёжзийклмнопрстуфхцчшщъыьэюяіїєґўјљњћђџ", "r"},
    {"αβγδεζηθικλμνξοπρστυφχψωάέήίόύώϊϋ", "g"},
}};
constexpr std::string_view families = "wctrgww";  // of the encodings, in their order

std::vector<std::string_view> characters_of(std::string_view text) {
    std::vector<std::string_view> characters;
    for (std::size_t begin = 0; begin < text.size();) {
        std::size_t end = begin + 1;
        while (end < text.size() && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80U) ++end;
        characters.push_back(text.substr(begin, end - begin));
        begin = end;
    }
    return characters;
}

const std::vector<std::string_view>& characters_of(SingleByteEncoding encoding) {
    static const auto all = [] {
        std::array<std::vector<std::string_view>, single_byte_encodings> lists;
        for (std::size_t i = 0; i < lists.size(); ++i)
            lists[i] = characters_of(encoding_tables[i].characters);
        return lists;
    }();
    return all[static_cast<std::size_t>(encoding)];
}

bool is_high(char c) {
    return static_cast<unsigned char>(c) >= high_bytes;
}

// Without marks that stand before and behind words.
std::string_view without_marks(std::string_view word) {
    constexpr std::string_view before = "“„«‚‘’¿¡–—•\u00a0", behind = "”“’»…–—•™®©°ªº€\u00a0";
    while (true) {
        const auto characters = characters_of(word);
        if (characters.empty()) return word;
        const std::string_view first = characters.front(), last = characters.back();
        const bool begins = is_high(first[0]) && before.find(first) != before.npos;
        const bool ends = !begins && is_high(last[0]) && behind.find(last) != behind.npos;
        if (begins) word.remove_prefix(first.size());
        if (ends) word.remove_suffix(last.size());
        if (!begins && !ends) return word;
    }
}

// Capitals stand at the beginning, or everywhere.
bool has_usual_case(const std::vector<std::string_view>& characters) {
    const auto is_upper = [&](std::size_t i) {
        return i < characters.size() && characters[i] != "ß" &&
               case_folded(characters[i]) != characters[i];
    };
    for (std::size_t i = 0; i < characters.size(); ++i) {
        if (!is_high(characters[i][0])) continue;
        const bool is_last = i + 1 == characters.size();
        if (!is_upper(i) && is_upper(i + 1)) return false;
        if (is_upper(i) && i > 0 && (!is_upper(i - 1) || (!is_last && !is_upper(i + 1))))
            return false;
    }
    return true;
}

bool is_written_in(std::string_view folded, const Alphabet& alphabet) {
    return std::ranges::all_of(characters_of(folded), [&](std::string_view c) {
        return !is_high(c[0]) || c == inner_apostrophe ||
               alphabet.letters.find(c) != alphabet.letters.npos;
    });
}

struct Fit {
    std::size_t misfits = 0;
    bool is_one_language = false, has_names = false;
    std::vector<std::string> texts;
};

// An apostrophe stands within "O’Brien" and "Ada’s".
bool is_word(std::string_view word, char family) {
    const std::size_t at = word.find(inner_apostrophe);
    if (at != word.npos) {
        const std::string_view rest = word.substr(at + inner_apostrophe.size());
        return (at <= 2 || rest == "s") && is_word(word.substr(0, at), family) &&
               is_word(rest, family);
    }
    const auto characters = characters_of(word);
    if (!has_usual_case(characters)) return false;
    const auto high = static_cast<std::size_t>(
        std::ranges::count_if(characters, [](auto c) { return is_high(c[0]); }));
    const bool is_latin = family != 'r' && family != 'g';
    if (is_latin && high == characters.size() && high > 1) return false;
    if (!is_latin && high != characters.size()) return false;
    const std::string folded = case_folded(word);
    return std::ranges::any_of(alphabets, [&](const Alphabet& alphabet) {
        return alphabet.encodings.find(family) != alphabet.encodings.npos &&
               is_written_in(folded, alphabet);
    });
}

Fit fit_of(const std::set<std::string>& words, SingleByteEncoding encoding) {
    const char family = families[static_cast<std::size_t>(encoding)];
    Fit fit;
    std::string folded;
    for (const std::string& bytes : words) {
        std::string text;
        append_decoded(bytes, encoding, text);
        const std::string_view word = without_marks(text);
        if (!is_word(word, family)) ++fit.misfits;
        folded += case_folded(word);
        // A capital and small letters behind it.
        const auto characters = characters_of(word);
        if (characters.size() > 2 && case_folded(characters[0]) != characters[0] &&
            case_folded(characters[1]) == characters[1])
            fit.has_names = true;
        fit.texts.push_back(std::move(text));
    }
    fit.is_one_language = std::ranges::any_of(alphabets, [&](const Alphabet& alphabet) {
        return alphabet.encodings.find(family) != alphabet.encodings.npos &&
               is_written_in(folded, alphabet);
    });
    return fit;
}

}  // namespace

std::string_view name_of(SingleByteEncoding encoding) {
    return encoding_tables[static_cast<std::size_t>(encoding)].name;
}

std::optional<SingleByteEncoding> parse_encoding(std::string_view name) {
    const auto found = std::ranges::find(encoding_tables, case_folded(name), &EncodingTable::name);
    if (found == encoding_tables.end()) return std::nullopt;
    return static_cast<SingleByteEncoding>(found - encoding_tables.begin());
}

std::string names_of_encodings() {
    std::string names;
    for (const EncodingTable& table : encoding_tables)
        names += (names.empty() ? "" : ", ") + std::string(table.name);
    return names;
}

void append_decoded(std::string_view bytes, SingleByteEncoding encoding, std::string& out) {
    const std::vector<std::string_view>& characters = characters_of(encoding);
    for (const char c : bytes) {
        if (is_high(c)) {
            out += characters[static_cast<unsigned char>(c) - high_bytes];
        } else {
            out += c;
        }
    }
}

void EncodingGuess::add(std::string_view bytes) {
    constexpr CharacterSet ascii_letters = letters_digits_and("");
    const auto is_of_word = [&](char c) {
        return is_high(c) || (is_in(ascii_letters, c) && !is_digit(c));
    };
    for (auto begin = bytes.begin(); begin != bytes.end() && words_.size() < sample_max;) {
        begin = std::find_if(begin, bytes.end(), is_of_word);
        const auto end = std::find_if_not(begin, bytes.end(), is_of_word);
        if (std::any_of(begin, end, is_high)) {
            if (first_.empty()) first_.assign(begin, end);
            words_.emplace(begin, end);
        }
        begin = end;
    }
}

std::optional<SingleByteEncoding> EncodingGuess::encoding() const {
    std::array<Fit, single_byte_encodings> fits;
    for (std::size_t i = 0; i < fits.size(); ++i)
        fits[i] = fit_of(words_, static_cast<SingleByteEncoding>(i));
    const auto is_better = [](const Fit& a, const Fit& b) {
        return a.misfits != b.misfits ? a.misfits < b.misfits
                                      : a.is_one_language && !b.is_one_language;
    };
    const auto best = std::ranges::min_element(fits, is_better);
    constexpr std::size_t words_for_one_misfit = 20;
    if (best->misfits * words_for_one_misfit > words_.size()) return std::nullopt;
    const auto index = static_cast<std::size_t>(best - fits.begin());
    const auto encoding = static_cast<SingleByteEncoding>(index);
    const char family = families[index];
    if ((family == 'r' || family == 'g') && !best->has_names) return std::nullopt;
    if (encoding == SingleByteEncoding::windows_1252) return encoding;
    const bool has_rival = std::any_of(best + 1, fits.end(), [&](const Fit& other) {
        return !is_better(*best, other) && other.texts != best->texts;
    });
    return has_rival ? std::nullopt : std::optional(encoding);
}

std::string EncodingGuess::example() const {
    const auto encoding = this->encoding();
    std::string text;
    if (encoding) append_decoded(first_, *encoding, text);
    return text;
}

}}  // namespace keyledger::http
