// `keyledger tokens find` and `tokens revoke`: the keys of tokens that leaked, wherever they stand
// in a text.

#include "ledger/values/secret.hpp"
#include "tools/keyledger/api/curl.hpp"
#include "tools/keyledger/commands/revocation.hpp"
#include "tools/keyledger/leaks/leaked_text.hpp"
#include "tools/keyledger/leaks/leaks.hpp"
#include "tools/keyledger/terminal/item_stream.hpp"
#include "tools/keyledger/terminal/terminal.hpp"
#include "tools/keyledger/terminal/wording.hpp"

#include <algorithm>
#include <array>
#include <map>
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

class LeakSearch {
public:
    LeakSearch(Api& api, const Question& question)
        : api_(api), question_(question), items_(api.list_format(), question.columns) {}

    ExitCode run(InputFile& file) {
        LeakedText text(file);
        while (std::optional<LeakedLine> line = text.next()) {
            ++lines_;
            expect(*line);
            part_.push_back(std::move(*line));
            if (std::max(asked_.size(), part_.size()) < question_.digests_a_call) continue;
            if (const auto failed = finish_part()) return *failed;
        }
        if (!file.problem().empty())
            return api_.fail(file.name() + ": can't be read: " + file.problem(), ExitCode::error);
        if (lines_ == 0) {
            return api_.fail(
                std::string("found no tokens to ") + (question_.revokes ? "revoke" : "find"),
                ExitCode::usage);
        }
        if (const auto failed = finish_part()) return *failed;
        if (!items_.end()) return ExitCode::error;
        return judge();
    }

private:
    // Adds what must be asked about the line.
    void expect(LeakedLine& line) {
        const bool needs_whole = line.form == LineForm::token && line.certain.empty();
        const auto is_known_of = [&](const Digest& digest) {
            const bool is_whole = &digest == &line.possible.front();
            return !(is_whole && needs_whole) && unknown_digests_.holds(digest);
        };
        std::vector<Digest> open;
        for (const Digest& digest : line.possible) {
            if (!is_known_of(digest)) open.push_back(digest);
        }
        line.possible = std::move(open);
        if (question_.revokes)
            for (std::string& token : line.minted) tokens_.emplace(digest_of_token(token), token);
        line.minted.clear();
        line.words.clear();
        asked_.insert(asked_.end(), line.certain.begin(), line.certain.end());
        asked_.insert(asked_.end(), line.possible.begin(), line.possible.end());
    }

    // Asks about all lines so far, and shows what came of them.
    std::optional<ExitCode> finish_part() {
        std::vector<JsonValue> answers;
        for (std::size_t begin = 0; begin < asked_.size(); begin += question_.digests_a_call) {
            const std::size_t count = std::min(asked_.size() - begin, question_.digests_a_call);
            const std::span<const Digest> digests = std::span(asked_).subspan(begin, count);
            if (const auto failed = ask(digests, answers)) return *failed;
        }
        std::vector<JsonValue> shown;
        JsonValue* answer = answers.data();
        for (const LeakedLine& line : part_) {
            take(line, answer, shown);
            answer += line.certain.size() + line.possible.size();
        }
        asked_.clear();
        tokens_.clear();
        part_.clear();
        return items_.show(shown) ? std::nullopt : std::optional(ExitCode::error);
    }

    // Only digests are sent, unless the server refuses them: a digest revokes no admin key that is
    // stronger than the caller's, while the token itself does.
    std::optional<ExitCode> ask(std::span<const Digest> digests, std::vector<JsonValue>& answers) {
        std::vector<std::string> all, tokens, others;
        for (const Digest& digest : digests) {
            all.push_back("sha256:" + to_hex(view_of(digest)));
            const auto token = tokens_.find(digest);
            token == tokens_.end() ? others.push_back(all.back()) : tokens.push_back(token->second);
        }
        bool is_forbidden = false;
        const auto failed =
            ask_by("digests", all, answers, tokens.empty() ? nullptr : &is_forbidden);
        if (!is_forbidden) return failed;
        std::vector<JsonValue> of_tokens, of_others;
        if (const auto code = ask_by("tokens", tokens, of_tokens)) return code;
        if (const auto code = ask_by("digests", others, of_others)) return code;
        auto next_token = of_tokens.begin(), next_other = of_others.begin();
        for (const Digest& digest : digests)
            answers.push_back(std::move(tokens_.contains(digest) ? *next_token++ : *next_other++));
        return std::nullopt;
    }

    // With `is_forbidden`, a 403 is noted there and not reported.
    std::optional<ExitCode> ask_by(const char* member, const std::vector<std::string>& texts,
                                   std::vector<JsonValue>& answers, bool* is_forbidden = nullptr) {
        if (texts.empty()) return std::nullopt;
        RequestBody body(api_.line());
        body.set(member, json_array(texts));
        if (question_.revokes) body.remarks();
        if (!body.problem().empty()) return api_.fail(body.problem(), ExitCode::usage);
        HttpAnswer response = api_.ask(part_of(api_, calls_++, question_.path, body.text()));
        if (is_forbidden && response.status == 403) {
            *is_forbidden = true;
            return ExitCode::not_authorised;
        }
        Understood answer = api_.understand(std::move(response), {"items"});
        if (!answer.value) return answer.exit_code;
        const std::vector<JsonValue>* const items = api_.items_of(*answer.value);
        if (!items) return ExitCode::error;
        const auto is_answered = [&](const JsonValue& item) {
            return item.find(question_.answered) != nullptr;
        };
        if (items->size() != texts.size() || !std::ranges::all_of(*items, is_answered)) {
            return api_.fail("the server's response does not have a result for each item",
                             ExitCode::error);
        }
        answers.insert(answers.end(), items->begin(), items->end());
        return std::nullopt;
    }

    // What came of a line whose answers begin at `answer`: those of keys and of sure tokens.
    void take(const LeakedLine& line, JsonValue* answer, std::vector<JsonValue>& shown) {
        const std::size_t before = shown.size();
        const std::size_t certain = line.certain.size();
        for (std::size_t i = 0; i < certain + line.possible.size(); ++i) {
            const bool is_key = count(answer[i]);
            if (is_key || i < certain) shown.push_back(std::move(answer[i]));
            if (!is_key && i < certain) ++unknown_;
            if (!is_key && i >= certain) unknown_digests_.add(line.possible[i - certain]);
        }
        if (shown.size() > before) return;
        if (line.form == LineForm::malformed) malformed_.add(line.number);
        if (line.form == LineForm::text) ++texts_;
        if (line.form != LineForm::token) return;
        ++unknown_;
        shapeless_.add(line.number);
        shown.push_back(std::move(*answer));
    }

    // Whether the answer is about a key.
    bool count(const JsonValue& answer) {
        if (!question_.revokes) {
            const JsonValue* const key = answer.find("key");
            const bool is_key = key != nullptr && key->kind == JsonKind::object;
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
            api_.fail("the last administrator key was kept; use --force to revoke it too",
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
    RecentDigests unknown_digests_;
    std::vector<LeakedLine> part_;
    std::vector<Digest> asked_;  // of the part, in its order
    std::map<Digest, std::string> tokens_;  // of the part: those with a right checksum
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

ExitCode find_tokens(Api& api) {
    return search(api, finding);
}

ExitCode revoke_tokens(Api& api) {
    return search(api, revoking);
}

}}  // namespace keyledger::tools
