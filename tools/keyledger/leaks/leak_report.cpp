// `keyledger leaks report`: sends the tokens in a text to POST /v1/leaks, each with its line.

#include "http/text/wording.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/values/secret.hpp"
#include "tools/keyledger/commands/revocation.hpp"
#include "tools/keyledger/leaks/leaked_text.hpp"
#include "tools/keyledger/leaks/leaks.hpp"
#include "tools/keyledger/leaks/masked_tokens.hpp"
#include "tools/keyledger/terminal/item_stream.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr const char* leaks_path = "/v1/leaks";
// Below the route's 8 MiB even if every token has the greatest length and must be escaped.
constexpr std::size_t leaks_per_call = 2'000;
constexpr std::size_t place_name_bytes_max = 180;

constexpr Column leak_columns[] = {
    {"RESULT", "result"}, {"KEY", "keyId"}, {"LINE", "line"}, {"DIGEST", "digest"}};

// What precedes the line number in a place. Of a long path, the end says the most.
std::string place_prefix(std::string_view name) {
    if (name == "-" || !is_utf8(name)) return "line ";
    const std::string escaped = escape_controls(name);
    std::string_view file = escaped;
    if (file.size() <= place_name_bytes_max) return std::string(file) + ":";
    file.remove_prefix(file.size() - place_name_bytes_max);
    while (!is_utf8(file)) file.remove_prefix(1);
    return "..." + std::string(file) + ":";
}

JsonValue leak_item(std::string token, std::string place) {
    JsonValue item = json_object();
    add_member(item, "token", json_text(std::move(token)));
    add_member(item, "place", json_text(std::move(place)));
    return item;
}

RequestBody leaks_body(const Api& api, std::vector<JsonValue> items) {
    RequestBody body(api.line());
    JsonValue list;
    list.kind = JsonKind::array;
    list.items = std::move(items);
    body.set("items", std::move(list));
    body.text("source", "source");
    body.remarks();
    return body;
}

class LeakReport {
public:
    LeakReport(Api& api, std::string prefix)
        : api_(api), prefix_(std::move(prefix)), stream_(api.list_format(), leak_columns) {}

    ExitCode run(InputFile& file) {
        LeakedText text(file);
        MaskedTokens masked([this](const std::vector<std::string>& stubs, auto& answers) {
            std::vector<JsonValue> items;
            items.reserve(stubs.size());
            for (const std::string& stub : stubs) items.push_back(leak_item(stub, ""));
            return ask(std::move(items), answers);
        });
        while (std::optional<LeakedLine> line = text.next()) {
            TRY(masked.add(*line));
            add_line(*line);
            if (suspects_.size() < leaks_per_call) continue;
            TRY(finish_part());
        }
        TRY(finish_part());
        if (!stream_.end()) return ExitCode::error;
        if (!file.problem().empty())
            return api_.fail("the file can't be read: " + file.problem(), ExitCode::error);
        Result<void, ExitCode> all_read = masked.finish(api_, text.report());
        // Any word on a line of its own gets a result, so those don't count as tokens.
        const bool has_token = kept_.size() > counts_["unknown"] || has_minted_;
        if (const auto doubt = text.report().doubt(); doubt && all_read && !has_token)
            all_read = api_.fail(*doubt, ExitCode::error);
        return judge(all_read);
    }

private:
    enum class Kind : std::uint8_t {
        minted,  // a token by its checksum
        listed,  // on a line of its own, so it is meant to be a token
        word,    // of a text: nobody misses it if it is no token
    };
    struct Suspect {
        std::string text;
        std::uint64_t line;
        Kind kind;
    };

    void add_line(LeakedLine& line) {
        if (line.form == LineForm::digest) return digests_.add(line.number);
        // A line that is too long for a token may still contain one.
        if (line.form == LineForm::malformed &&
            (line.words.empty() || line.words.front().starts_with("sha256:")))
            return malformed_.add(line.number);
        has_minted_ |= !line.minted.empty();
        for (std::string& token : line.minted) {
            if (sent_.insert(digest_of_token(token)).second)
                suspects_.push_back({std::move(token), line.number, Kind::minted});
        }
        const bool is_listed = line.form == LineForm::token && !line.words.empty();
        if (is_listed && !sent_.insert(line.possible.front()).second) return;
        const std::size_t before = suspects_.size();
        for (std::size_t i = 0; i < line.words.size(); ++i) {
            if (!can_be_sent(line.words[i])) continue;
            if (!is_listed && sent_words_.holds(line.possible[i])) continue;
            sent_words_.add(line.possible[i]);
            suspects_.push_back(
                {std::move(line.words[i]), line.number, is_listed ? Kind::listed : Kind::word});
        }
        if (is_listed && suspects_.size() == before) malformed_.add(line.number);
    }

    // Reports all suspects so far. What was revoked is shown even if a later call fails.
    Result<void, ExitCode> finish_part() {
        Result<void, ExitCode> outcome;
        std::span<const Suspect> left(suspects_);
        while (!left.empty() && outcome) {
            const std::size_t count = std::min(left.size(), leaks_per_call);
            outcome = send(left.first(count));
            left = left.subspan(count);
        }
        for (auto& [line, answer] : listed_) {
            if (!answer || !outcome) continue;
            shapeless_.add(line);
            keep(std::move(*answer), line);
        }
        std::ranges::stable_sort(results_, {},
                                 [](const JsonValue& item) { return number_at(item, "line"); });
        if (!stream_.show(results_) && outcome) outcome = ExitCode::error;
        suspects_.clear();
        listed_.clear();
        results_.clear();
        return outcome;
    }

    Result<void, ExitCode> ask(std::vector<JsonValue> items, std::vector<JsonValue>& into) {
        const std::size_t count = items.size();
        const HttpCall call =
            api_.call("POST", leaks_path, leaks_body(api_, std::move(items)).text());
        HttpAnswer response = api_.ask(call);
        // Slow hashes of imported keys may keep the server busy.
        if (response.status == 429) response = api_.ask_patiently(call);
        const JsonValue answer = TRY(api_.understand(response, {"items"}));
        const std::vector<JsonValue>* const answers = api_.items_of(answer);
        if (!answers) return ExitCode::error;
        const auto has_result = [](const JsonValue& item) {
            return !text_at(item, "result").empty() && !text_at(item, "digest").empty();
        };
        if (answers->size() < count || !std::ranges::all_of(*answers, has_result)) {
            return api_.fail("the server's response does not have a result for each item",
                             ExitCode::error);
        }
        into = *answers;
        return {};
    }

    Result<void, ExitCode> send(std::span<const Suspect> suspects) {
        std::vector<JsonValue> items, answers;
        for (const Suspect& suspect : suspects)
            items.push_back(leak_item(suspect.text, prefix_ + std::to_string(suspect.line)));
        TRY(ask(std::move(items), answers));
        for (std::size_t i = 0; i < suspects.size(); ++i) take(answers[i], suspects[i]);
        // More answers follow where one word held several tokens.
        for (const JsonValue& further : std::span(answers).subspan(suspects.size()))
            keep(further, std::nullopt);
        return {};
    }

    void take(const JsonValue& answer, const Suspect& suspect) {
        const bool is_known = text_at(answer, "result") != "unknown";
        if (is_known || suspect.kind == Kind::minted) keep(answer, suspect.line);
        if (suspect.kind != Kind::listed) return;
        const auto entry = listed_.try_emplace(suspect.line, answer).first;
        if (is_known) entry->second.reset();
    }

    // Once for each token, though it may be part of several words.
    void keep(JsonValue answer, std::optional<std::uint64_t> line) {
        if (!kept_.insert(text_at(answer, "digest")).second) return;
        explain_group_token(answer);
        ++counts_[text_at(answer, "result")];
        add_member(answer, "line", line ? json_number(*line) : JsonValue{});
        results_.push_back(std::move(answer));
    }

    // Names lines by their numbers, since what they hold may be a secret.
    ExitCode judge(const Result<void, ExitCode>& all_read) {
        const auto say = [this](const std::string& text) { api_.fail(text, ExitCode::error); };
        const std::uint64_t unknown = counts_["unknown"] + malformed_.count() + digests_.count();
        const std::uint64_t refused = counts_["last_administrator"];
        if (kept_.empty() && unknown == 0) {
            TRY(all_read);
            print_error("found no tokens to report");
            return ExitCode::success;
        }
        if (malformed_.count() > 0) say(malformed_.text() + ": not a token");
        if (digests_.count() > 0)
            say(digests_.text() + ": a digest can't be reported; use `keyledger tokens revoke`");
        if (shapeless_.count() > 0)
            say(shapeless_.text() + ": matches no key, and does not look like a keyledger token");
        if (refused > 0)
            say("kept an administrator key that no other can replace; use --force to revoke it");
        print_error(std::to_string(counts_["revoked"]) + " revoked, " +
                    std::to_string(counts_["already_revoked"]) + " already revoked, " +
                    counted(counts_["secret_ended"], "older token", "older tokens") + " ended, " +
                    std::to_string(unknown) + " unknown, " + std::to_string(refused) + " refused");
        if (refused > 0) return ExitCode::conflict;
        TRY(all_read);
        // A line of a log may be a single word too: that must not fail a CI job.
        return unknown > shapeless_.count() ? ExitCode::error : ExitCode::success;
    }

    Api& api_;
    std::string prefix_;
    ItemStream stream_;
    std::set<Digest> sent_;  // minted and listed tokens
    RecentDigests sent_words_;
    std::set<std::string> kept_;                   // the digests of all results
    std::map<std::string, std::uint64_t> counts_;  // by result
    LineNumbers malformed_, digests_, shapeless_;
    bool has_minted_ = false;

    // Of the part that is being read or sent.
    std::vector<Suspect> suspects_;
    std::vector<JsonValue> results_;
    // Each listed line, with its first answer as long as none of its words belongs to a key.
    std::map<std::uint64_t, std::optional<JsonValue>> listed_;
};

}  // namespace

ExitCode report_leaked_tokens(Api& api) {
    const std::string& name = api.line().arguments.front();
    const std::string prefix = place_prefix(name);
    const RequestBody sample =
        leaks_body(api, {leak_item(std::string(token_placeholder), prefix + "1")});
    if (!sample.problem().empty()) return api.fail(sample.problem(), ExitCode::usage);
    if (api.prints_curl()) return api.print_curl(api.call("POST", leaks_path, sample.text()));
    InputFile file(name);
    // Without its name, which may be a token that was given in the place of a file.
    if (!file.problem().empty())
        return api.fail("the file can't be read: " + file.problem(), ExitCode::error);
    const std::string where = name == "-" ? "standard input" : name;
    if (const auto refused = refused_by_person(api, "all tokens in " + where)) return *refused;
    return LeakReport(api, prefix).run(file);
}

}}  // namespace keyledger::tools
