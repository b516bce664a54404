#include "tools/keyledger/cli/flag_values.hpp"

#include "http/text/json_build.hpp"
#include "http/text/plain_words.hpp"
#include "http/text/written_time.hpp"
#include "http/text/written_values.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/moment.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

namespace {

// An empty value is usually an unset shell variable, so every flag refuses it, except for these.
struct ClearingFlags {
    WordList nouns;  // of the commands; empty for all
    WordList flags;
};
constexpr ClearingFlags cleared_by_empty_value[] = {
    // Emptying these lets nobody do more.
    {"",
     " reason name label person source metadata billing-anchor next-plan time-zone anchor overage "
     "overdraft quota-lease derived-tokens token-from free disclose rights portal-origin "
     "portal-statements portal-color portal-font portal-radius portal-logo portal-dark-logo "
     "suspend-unused-after "},
    {" keys ", " scopes "},  // full access also needs --all
    {" reviews ", " keep revoke "},
    // These end a customer's exception or trial, and their plan goes on limiting them.
    {" customers ", " quota rate-limit expires-at "},
};

// In a command that sets fields, these words remove one. A name is removed by "-", since "none"
// could be the name of a plan or an owner.
struct RemovingWord {
    std::string_view word;
    WordList nouns;
    WordList flags;
};
constexpr RemovingWord removing_words[] = {
    {"unlimited", "", " quota rate-limit key-rate-limit max-key-lifetime stale-for "},
    {"never", "", " expires-at "},
    {"none", "", " not-before "},
    {"any", "", " allowed-ips allowed-origin "},
    {"-", "", " owner plan account resource default-plan portal-max-grace "},
    {"-", " plans ", " scopes "},
};

template <class Row>
bool covers_flag(const Row& row, const CommandRow& command, const CommandFlag& flag) {
    const std::string_view noun = command.words.substr(0, command.words.find(' '));
    return (row.nouns.empty() || is_one_of(row.nouns, noun)) && is_one_of(row.flags, flag.name);
}

// Empty if the flag has none.
std::string removing_word_of(const CommandRow& command, const CommandFlag& flag) {
    const std::string_view verb = command.words.substr(command.words.rfind(' ') + 1);
    if (!is_one_of(" create update set invite ", verb)) return {};
    for (const RemovingWord& row : removing_words)
        if (covers_flag(row, command, flag)) return std::string(row.word);
    return {};
}

Result<void, std::string> read_empty_value(const CommandRow& command, const CommandFlag& flag,
                                           std::string& text) {
    const std::string word = removing_word_of(command, flag);
    const auto covers = [&](const ClearingFlags& row) { return covers_flag(row, command, flag); };
    if (text.find_first_not_of(", \t\r\n") == text.npos &&
        std::ranges::none_of(cleared_by_empty_value, covers)) {
        if (word.empty()) return "is empty; nothing was done";
        return "is empty; nothing was done. To set none, write --" + std::string(flag.name) + " " +
               word;
    }
    if (!word.empty() && text == word) text.clear();
    return {};
}

// Whether minutes make no sense for this flag, and its value looks like a number of months.
bool asks_for_months(const CommandFlag& flag, std::string_view text) {
    if (flag.name == "quota" && text.contains('/'))
        return may_mean_months(text.substr(text.find('/') + 1));
    return is_one_of(" unused-since rotated-before expires-before max-key-lifetime keep overlap ",
                     flag.name) &&
           may_mean_months(text);
}

Result<void, std::string> normalize_flag_value(const CommandFlag& flag, std::string& text) {
    if (asks_for_months(flag, text))
        return "counts minutes; write months as days, such as 180d, or minutes as seconds";
    if ((flag.name == "expires-at" && says_never(text)) ||
        (flag.name == "not-before" && says_no_start(text))) {
        text.clear();
    } else if (is_one_of(" TIME DATE DAY ", flag.value) ||
               (flag.value == "SEQ|TIME" && !decimal_number(text))) {
        text = TRY(written_time(text)).text;
    } else if (is_one_of(" N NUMBER ", flag.value)) {
        if (const auto number = written_number(text)) text = std::to_string(*number);
    } else if (flag.value == "SLUG" && flag.name.ends_with("plan")) {
        text = written_plan(text);
    }
    return {};
}

}  // namespace

std::string normalize_flag_values(CommandLine& line) {
    for (const CommandFlag& flag : flags_of(*line.command)) {
        const auto found = line.flags.find(std::string(flag.name));
        if (found == line.flags.end() || found->second.empty()) continue;
        const std::string place =
            "keyledger " + std::string(line.command->words) + ": --" + found->first + ": ";
        for (std::string& value : found->second) {
            if (const auto read = read_empty_value(*line.command, flag, value); !read)
                return place + read.error();
        }
        std::string& text = found->second.back();  // of these types, only the last value counts
        // Somebody who sets an existing expiry to 0 or -1 may well want to end the access now.
        if (flag.name == "expires-at" && says_no_start(text) && !says_no_time(text) &&
            !line.command->words.ends_with(" create"))
            continue;
        if (const auto done = normalize_flag_value(flag, text); !done)
            return place + log_value(text) + " " + done.error();
    }
    return {};
}

}}  // namespace keyledger::tools
