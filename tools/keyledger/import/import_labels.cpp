#include "tools/keyledger/import/import_labels.hpp"

#include "ledger/base/characters.hpp"
#include "tools/keyledger/import/import_sources.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

// These count anywhere in a name, since databases fold allowedModels to one case.
constexpr WordList restricting_stems =
    " expir valid until sunset deadline lifetime lifecycle duration timeout period window schedule "
    "revo delet disab enab activ suspen block cancel termina archiv destroy purge kill frozen "
    "freez pause leak compromis deprecat replac supersed status usable approv verif trial "
    "limit quota budget credit balance remain throttl burst concurren subscription licen "
    "allow deny denied permi privileg entitle capabilit abilit scope grant access restrict "
    "constrain condition requir exclu forbid polic whitelist blacklist readonly admin security "
    "tenant workspace namespace audience resource endpoint route method model feature dataset "
    "bucket cidr subnet network ipaddr domain origins referer referrer pepper algorithm "
    "gultig ablauf sperr berechtig recht zugriff erlaub kontingent caduc venc bloq acces cuota "
    "droit autoris scaden ";
// These are also parts of innocent words, so they count only on their own.
constexpr WordList restricting_names =
    " end ends exp nbf ttl till start starts stop state ban lock max cap rate rpm rps qps left "
    "used uses usage plan tier level role roles rol rolle acl acls perm perms right rights rule "
    "rules can only mode env environment stage ip ips host hosts origin path paths api apis aud "
    "actions operations countries regions services groups geo hours days bound parent realm salt "
    "alg algo ";
constexpr WordList confining_records =
    " account project org organization organisation team company app application group site "
    "store shop service ";

// The last word of a name that explains why its values are numbers, dates, truths or links.
constexpr WordList attribute_names =
    " id uuid no number ref reference name color colour farbe couleur icon emoji avatar logo image "
    "priority rank order sort position version revision seq sequence serial rating score "
    "favorite favourite starred pinned newsletter language lang locale timezone tz city street "
    "zip zipcode postcode floor room building tel telephone mobile fax birthday website homepage "
    "docs documentation wiki link jira issue invoice contract batch campaign build ";
constexpr WordList attribute_phrases =
    " postalcode zipcode colorcode colorhex sortorder useragent logincount avatarurl logourl "
    "iconurl imageurl docsurl ticketurl timezone streetaddress postaladdress billingaddress "
    "reviewedat reviewedon lastreviewed lastreviewedat auditedat syncedat lastsync lastsyncedat "
    "notifiedat contactedat requestedat signupdate joinedat customersince errorcount ";

constexpr WordList restricting_values =
    " read write readonly readwrite writeonly ro rw only admin viewer reader guest restricted "
    "limited deny denied forbidden publishable sandbox test staging trial temporary temp pending "
    "unverified unapproved rejected paused frozen hold stopped ended dead killed gone destroyed "
    "purged trashed void lapsed leaked stolen obsolete deprecated decommissioned superseded "
    "replaced rotated unpaid overdue exhausted revoke disable delete suspend block expires until "
    "not get post localhost hourly daily weekly monthly ";
constexpr WordList month_names =
    " jan january feb february mar march apr april may jun june jul july aug august sep sept "
    "september oct october nov november dec december q1 q2 q3 q4 ";

bool is_beyond_ascii(char c) {
    return static_cast<unsigned char>(c) >= 0x80U;
}

// Divides at punctuation and in camelCase.
std::vector<std::string> plain_words_in(std::string_view text) {
    static constexpr CharacterSet letters = letters_digits_and("");
    std::vector<std::string> words;
    for (std::size_t begin = 0, at = 0; at <= text.size(); ++at) {
        const char c = at < text.size() ? text[at] : ' ';
        const bool is_gap = !is_in(letters, c) && !is_beyond_ascii(c);
        const bool is_hump =
            at > begin && c >= 'A' && c <= 'Z' && text[at - 1] >= 'a' && text[at - 1] <= 'z';
        if (!is_gap && !is_hump) continue;
        if (at > begin) words.push_back(plain_word(text.substr(begin, at - begin)));
        begin = is_gap ? at + 1 : at;
    }
    return words;
}

bool has_word_of(WordList list, const std::vector<std::string>& words) {
    return std::ranges::any_of(words, [&](const auto& word) { return is_one_of(list, word); });
}

bool has_restricting_stem(std::string_view name) {
    static const std::vector<std::string> stems = plain_words_in(restricting_stems);
    return std::ranges::any_of(
        stems, [&](const std::string& stem) { return name.find(stem) != std::string_view::npos; });
}

bool is_word_of_ending(std::string_view word) {
    return standing_of(ColumnKind::standing, word) == Standing::ended;
}

// The word lists can't vouch for Greek, Cyrillic or any later script of Unicode.
bool has_other_script(std::string_view text) {
    constexpr unsigned char first_of_greek = 0xCE;
    constexpr unsigned char first_of_punctuation = 0xE2;
    return std::ranges::any_of(text, [](char c) {
        const auto byte = static_cast<unsigned char>(c);
        return byte >= first_of_greek && byte != first_of_punctuation;
    });
}

bool is_hex_identifier(std::string_view cell) {
    constexpr std::size_t digits_min = 24;
    return cell.size() >= digits_min &&
           cell.find_first_not_of("0123456789abcdefABCDEF-") == std::string_view::npos;
}

// A scope, a path, a pattern, a setting, an address or a host, but no e-mail address.
bool has_rule_syntax(std::string_view cell) {
    if (cell.find_first_of(":/*=<>") != std::string_view::npos) return true;
    const std::size_t dot = cell.find('.');
    return dot < cell.size() - 1 && cell[dot + 1] != ' ' &&
           cell.find('@') == std::string_view::npos;
}

}  // namespace

ColumnKind kind_of_foreign_column(std::string_view name) {
    const std::string whole = plain_word(name);
    const std::vector<std::string> words = plain_words_in(name);
    const bool refers_to_record =
        whole.ends_with("id") && (has_word_of(confining_records, words) ||
                                  is_one_of(confining_records, whole.substr(0, whole.size() - 2)));
    if (words.empty() || refers_to_record || has_other_script(whole) ||
        has_restricting_stem(whole) || has_word_of(restricting_names, words) ||
        std::ranges::any_of(words, is_word_of_ending) || !advice_on_column(name).empty())
        return ColumnKind::unknown;
    return is_one_of(attribute_names, words.back()) || is_one_of(attribute_phrases, whole)
               ? ColumnKind::attribute
               : ColumnKind::label;
}

bool could_restrict(ColumnKind kind, std::string_view cell) {
    if (is_no_time(cell)) return false;
    const std::string whole = plain_word(cell);
    if (is_word_of_ending(whole)) return true;
    // An account may be called "Test" or "Archive GmbH".
    if (kind == ColumnKind::attribute) return whole == "readonly";
    if (is_hex_identifier(cell)) return false;
    // A number may be a limit or a time, and either truth may be the one that ends a key.
    if (whole.empty() || is_digit(whole.front()) || is_beyond_ascii(whole.front()) ||
        is_truth(whole) || has_other_script(whole) || has_rule_syntax(cell))
        return true;
    if (cell.find('@') != std::string_view::npos && cell.find(' ') == std::string_view::npos)
        return false;
    const std::vector<std::string> words = plain_words_in(cell);
    return has_word_of(restricting_values, words) ||
           std::ranges::any_of(words, is_word_of_ending) ||
           (has_word_of(month_names, words) && std::ranges::any_of(cell, is_digit));
}

}}  // namespace keyledger::tools
