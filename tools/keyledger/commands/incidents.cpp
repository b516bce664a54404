// `keyledger keys revoke`: what must be quick and right at night.

#include "http/text/wording.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/values/identifiers.hpp"
#include "tools/keyledger/api/curl.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/many_keys.hpp"
#include "tools/keyledger/commands/revocation.hpp"
#include "tools/keyledger/terminal/item_stream.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <set>
#include <span>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t ids_a_call_max = 10'000;

constexpr Column revoked_columns[] = {
    {"ID", "id"},         {"LAST USED", "lastUsedAt"}, {"CHECKS IN 24 H", "usesLast24h.total"},
    {"STATUS", "status"}, {"OWNER", "owner"},          {"NAME", "name"},
};

ExitCode early_end(const Results& results, ExitCode failed) {
    results.show();
    return failed;
}

std::string bulk_path(const Api& api) {
    return "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/keys:revoke";
}

// Why a revocation of an owner's keys found none.
ExitCode none_of_owner(Api& api, const std::string& owner) {
    HttpCall call;
    call.target = "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/keys" +
                  query_text({{"owner", owner}, {"limit", "1"}});
    const HttpAnswer answer = api.ask(call);
    if (answer.status == 403) {
        return api.fail(
            "nothing to revoke: " + owner +
                " has no keys, or all are already revoked (your key needs keys:read to tell which)",
            ExitCode::success);
    }
    const auto page = api.understand(answer, {"items"});
    const std::vector<JsonValue>* const items = page ? api.items_of(*page) : nullptr;
    if (!items) return page ? ExitCode::error : page.error();
    if (items->empty()) return api.fail(owner + " has no keys", ExitCode::not_found);
    return api.fail("all keys of " + owner + " are already revoked", ExitCode::success);
}

// The keys of an owner, in as many calls as it takes.
class OwnerRevocation {
public:
    OwnerRevocation(Api& api, std::string owner)
        : api_(api), owner_(std::move(owner)), items_(api.list_format(), revoked_columns) {}

    ExitCode run(const std::string& whole_body, const std::string& partial_body) {
        HttpAnswer answer = api_.ask(part_of(api_, 0, bulk_path(api_), whole_body));
        const bool in_parts = is_too_much(answer);
        if (in_parts) answer = next_part(partial_body);
        std::uint64_t left = 0;
        for (;; answer = next_part(partial_body)) {
            const auto part = api_.understand(answer, {"items"});
            const std::vector<JsonValue>* const keys = part ? api_.items_of(*part) : nullptr;
            if (!keys) return say_how_far(part ? ExitCode::error : part.error());
            if (!show(*keys)) return ExitCode::error;
            left = number_at(*part, "remaining").value_or(0);
            if (left == 0 || keys->empty()) break;
            print_error(std::to_string(revoked_) + " revoked, " + std::to_string(left) + " left");
        }
        if (revoked_ == 0) return none_of_owner(api_, owner_);
        if (!items_.end()) return ExitCode::error;
        say_spellings();
        if (in_parts || can_ask()) print_error(std::to_string(revoked_) + " revoked");
        return left == 0 ? ExitCode::success : say_how_far(ExitCode::error);
    }

private:
    static bool is_too_much(const HttpAnswer& answer) {
        FaultList faults;
        const std::optional<JsonValue> problem = parse_json(answer.body, faults);
        return answer.status / 100 == 4 && problem && text_at(*problem, "rule") == "too_many_items";
    }

    HttpAnswer next_part(const std::string& body) {
        return api_.ask(part_of(api_, ++parts_, bulk_path(api_), body));
    }

    bool show(const std::vector<JsonValue>& keys) {
        revoked_ += keys.size();
        for (const JsonValue& key : keys) {
            const std::string owner = text_at(key, "owner");
            if (owner != owner_ && spellings_.size() < spellings_named_max)
                spellings_.insert(owner);
        }
        return items_.show(keys);
    }

    // Owners that differ in what nobody sees are one.
    void say_spellings() const {
        std::string named;
        for (const std::string& owner : spellings_)
            named += (named.empty() ? "" : ", ") + ('"' + with_visible_marks(owner) + '"');
        if (!named.empty()) print_error("the owner was also spelled " + named);
    }

    ExitCode say_how_far(ExitCode failed) {
        (void)items_.end();
        if (revoked_ == 0) return failed;
        return api_.fail(
            std::to_string(revoked_) + " were revoked; run the same command again to continue",
            failed);
    }

    static constexpr std::size_t spellings_named_max = 20;

    Api& api_;
    const std::string owner_;
    ItemStream items_;
    std::size_t parts_ = 0;
    std::uint64_t revoked_ = 0;
    std::set<std::string> spellings_;  // others than the one that was asked for
};

ExitCode revoke_of_owner(Api& api) {
    const std::string owner = *api.line().value("owner");
    RequestBody body(api.line());
    body.set("owner", json_text(owner));
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    const std::string what = "all keys of " + owner + " in " + *api.line().value("workspace");
    if (const auto refused = refused_by_person(api, what)) return *refused;
    const std::string whole = body.text();
    if (api.prints_curl()) return api.print_curl(part_of(api, 0, bulk_path(api), whole));
    body.set("partial", json_truth(true));
    return OwnerRevocation(api, owner).run(whole, body.text());
}

// The ids of one call in a workspace, which are one entry in the ledger.
class PartOfIds {
public:
    PartOfIds(Api& api, std::span<const GivenId> ids) : api_(api), ids_(ids) {}

    // What is no id at all is never sent. Says of each what is wrong with it.
    std::vector<std::string> good_ids(ExitCode& worst) const {
        std::vector<std::string> good;
        for (const GivenId& id : ids_) {
            if (parse_key_id(id.text))
                good.push_back(id.text);
            else
                worst = api_.fail(place_of(id) + "is not a key ID; skipped", ExitCode::error);
        }
        return good;
    }

    void say_unknown(const std::vector<JsonValue>& unknown, ExitCode& worst) const {
        std::set<std::string> named;
        for (const JsonValue& id : unknown) named.insert(id.text);
        for (const GivenId& id : ids_)
            if (named.contains(id.text))
                worst = api_.fail(place_of(id) + "no key in the workspace has this ID",
                                  ExitCode::not_found);
    }

private:
    static std::string place_of(const GivenId& id) {
        return id.place + escape_controls(id.text) + ": ";
    }

    Api& api_;
    std::span<const GivenId> ids_;
};

// Ids that are unknown keep no other key from its end.
ExitCode revoke_in_workspace(Api& api, const std::vector<GivenId>& ids) {
    Results results(api, revoked_columns);
    ExitCode worst = ExitCode::success;
    for (std::size_t begin = 0; begin < ids.size(); begin += ids_a_call_max) {
        const std::size_t count = std::min(ids_a_call_max, ids.size() - begin);
        const PartOfIds part(api, std::span(ids).subspan(begin, count));
        const std::vector<std::string> good = part.good_ids(worst);
        if (good.empty()) continue;
        RequestBody body(api.line());
        body.set("ids", json_array(good));
        body.set("skipUnknown", json_truth(true));
        body.remarks();
        if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
        const HttpCall call = part_of(api, begin / ids_a_call_max, bulk_path(api), body.text());
        if (const auto failed = results.take_items(call, "id")) {
            const std::string these = counted(good.size(), "key", "keys");
            api.fail((*failed == ExitCode::unavailable ? "it is unknown whether this batch of "
                                                       : "nothing was revoked in this batch of ") +
                         these + (*failed == ExitCode::unavailable ? " was revoked" : "") +
                         " (a batch is revoked completely or not at all)",
                     *failed);
            return early_end(results, *failed);
        }
        part.say_unknown(results.unknown(), worst);
    }
    if (results.items().empty() && !api.prints_curl() && worst == ExitCode::success) {
        return api.fail("all of these keys are already revoked", ExitCode::success);
    }
    const ExitCode shown = results.end("revoked");
    return worst == ExitCode::success ? shown : worst;
}

// A call for each key. One that fails does not keep the others from their end.
ExitCode revoke_each(Api& api, const std::vector<GivenId>& ids) {
    RequestBody body(api.line());
    body.remarks();
    if (!body.problem().empty()) return api.fail(body.problem(), ExitCode::usage);
    ExitCode worst = ExitCode::success;
    Results results(api, revoked_columns);
    for (std::size_t part = 0; part < ids.size(); ++part) {
        const std::string& id = ids[part].text;
        const std::string target = "/v1/keys/" + url_encoded(id) + ":revoke";
        if (const auto failed = results.take_key(part_of(api, part, target, body.text()))) {
            const bool is_known = *failed != ExitCode::unavailable;
            worst = api.fail(
                id + (is_known
                          ? " was not revoked"
                          : " may or may not be revoked; repeat the command until it succeeds"),
                *failed);
        }
    }
    const ExitCode shown = results.end("revoked");
    return worst == ExitCode::success ? shown : worst;
}

std::string fault_of_revoke(const CommandLine& line) {
    const int ways = (line.has("owner") ? 1 : 0) + (line.has("ids-file") ? 1 : 0) +
                     (line.arguments.empty() ? 0 : 1);
    if (ways != 1) return "which keys? Give key IDs, --ids-file FILE or --owner TEXT";
    const bool needs_workspace = line.has("owner") || line.has("ids-file");
    if (needs_workspace && !line.has("workspace"))
        return "--workspace is missing; for safety, this command ignores KEYLEDGER_WORKSPACE";
    const bool bulk = line.has("workspace") || line.arguments.size() > 1;
    if (line.has("if-match") && bulk)
        return "--if-match works only with a single key and without --workspace";
    return {};
}

}  // namespace

ExitCode revoke_keys(Api& api) {
    const CommandLine& line = api.line();
    const std::string fault = fault_of_revoke(line);
    if (!fault.empty()) return api.fail(fault, ExitCode::usage);
    if (line.has("owner")) return revoke_of_owner(api);
    const std::vector<GivenId> ids = TRY(read_given_ids(api));
    const std::string what =
        ids.size() == 1 ? ids.front().text : counted(ids.size(), "key", "keys");
    if (const auto refused = refused_by_person(api, what)) return *refused;
    return line.has("workspace") ? revoke_in_workspace(api, ids) : revoke_each(api, ids);
}

}}  // namespace keyledger::tools
