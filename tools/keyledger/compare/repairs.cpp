#include "tools/keyledger/compare/repairs.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/stored/event_codec.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t ids_in_a_call_max = 10'000;

JsonValue body_with(std::string_view name, JsonValue value) {
    JsonValue body = json_object();
    add_member(body, name, std::move(value));
    return body;
}

class Repairer {
public:
    Repairer(Api& api, const std::string& request_id) : api_(api), request_id_(request_id) {}

    void run(std::vector<PlannedRepair> repairs) {
        const auto is_batched = [](const PlannedRepair& planned) {
            return planned.turn == RepairTurn::key && planned.repair.ends;
        };
        std::map<std::string, std::vector<std::string>> batches;
        for (const PlannedRepair& planned : repairs) {
            if (!is_batched(planned)) continue;
            std::vector<std::string>& ids = batches[planned.workspace];
            if (ids.size() == ids_in_a_call_max) revoke(planned.workspace, std::exchange(ids, {}));
            ids.push_back(planned.id);
        }
        for (const auto& [slug, ids] : batches) revoke(slug, ids);
        std::erase_if(repairs, is_batched);
        std::ranges::stable_sort(repairs, {}, &PlannedRepair::turn);
        for (const PlannedRepair& planned : repairs) repair_one(planned);
    }

    bool has_restricted_all() const { return failures_ == made_up_for_; }

    ExitCode summarize() const {
        return api_.fail(grouped(revoked_) + " revoked" +
                             (restricted_ > 0 ? ", " + grouped(restricted_) + " restricted" : ""),
                         worst_);
    }

private:
    void revoke(const std::string& slug, const std::vector<std::string>& ids) {
        const std::string target = "/v1/workspaces/" + url_encoded(slug) + "/keys:revoke";
        if (send("POST", target, body_with("ids", json_array(ids))) == 200) revoked_ += ids.size();
    }

    void repair_one(const PlannedRepair& planned) {
        const std::string id = url_encoded(planned.id);
        const Repair& repair = planned.repair;
        const std::size_t failures_before = failures_;
        std::size_t* done = &restricted_;
        etag_ = '"' + std::to_string(planned.revision) + '"';
        if (planned.turn == RepairTurn::workspace) {
            send("PATCH", "/v1/workspaces/" + id, repair.patch);
        } else if (planned.turn == RepairTurn::plan) {
            const std::string slug = url_encoded(planned.id.substr(planned.id.find('/') + 1));
            send("PATCH", "/v1/workspaces/" + url_encoded(planned.workspace) + "/plans/" + slug,
                 repair.patch);
        } else if (planned.turn == RepairTurn::webhook) {
            send(repair.ends ? "DELETE" : "PATCH", "/v1/webhooks/" + id, repair.patch);
        } else if (planned.turn == RepairTurn::edge_group) {
            send(repair.ends ? "DELETE" : "PATCH", "/v1/edge-groups/" + id, repair.patch);
        } else if (planned.turn == RepairTurn::invitation) {
            if (send("POST", "/v1/people", repair.patch) == 201 && repair.suspends)
                send("POST", location_ + ":suspend");
        } else if (repair.closes) {
            send("POST", "/v1/keys/" + id + ":close");
        } else if (repair.ends) {
            send("POST", "/v1/keys/" + id + ":revoke");
            done = &revoked_;
        } else {
            restrict_key("/v1/keys/" + id, planned);
        }
        if (failures_ == failures_before)
            ++*done;
        else
            api_.fail(planned.id + " still differs from the other copy", worst_);
    }

    void restrict_key(const std::string& path, const PlannedRepair& planned) {
        const Repair& repair = planned.repair;
        const std::size_t failures_before = failures_;
        bool suspends = repair.suspends;
        // The server refuses some values, such as an expiry before the key's start.
        if (!repair.patch.items.empty()) suspends |= send("PATCH", path, repair.patch) == 400;
        if (!repair.caps.items.empty()) {
            const std::string home = "/v1/workspaces/" + url_encoded(planned.workspace);
            send("PATCH", home + "/customers/" + url_encoded(repair.owner),
                 body_with("overageCaps", repair.caps));
        }
        if (repair.scopes)
            suspends |= send("PUT", path + "/scopes", body_with("scopes", *repair.scopes)) == 400;
        if (suspends && send("POST", path + ":suspend") == 200) {
            if (!repair.suspends || !repair.conflict.empty())
                api_.fail(planned.id + " is suspended, because " +
                              (repair.suspends ? "no value of " + repair.conflict +
                                                     " allows only what both copies do"
                                               : "the ledger refused the other copy's restriction"),
                          ExitCode::success);
            made_up_for_ += failures_ - failures_before;
        }
        if (!repair.ended_versions.empty()) end_older_tokens(path, repair);
        if (!repair.current_token_end) return;
        const Timestamp now = server_time_at(api_.ask(api_.call("GET", "/livez")));
        const Duration grace = std::max(*repair.current_token_end - now, Duration{});
        const JsonValue body = body_with("grace", json_text(ledger::to_text(grace)));
        // Under maxKeyLifetime, a rotation extends the key's life.
        if (send("POST", path + ":rotate", body) == 200 && planned.expiry.kind != JsonKind::null)
            send("PATCH", path, body_with("expiresAt", planned.expiry));
    }

    void end_older_tokens(const std::string& path, const Repair& repair) {
        std::vector<std::string> digests;
        if (repair.keeps_older_token) digests = digests_of(path, repair.ended_versions);
        if (digests.size() == repair.ended_versions.size())
            send("POST", "/v1/tokens:revoke", body_with("digests", json_array(digests)));
        else
            send("POST", path + ":retire");
    }

    // Only the stored bytes of an event have a digest. Leaves out those that it can't read.
    std::vector<std::string> digests_of(const std::string& path,
                                        const std::vector<std::uint64_t>& versions) {
        std::vector<std::string> seqs, digests;
        api_.each_item(path + "/events", {}, [&](const JsonValue& event) {
            const auto version = number_at(value_at(event, "data"), "secretVersion");
            if (version && std::ranges::count(versions, *version) > 0)
                seqs.push_back(value_at(event, "seq").text);
            return std::optional<ExitCode>();
        });
        for (const std::string& seq : seqs) {
            HttpCall call = api_.call("GET", "/v1/ledger/entries/" + url_encoded(seq));
            call.headers.push_back({"Accept", "application/octet-stream"});
            const auto event = decode(api_.ask_patiently(call).body, {});
            if (!event) continue;
            if (const auto* created = get_if<KeyCreated>(&event->body))
                digests.push_back("sha256:" + to_hex(view_of(created->digest)));
            if (const auto* rotated = get_if<KeyRotated>(&event->body))
                digests.push_back("sha256:" + to_hex(view_of(rotated->digest)));
        }
        return digests;
    }

    // Returns the status. A request that sets values is conditional, so that it can't undo a
    // restriction that somebody has added since the comparison.
    int send(const std::string& method, const std::string& target, JsonValue body = json_object()) {
        const std::string done = target.ends_with(":revoke") ? "revoked" : "restricted";
        add_member(body, "reason",
                   json_text(reason_given(api_.line())
                                 .value_or("already " + done + " in another copy of this ledger")));
        HttpCall call = api_.call(method, target, to_json(body));
        call.headers.push_back({"X-Request-Id", request_id_});
        if (method == "PATCH" || method == "PUT") call.headers.push_back({"If-Match", etag_});
        const HttpAnswer answer = api_.ask(call);
        if (method == "DELETE" && answer.status == 204) return answer.status;
        if (const auto understood = api_.understand(answer, {}); !understood) {
            worst_ = understood.error();
            ++failures_;
            return answer.status < 300 ? 0 : answer.status;
        }
        etag_ = answer.header("ETag");
        location_ = answer.header("Location");
        return answer.status;
    }

    Api& api_;
    const std::string& request_id_;
    std::string etag_, location_;
    std::size_t revoked_ = 0, restricted_ = 0, failures_ = 0;
    std::size_t made_up_for_ = 0;  // failures, by a suspension
    ExitCode worst_ = ExitCode::success;
};

}  // namespace

ExitCode run_repairs(Api& api, std::vector<PlannedRepair> repairs, const std::string& request_id) {
    Repairer repairer(api, request_id);
    repairer.run(std::move(repairs));
    return repairer.summarize();
}

bool repair_silently(Api& api, std::vector<PlannedRepair> repairs) {
    const std::string request_id = repair_request_id;
    Repairer repairer(api, request_id);
    repairer.run(std::move(repairs));
    return repairer.has_restricted_all();
}

Timestamp server_time_at(const HttpAnswer& answer) {
    const auto date = answer.date();
    return date ? Timestamp(*date + std::chrono::seconds(1)) : system_clock().now();
}

}}  // namespace keyledger::tools
