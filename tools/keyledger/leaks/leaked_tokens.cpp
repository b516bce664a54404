// `keyledger tokens find` and `tokens revoke`: the keys of tokens that leaked, wherever they stand
// in a text.

#include "http/text/wording.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/values/secret.hpp"
#include "tools/keyledger/api/curl.hpp"
#include "tools/keyledger/commands/revocation.hpp"
#include "tools/keyledger/leaks/leaked_text.hpp"
#include "tools/keyledger/leaks/leaks.hpp"
#include "tools/keyledger/leaks/masked_tokens.hpp"
#include "tools/keyledger/terminal/item_stream.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr Column token_columns[] = {
    {"RESULT", "result"},
    {"ENDED", "ended"},
    {"KEY", "keyId"},
    {"LAST USED", "lastUsedAt"},
    {"CHECKS IN 24 H", "usesLast24h.total"},
    {"DIGEST", "digest"},
};

constexpr Column found_columns[] = {
    {"KEY", "key.id"},
    {"STATUS", "tokenStatus"},
    {"WORKSPACE", "key.workspace"},
    {"OWNER", "key.owner"},
    {"NAME", "key.name"},
    {"LAST USED", "key.lastUsedAt"},
    {"CHECKS IN 24 H", "usesLast24h.total"},
    {"DIGEST", "digest"},
};

// What is asked about the tokens.
struct Question {
    const char* path;
    const char* answered;  // a member that each item of the answer has
    bool revokes;
    std::size_t digests_a_call;  // the answer about a key that is found is long
    std::span<const Column> columns;
};
constexpr Question finding{"/v1/tokens:find", "digest", false, 2'000, found_columns};
constexpr Question revoking{"/v1/tokens:revoke", "result", true, 10'000, token_columns};

bool names_key(const JsonValue& answer) {
    const JsonValue* const key = answer.find("key");
    return (key && key->kind == JsonKind::object) || !text_at(answer, "keyId").empty() ||
           !text_at(answer, "edgeGroupId").empty();
}

class LeakSearch {
public:
    LeakSearch(Api& api, const Question& question)
        : api_(api), question_(question), items_(api.list_format(), question.columns) {}

    ExitCode run(InputFile& file) {
        LeakedText text(file);
        MaskedTokens masked([this](const std::vector<std::string>& stubs, auto& answers) {
            return ask_by("tokens", stubs, answers);
        });
        while (std::optional<LeakedLine> line = text.next()) {
            TRY(masked.add(*line));
            ++lines_;
            expect(*line);
            part_.push_back(std::move(*line));
            if (std::max(asked_.size(), part_.size()) < question_.digests_a_call) continue;
            TRY(finish_part());
        }
        if (!file.problem().empty())
            return api_.fail(file.name() + ": can't be read: " + file.problem(), ExitCode::error);
        if (lines_ == 0) {
            return api_.fail(
                std::string("found no tokens to ") + (question_.revokes ? "revoke" : "find"),
                ExitCode::usage);
        }
        TRY(finish_part());
        if (!api_.line().has("quiet") && !items_.end()) return ExitCode::error;
        const auto all_read = masked.finish(api_, text.report());
        if (found_ + unknown_ + malformed_.count() > 0) {
            const ExitCode judged = judge();
            return judged == ExitCode::success && !all_read ? all_read.error() : judged;
        }
        TRY(all_read);
        if (const auto doubt = text.report().doubt()) return api_.fail(*doubt, ExitCode::error);
        if (!text.report().is_clean()) return judge();
        print_error("the report has no findings");
        return ExitCode::success;
    }

private:
    bool is_listed(const LeakedLine& line) const {
        return line.form == LineForm::token || (line.form == LineForm::word && is_list_);
    }

    // Adds what must be asked about the line.
    void expect(LeakedLine& line) {
        is_list_ = is_list_ && (line.form != LineForm::text || !line.certain.empty());
        for (std::size_t i = 0; i < line.words.size(); ++i) {
            if (can_be_sent(line.words[i])) words_.emplace(line.possible[i], line.words[i]);
        }
        if (line.is_of_report) {
            const auto minted = line.certain.end() - std::ssize(line.minted);
            line.possible.insert(line.possible.end(), line.certain.begin(), minted);
            line.certain.erase(line.certain.begin(), minted);
        }
        const bool needs_whole = is_listed(line);
        const auto is_known_of = [&](const Digest& digest) {
            const bool is_whole = &digest == &line.possible.front();
            return !(is_whole && needs_whole) && unknown_digests_.holds(digest);
        };
        std::vector<Digest> open;
        for (const Digest& digest : line.possible) {
            if (!is_known_of(digest)) open.push_back(digest);
        }
        line.possible = std::move(open);
        for (std::string& token : line.minted) tokens_.emplace(digest_of_token(token), token);
        line.minted.clear();
        line.words.clear();
        asked_.insert(asked_.end(), line.certain.begin(), line.certain.end());
        asked_.insert(asked_.end(), line.possible.begin(), line.possible.end());
    }

    // Asks about all lines so far, and shows what came of them.
    Result<void, ExitCode> finish_part() {
        std::vector<JsonValue> answers;
        for (std::size_t begin = 0; begin < asked_.size(); begin += question_.digests_a_call) {
            const std::size_t count = std::min(asked_.size() - begin, question_.digests_a_call);
            const std::span<const Digest> digests = std::span(asked_).subspan(begin, count);
            TRY(ask(digests, answers));
        }
        warn_of_admin_tokens(answers);
        TRY(ask_again_by_tokens(answers));
        std::vector<JsonValue> shown;
        JsonValue* answer = answers.data();
        for (const LeakedLine& line : part_) {
            take(line, answer, shown);
            answer += line.certain.size() + line.possible.size();
        }
        asked_.clear();
        tokens_.clear();
        words_.clear();
        part_.clear();
        if (!show_answers(shown)) return ExitCode::error;
        return {};
    }

    void warn_of_admin_tokens(const std::vector<JsonValue>& answers) const {
        for (std::size_t i = 0; i < answers.size(); ++i) {
            const auto token = tokens_.find(asked_[i]);
            if (token == tokens_.end() || !token->second.starts_with("kl_admin_")) continue;
            if (text_at(answers[i], "result") != "revoked") continue;
            api_.fail("warning: what an admin token created stays valid; list it with "
                      "`keyledger keys offboard " + text_at(answers[i], "keyId") + " --dry-run`",
                      ExitCode::success);
        }
    }

    bool show_answers(const std::vector<JsonValue>& answers) {
        if (!api_.line().has("quiet")) return items_.show(answers);
        std::string lines;
        for (const JsonValue& answer : answers) {
            const JsonValue* const id = member_at(answer, "key.id");
            if (id && shown_ids_.insert(id->text).second) lines += cell_text(id) + "\n";
        }
        return print_all(lines);
    }

    // Only digests are sent, unless the server refuses them: a digest revokes no admin key that is
    // stronger than the caller's, while the token itself does.
    Result<void, ExitCode> ask(std::span<const Digest> digests, std::vector<JsonValue>& answers) {
        std::vector<std::string> all, tokens, others;
        for (const Digest& digest : digests) {
            all.push_back("sha256:" + to_hex(view_of(digest)));
            const auto token = tokens_.find(digest);
            token == tokens_.end() ? others.push_back(all.back()) : tokens.push_back(token->second);
        }
        bool is_forbidden = false;
        const bool may_show = question_.revokes && !tokens.empty();
        auto asked = ask_by("digests", all, answers, may_show ? &is_forbidden : nullptr);
        if (!is_forbidden) return asked;
        std::vector<JsonValue> of_tokens, of_others;
        TRY(ask_by("tokens", tokens, of_tokens));
        TRY(ask_by("digests", others, of_others));
        auto next_token = of_tokens.begin(), next_other = of_others.begin();
        for (const Digest& digest : digests)
            answers.push_back(std::move(tokens_.contains(digest) ? *next_token++ : *next_other++));
        return {};
    }

    // The server doesn't know the SHA-256 of a token that was imported with another hash until its
    // first use. While it has such keys, it is shown the words that their digests didn't find.
    Result<void, ExitCode> ask_again_by_tokens(std::vector<JsonValue>& answers) {
        if (!std::exchange(needs_tokens_, false)) return {};
        constexpr std::size_t words_a_call = 2'000;
        words_.merge(tokens_);
        for (std::size_t next = 0; next < asked_.size();) {
            std::vector<std::string> words;
            std::vector<std::size_t> places;
            for (; next < asked_.size() && words.size() < words_a_call; ++next) {
                const auto word = words_.find(asked_[next]);
                if (word == words_.end() || names_key(answers[next])) continue;
                words.push_back(word->second);
                places.push_back(next);
            }
            std::vector<JsonValue> again;
            TRY(ask_by("tokens", words, again));
            for (std::size_t i = 0; i < places.size(); ++i) {
                if (names_key(again[i])) answers[places[i]] = std::move(again[i]);
            }
        }
        return {};
    }

    // With `is_forbidden`, a 403 is noted there and not reported.
    Result<void, ExitCode> ask_by(const char* member, const std::vector<std::string>& texts,
                                  std::vector<JsonValue>& answers, bool* is_forbidden = nullptr) {
        if (texts.empty()) return {};
        RequestBody body(api_.line());
        body.set(member, json_array(texts));
        if (question_.revokes) body.remarks();
        if (!body.problem().empty()) return api_.fail(body.problem(), ExitCode::usage);
        const HttpCall call = part_of(api_, calls_++, question_.path, body.text());
        HttpAnswer response = api_.ask(call);
        if (response.status == 429) response = api_.ask_patiently(call);
        if (is_forbidden && response.status == 403) {
            *is_forbidden = true;
            return ExitCode::not_authorised;
        }
        JsonValue answer = TRY(api_.understand(std::move(response), {"items"}));
        const std::vector<JsonValue>* const items = api_.items_of(answer);
        if (!items) return ExitCode::error;
        const auto is_answered = [&](const JsonValue& item) {
            return item.find(question_.answered) != nullptr;
        };
        // More items follow where a word has several tokens, each of which is a word too.
        const bool has_all = std::string_view(member) == "tokens" ? items->size() >= texts.size()
                                                                  : items->size() == texts.size();
        if (!has_all || !std::ranges::all_of(*items, is_answered)) {
            return api_.fail("the server's response does not have a result for each item",
                             ExitCode::error);
        }
        answers.insert(answers.end(), items->begin(), items->begin() + std::ssize(texts));
        if (const JsonValue* needs = answer.find("needsTokens")) needs_tokens_ |= needs->truth;
        return {};
    }

    // What came of a line whose answers begin at `answer`: those of keys and of sure tokens.
    void take(const LeakedLine& line, JsonValue* answer, std::vector<JsonValue>& shown) {
        const std::size_t before = shown.size();
        const std::size_t certain = line.certain.size();
        // The server finds a token in each word that contains it: the line gets one answer for it.
        std::map<std::string, std::size_t> chosen;
        for (std::size_t i = 0; i < certain + line.possible.size(); ++i) {
            if (!names_key(answer[i])) continue;
            const auto entry = chosen.try_emplace(text_at(answer[i], "digest"), i).first;
            if (text_at(answer[i], "result") == "revoked") entry->second = i;
        }
        for (std::size_t i = 0; i < certain + line.possible.size(); ++i) {
            if (names_key(answer[i]) && chosen.at(text_at(answer[i], "digest")) != i) continue;
            const bool is_key = count(answer[i]);
            explain_group_token(answer[i]);
            if (is_key || i < certain) shown.push_back(std::move(answer[i]));
            if (!is_key && i < certain) ++unknown_;
            if (!is_key && i >= certain) unknown_digests_.add(line.possible[i - certain]);
        }
        if (shown.size() > before) return;
        if (line.form == LineForm::malformed) return malformed_.add(line.number);
        if (!is_listed(line)) {
            ++texts_;
            return;
        }
        ++unknown_;
        shapeless_.add(line.number);
        shown.push_back(std::move(*answer));
    }

    // Whether the answer is about a key.
    bool count(const JsonValue& answer) {
        if (!question_.revokes) {
            const bool is_key = names_key(answer);
            found_ += is_key ? 1 : 0;
            return is_key;
        }
        const std::string result = cell_text(answer.find("result"));
        const std::array<std::pair<const char*, std::uint64_t*>, 3> known{
            {{"revoked", &revoked_}, {"already_revoked", &ended_}, {"last_administrator", &kept_}}};
        for (const auto& [name, count] : known) {
            if (result != name) continue;
            ++*count;
            ++found_;
            return true;
        }
        return false;
    }

    // Says what was not found or not ended, and why; lines by their numbers, since what they hold
    // may be a secret.
    ExitCode judge() {
        const std::uint64_t unknown = unknown_ + malformed_.count();
        const bool is_empty = found_ == 0 && unknown == 0;
        const ExitCode exit_code = kept_ > 0                 ? ExitCode::conflict
                                   : unknown > 0 || is_empty ? ExitCode::error
                                                             : ExitCode::success;
        if (malformed_.count() > 0) {
            api_.fail(malformed_.text() +
                          ": neither a token nor a digest (sha256: and 64 hexadecimal digits)",
                      exit_code);
        }
        if (shapeless_.count() > 0) {
            api_.fail(
                shapeless_.text() + ": matches no key, and does not look like a keyledger token",
                exit_code);
        }
        if (kept_ > 0) {
            api_.fail(
                "kept an administrator key that no other can replace; use --force to revoke it",
                exit_code);
        }
        if (is_empty) api_.fail("none of the tokens belongs to a key", exit_code);
        if (question_.revokes) {
            print_error(std::to_string(revoked_) + " revoked, " + std::to_string(ended_) +
                        " already revoked, " + std::to_string(unknown) + " unknown, " +
                        std::to_string(kept_) + " refused");
        } else if (unknown_ > 0) {
            api_.fail(std::to_string(unknown_) + " of them match no key", exit_code);
        }
        if (texts_ > 0 && !is_empty)
            print_error(counted(texts_, "other line has", "other lines have") + " no known token");
        return exit_code;
    }

    Api& api_;
    const Question& question_;
    ItemStream items_;
    std::set<std::string> shown_ids_;
    RecentDigests unknown_digests_;
    std::vector<LeakedLine> part_;
    std::vector<Digest> asked_;  // of the part, in its order
    std::map<Digest, std::string> tokens_;  // of the part: those with a right checksum
    std::map<Digest, std::string> words_;   // of the part: the others
    bool needs_tokens_ = false;
    bool is_list_ = true;  // each line so far has a token, or is a single word
    std::size_t calls_ = 0;
    std::uint64_t lines_ = 0, texts_ = 0, found_ = 0, unknown_ = 0;
    std::uint64_t revoked_ = 0, ended_ = 0, kept_ = 0;
    LineNumbers malformed_, shapeless_;
};

// The call as curl makes it, with a place for a token.
ExitCode print_call(Api& api, const Question& question) {
    RequestBody body(api.line());
    body.set("tokens", json_array({std::string(token_placeholder)}));
    if (question.revokes) body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    return api.print_curl(part_of(api, 0, question.path, body.text()));
}

ExitCode search(Api& api, const Question& question) {
    if (api.prints_curl()) return print_call(api, question);
    InputFile file(api.line().value("file").value_or("-"));
    if (!file.problem().empty())
        return api.fail(file.name() + ": can't be read: " + file.problem(), ExitCode::error);
    if (question.revokes) {
        const std::string where = file.name() == "-" ? "standard input" : file.name();
        const std::string what = "the keys of all tokens in " + where;
        if (const auto refused = refused_by_person(api, what)) return *refused;
    }
    return LeakSearch(api, question).run(file);
}

}  // namespace

void explain_group_token(const JsonValue& answer) {
    const std::string group = escape_controls(text_at(answer, "edgeGroupId"));
    if (group.empty()) return;
    print_error("a token belongs to an edge group; `keyledger edge-groups rotate " + group +
                "` issues a new one");
}

ExitCode find_tokens(Api& api) {
    return search(api, finding);
}

ExitCode revoke_tokens(Api& api) {
    return search(api, revoking);
}

}}  // namespace keyledger::tools
