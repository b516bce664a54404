#include "tools/keyledger/compare/keys_compare.hpp"

#include "http/api/identity/identity_bodies.hpp"
#include "http/text/wording.hpp"
#include "http/wire/message.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/result.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/sign_in.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/api/own_key.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/compare/bring_back.hpp"
#include "tools/keyledger/compare/edge_copy.hpp"
#include "tools/keyledger/compare/edge_reports.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"
#include "tools/keyledger/compare/lost_sign_on.hpp"
#include "tools/keyledger/compare/lost_units.hpp"
#include "tools/keyledger/compare/other_copy.hpp"
#include "tools/keyledger/compare/repairs.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t events_sifted_at_once = 1000;

// Two copies have the same events up to some point, and none after it. So one request settles a
// batch of shared events, and a binary search finds the point.
class LossSifter {
public:
    LossSifter(Api& api, std::uint64_t newest, std::uint64_t shared_until)
        : api_(api), newest_(newest) {
        lost_.shared_until = shared_until;
    }

    bool take(OtherEvent event) {
        if (is_bookkeeping(event.type)) return true;
        Batch& batch = is_usage(event) ? uses_ : changes_;
        batch.events.push_back(std::move(event));
        if (batch.events.size() == events_sifted_at_once) sift(batch);
        return !failed_;
    }

    Result<LostChanges, ExitCode> finish() {
        sift(changes_);
        sift(uses_);
        for (const auto& [seq, event] : lost_changes_) add_lost_event(lost_, document_of(event));
        if (failed_) return *failed_;
        // Without a shared event, nothing says from where on to look for earlier billings.
        if (lost_.is_exact && lost_.shared_until == 0 && api_.line().has("bill"))
            return api_.fail("--bill needs a copy that begins no later than the backup",
                             ExitCode::usage);
        if (lost_.is_exact && lost_.shared_until == 0)
            api_.fail(
                "the other copy has no event in common with this ledger; if it is an export, "
                "make sure that it begins no later than the backup",
                ExitCode::success);
        if (lost_.shared_until == 0) lost_.shared_until = changes_.lost_from;
        return std::move(lost_);
    }

private:
    struct Batch {
        std::vector<OtherEvent> events;
        std::uint64_t lost_from = std::numeric_limits<std::uint64_t>::max();
    };

    static bool is_usage(const OtherEvent& event) {
        return event.type == KeysUsed::event_kind.name ||
               event.type == UsageReported::event_kind.name;
    }

    // An export may have the newest event first, or be put together from parts that overlap.
    void sift(Batch& batch) {
        std::vector<OtherEvent> events = std::exchange(batch.events, {});
        std::ranges::sort(events, {}, &OtherEvent::seq);
        const auto is_shared = [&](const OtherEvent& event) {
            if (event.seq < batch.lost_from && !failed_ && is_here(event)) return true;
            batch.lost_from = std::min(batch.lost_from, event.seq);
            return false;
        };
        if (events.empty() || is_shared(events.back())) return;
        for (auto at = std::ranges::partition_point(events, is_shared); at != events.end(); ++at) {
            const std::uint64_t seq = at->seq;
            if (&batch == &changes_)
                lost_changes_.emplace(seq, std::move(*at));
            else if (lost_.is_exact && lost_uses_.insert(seq).second)
                add_lost_event(lost_, document_of(*at));
        }
    }

    bool is_here(const OtherEvent& event) {
        HttpCall call = api_.call("GET", "/v1/ledger/entries/" + std::to_string(event.seq));
        call.headers.push_back({"Accept", "application/json"});
        const HttpAnswer answer = api_.ask_patiently(call);
        // Retention never removes a change. Checks are sifted apart from changes, so that this
        // guess can't hide one.
        if (answer.status == 410) return is_usage(event);
        if (answer.status == 404 && event.seq > newest_) return false;
        if (answer.status == 403 || answer.status == 404) {
            lost_.is_exact = false;
            return false;
        }
        const auto here = api_.understand(answer, {"id"});
        if (!here) failed_ = here.error();
        const bool is_same = here && text_at(*here, "id") == text_at(document_of(event), "id");
        if (is_same) lost_.shared_until = std::max(lost_.shared_until, event.seq + 1);
        return is_same;
    }

    JsonValue document_of(const OtherEvent& event) {
        auto document = event.document();
        if (document) return *std::move(document);
        failed_ = api_.fail("event " + std::to_string(event.seq) + " of the other copy is damaged",
                            ExitCode::integrity);
        return {};
    }

    Api& api_;
    std::uint64_t newest_;  // a 404 for an event up to this one means that it is withheld
    Batch changes_, uses_;
    std::map<std::uint64_t, OtherEvent> lost_changes_;
    std::set<std::uint64_t> lost_uses_;
    LostChanges lost_;
    std::optional<ExitCode> failed_;
};

// Also shows, before a copy is read, that the caller gets in.
Result<std::uint64_t, ExitCode> newest_event(Api& api) {
    const HttpAnswer first = api.ask_patiently(api.call("GET", "/v1/workspaces?limit=1"));
    if (first.status != 200) return api.fail(first);
    return decimal_number(first.header("X-Ledger-Seq")).value_or(0);
}

// Finds the events of another copy that the server's ledger lacks.
// `from` is as for read_other_copy. If it returns an exit code, it has printed the reason.
Result<LostChanges, ExitCode> find_lost_changes(Api& api, const std::string& from,
                                                SignedCopy& copy) {
    if (is_edge_copy(from)) {
        TRY(newest_event(api));
        return find_lost_at_edge(api, from, copy);
    }
    auto lost = TRY(find_lost_events(api, std::bind_front(read_other_copy, from)));
    if (api.line().has("bring-back")) TRY(read_signed_ledger(api, from, copy));
    return lost;
}

constexpr std::size_t differences_shown_at_once = 1000;

constexpr Column missing_columns[] = {
    {"ID", "id"},          {"WORKSPACE", "workspace"}, {"MISSING HERE", "missing"},
    {"ALSO LOST", "lost"}, {"CHANGED THERE", "time"},  {"REASON", "reason"},
    {"NAME", "name"},
};

class Comparison {
public:
    Comparison(Api& api, LostChanges lost, const SignedCopy& copy)
        : api_(api),
          lost_(std::move(lost)),
          copy_(copy),
          items_(api.list_format(), missing_columns) {}

    ExitCode run() {
        const HttpAnswer me = api_.ask_patiently(api_.call("GET", "/v1/me"));
        const OwnKey caller = TRY(read_own_key(api_, me));
        caller_ = caller.id;
        now_ = server_time_at(me);
        bound_to_ = caller.bound_to;
        lost_.is_exact &= !bound_to_;
        if (!lost_.is_exact && api_.line().has("bring-back"))
            return api_.fail(
                "--bring-back needs a key that has events:read and isn't bound to a workspace",
                ExitCode::usage);
        if (!lost_.is_exact)
            api_.fail(
                "only the settings and tokens of keys, plans and workspaces are compared; to find "
                "everything, use a key that has events:read and isn't bound to a workspace",
                ExitCode::success);
        compare_all();
        show_found();
        if (failed_) return *failed_;
        return items_.end() ? conclude() : ExitCode::error;
    }

    // Instead of `run`, for a caller who may do everything and has no key. Shows nothing.
    Result<LostRestrictions, ExitCode> restrictions() {
        is_restore_ = true;
        now_ = system_clock().now();
        compare_all();
        if (failed_) return *failed_;
        return LostRestrictions{std::move(repairs_), std::move(repairable_), std::move(manual_)};
    }

private:
    void compare_all() {
        for (const auto& [id, key] : lost_.keys) compare_key(id, key);
        for (const auto& [id, plan] : lost_.plans) compare_plan(id, plan);
        for (const auto& [slug, workspace] : lost_.workspaces) compare_workspace(slug, workspace);
        if (lost_.is_exact) {
            for (const auto& [id, webhook] : lost_.webhooks) compare_webhook(id, webhook);
            for (const auto& [id, group] : lost_.edge_groups) compare_edge_group(id, group);
        }
        if (lost_.identity && lost_.is_exact) compare_identity(*lost_.identity);
        for (const LostEvent& event : lost_.others) list_event(event);
    }

    bool is_withheld(const LostRecord& lost) const {
        return bound_to_ && lost.workspace != *bound_to_;
    }

    // Returns null if the ledger lacks it.
    JsonValue fetch(const std::string& collection, const std::string& id) {
        if (failed_ || id.empty()) return {};
        const HttpAnswer answer =
            api_.ask_patiently(api_.call("GET", collection + url_encoded(id)));
        now_ = server_time_at(answer);
        if (answer.status == 404 && !answer.header("X-Ledger-Seq").empty()) return {};
        auto understood = api_.understand(answer, {"revision"});
        if (understood) return std::move(*understood);
        failed_ = understood.error();
        return {};
    }

    // For workspaces, plans and accounts, which many keys share.
    const InBothCopies& in_both(const std::string& collection, const std::string& id,
                                const auto& records, const std::string& id_prefix = {}) {
        const auto [at, is_new] = fetched_.try_emplace(collection + id);
        InBothCopies& both = at->second;
        if (!is_new) return both;
        both.here = fetch(collection, id);
        const auto lost = records.find(id_prefix + id);
        both.there = lost == records.end() ? both.here : with_lost_changes(both.here, lost->second);
        return both;
    }

    const InBothCopies& plan_in_both(const std::string& workspace, const std::string& slug) {
        return in_both("/v1/workspaces/" + url_encoded(workspace) + "/plans/", slug, lost_.plans,
                       workspace + "/");
    }

    bool is_suspended_there(const std::string& account) {
        const auto lost = lost_.keys.find(account);
        if (lost != lost_.keys.end() && lost->second.suspended.has_value())
            return *lost->second.suspended;
        const auto status = text_at(in_both("/v1/keys/", account, lost_.keys).here, "status");
        return status == "suspended" || status == "expired";
    }

    Difference difference_of(const JsonValue& key, const LostKey& lost) {
        const KeySurroundings around{
            .workspace = in_both("/v1/workspaces/", text_at(key, "workspace"), lost_.workspaces),
            .account = in_both("/v1/keys/", text_at(key, "account"), lost_.keys),
            .other_account = in_both("/v1/keys/", text_at(lost.after, "account"), lost_.keys),
            .plan = std::bind_front(&Comparison::plan_in_both, this, text_at(key, "workspace")),
            .now = now_,
            .is_caller = text_at(key, "id") == caller_,
            .is_other_account_suspended = is_suspended_there(text_at(lost.after, "account"))};
        return key_difference(key, lost, around);
    }

    void compare_key(const std::string& id, const LostKey& lost) {
        const bool is_new = lost_.is_exact && !lost.created.empty();
        const bool is_changed =
            lost.revoked || lost.suspended || !lost.rotations.empty() || !lost.after.items.empty();
        if ((!lost_.is_exact && !is_changed) || is_withheld(lost)) return;
        JsonValue key = is_new ? JsonValue{} : fetch("/v1/keys/", id);
        const bool is_here = key.kind != JsonKind::null;
        Difference difference;
        if (is_restore_ && lost.workspace == system_slug && !has_subject(key))
            block_subject(id, with_lost_changes(key, lost), lost);
        if (!is_here && lost_.is_exact && is_invited(with_lost_changes({}, lost)))
            return compare_invitation(id, lost);
        if (is_here) {
            difference = difference_of(key, lost);
            // Revoking an invitation doesn't block the person who took it in the other copy.
            const bool is_taken_there = has_subject(lost.after) && !has_subject(key);
            if (lost.revoked && is_taken_there && could_sign_in(with_lost_changes(key, lost)))
                difference.leave("blocked", json_truth(true));
        } else if (lost_.is_exact) {
            key = with_lost_changes({}, lost);
            const Resource resource{text_at(value_at(key, "resource"), "kind"), {}};
            const bool is_erased_block = lost.revoked && lacks_block_record(id, key);
            if (is_erased_block || (!lost.revoked && !is_sign_in(lost.workspace, resource)))
                difference.lose("created", key);
            if (is_erased_block) difference.leave("blocked", json_truth(true));
            const bool is_blocked = lost.revoked ? has_subject(key) : lost.suspended == true;
            if (is_blocked && could_sign_in(key))
                difference.leave(lost.revoked ? "revoked" : "suspended", json_truth(true));
            put_member(key, "workspace", json_text(lost.workspace));
        }
        const std::string workspace = text_at(key, "workspace");
        const bool is_admin = workspace == system_slug;
        for (const auto& [meter, units] : lost.units) {
            if (!lost_.is_exact) break;
            const std::string of = meter.empty() ? "" : ":" + meter;
            if (units.net_credits() != 0)
                difference.lose("credits" + of, json_number(std::to_string(units.net_credits())));
            if (units.cost > 0 && !is_admin) difference.lose("usage" + of, json_number(units.cost));
            if (units.refunded > 0) difference.lose("refunds" + of, json_number(units.refunded));
            if (!is_admin && api_.line().value("workspace").value_or(workspace) == workspace)
                note_units({id, meter}, key, lost, is_here);
        }
        const RepairTurn turn = is_admin ? RepairTurn::admin_key : RepairTurn::key;
        report({text_at(key, "origin") == "account" ? "account" : "key", id, workspace,
                id == caller_ ? RepairTurn::caller : turn},
               key, lost, std::move(difference));
    }

    // No request can block somebody whom the ledger doesn't know, except by their address.
    void block_subject(const std::string& id, const JsonValue& person, const LostKey& lost) {
        const JsonValue& subject = value_at(person, "metadata");
        if (text_at(person, "origin") != "person" || !has_subject(person)) return;
        if (!lost.revoked && lost.suspended != true) return;
        const std::string address = text_at(person, "owner");
        for (const JsonValue& other : people_with(address))
            if (keeps_out(other) && value_at(other, "metadata") == subject) return;
        Difference difference;
        if (lost.is_erased) {  // a new record would bring the subject back
            difference.leave("blocked", json_truth(true));
        } else {
            difference.miss("blocked", json_truth(true));
            difference.repair.commands =
                block_of_person(person, is_free(address) ? address : "", now_);
        }
        report({"person", id, lost.workspace}, person, lost, std::move(difference));
    }

    // Whether all people with the address will have ended after the repairs.
    bool is_free(const std::string& address) {
        return std::ranges::all_of(people_with(address), [&](const JsonValue& person) {
            const auto there = lost_.keys.find(text_at(person, "id"));
            return text_at(person, "status") == "revoked" ||
                   time_at(person, "expiresAt").value_or(Timestamp::max()) <= now_ ||
                   (there != lost_.keys.end() && there->second.revoked);
        });
    }

    // Open, taken or ended, an invitation keeps its person from stronger roles. One that has
    // expired from the start does only that, and gives no access.
    void compare_invitation(const std::string& id, const LostKey& lost) {
        const JsonValue key = with_lost_changes({}, lost);
        const std::string address = text_at(key, "owner");
        bool blocks = lost.suspended == true || (lost.revoked && has_subject(key));
        std::string bound = text_at(value_at(key, "resource"), "id");
        // If its workspace is lost too, every role here gives more, as if it were a block.
        const bool lacks_workspace =
            !bound.empty() && fetch("/v1/workspaces/", bound).kind == JsonKind::null;
        if (lacks_workspace) bound = system_slug;
        blocks |= lacks_workspace;
        bool is_repeated = false;
        for (const JsonValue& person : people_with(address)) {
            is_repeated |= is_invited(person) && number_at(person, "seq") >= lost_.shared_until &&
                           (blocks ? keeps_out(person)
                                   : value_at(person, "scopes") == value_at(key, "scopes") &&
                                         text_at(value_at(person, "resource"), "id") == bound);
        }
        Difference difference;
        difference.lose("created", key);
        if (!is_repeated && !lost.is_erased && is_free(address) && address.contains('@') &&
            !items_at(key, "scopes").empty()) {
            difference.miss("invited", json_truth(true));
            if (blocks) difference.miss("suspended", json_truth(true));
            JsonValue& body = difference.repair.patch;
            add_member(body, "email", json_text(address));
            copy_members(body, key, {"scopes"});
            if (!bound.empty()) add_member(body, "workspace", json_text(bound));
            add_member(body, "expiresAt", json_time(now_ - std::chrono::minutes(1)));
            difference.repair.suspends = blocks;
        } else if (!is_repeated && (!blocks || lacks_workspace || could_sign_in(key))) {
            difference.leave(blocks ? "blocked" : "invited", json_truth(true));
        }
        report({"key", id, lost.workspace, RepairTurn::invitation}, key, lost,
               std::move(difference));
    }

    // The usage of a key that this ledger lacks goes to its account.
    void note_units(const KeyAndMeter& of, const JsonValue& key, const LostKey& lost,
                    bool is_here) {
        const auto& [id, meter] = of;
        const LostAmounts& amounts = lost.units.at(meter);
        if (const std::int64_t credits = amounts.net_credits(); credits != 0 && !lost.revoked) {
            if (is_here && text_at(key, "status") != "revoked") units_[of].credits = credits;
            if (!is_here && text_at(key, "account").empty()) orphans_[of].credits = credits;
        }
        if (is_here && amounts.cost > 0) reportable_[of] = amounts.cost;
        if (amounts.cost == amounts.refunded) return;
        const std::string payer = is_here ? id : text_at(key, "account");
        const auto has_customer = [&](const JsonValue& side) {
            const auto& account = in_both("/v1/keys/", text_at(side, "account"), lost_.keys);
            return account.here.find("customerSince") != nullptr;
        };
        if (lost.after.find("owner") && (has_customer(lost.before) || has_customer(lost.after))) {
            unbillable_.push_back(id + " changed its customer, so charge each their part by hand");
            reportable_.erase(of);
            return;
        }
        const bool has_payer =
            is_here || in_both("/v1/keys/", payer, lost_.keys).here.kind != JsonKind::null;
        if (!has_payer) lost_payers_[id] = payer.empty() ? id : payer;
        LostUnits& units = has_payer ? units_[{payer, meter}] : orphans_[{lost_payers_[id], meter}];
        units.used += static_cast<std::int64_t>(amounts.cost - amounts.refunded);
    }

    // This reads all usage since the restore, so only billing waits for it.
    Result<void, ExitCode> discount_reports() {
        if (reportable_.empty()) return {};
        awaited_edges_ = TRY(discount_edge_reports(api_, lost_));
        for (const auto& [id, cost] : reportable_) {
            const LostAmounts& lost = lost_.keys.at(id.first).units.at(id.second);
            if (lost.cost == cost && lost.in_flight == 0) continue;
            units_[id].used -= static_cast<std::int64_t>(cost - lost.cost);
            units_[id].in_flight = lost.in_flight;
        }
        return {};
    }

    ExitCode bring_back(ExitCode repeated) {
        if (!api_.line().has("bring-back")) return ExitCode::success;
        if (repeated != ExitCode::success || unknown_ > 0)
            return api_.fail("nothing was brought back, because restrictions may be missing",
                             ExitCode::error);
        const std::string question = "Make the tokens work that only the other copy has?";
        if (const auto refused = refused_by_person(api_, "bring back", question)) return *refused;
        const auto compare = [this](const JsonValue& key,
                                    const LostKey& lost) -> Result<Difference, ExitCode> {
            Difference difference = difference_of(key, lost);
            if (failed_) return *failed_;
            return difference;
        };
        const BroughtBack back = bring_back_keys(api_, lost_, copy_, wider_, compare);
        std::erase_if(orphans_, [&](const auto& orphan) {
            const auto here = back.ids.find(orphan.first.first);
            if (here == back.ids.end()) return false;
            LostUnits& units = units_[{here->second, orphan.first.second}];
            units.credits += orphan.second.credits;
            units.used += orphan.second.used;
            return true;
        });
        return back.worst;
    }

    static std::set<std::string> payers_in(const UnitsByPayer& all) {
        std::set<std::string> payers;
        for (const auto& [of, units] : all) payers.insert(of.first);
        return payers;
    }

    void note_unbillable() {
        // Each meter of a key has given the same advice.
        unbillable_.erase(std::unique(unbillable_.begin(), unbillable_.end()), unbillable_.end());
        const std::set<std::string> orphans = payers_in(orphans_);
        for (const auto& [id, payer] : lost_payers_)
            if (orphans.contains(payer))
                unbillable_.push_back("this ledger lacks " + id +
                                      ", so charge its usage to its replacement, unless "
                                      "--bring-back --bill does that");
        std::uint64_t in_flight = 0;
        for (const auto& [id, units] : units_) in_flight += units.in_flight;
        if (in_flight == 0) return;
        unbillable_.push_back(
            counted(in_flight, "unit waits", "units wait") +
            " for light edges that may still report them: " + joined(awaited_edges_, ", ") +
            ". Repeat this command when they are connected, or with --edges-gone if they won't be");
    }

    ExitCode bill() {
        const std::string payers =
            counted(payers_in(units_).size(), "key or account", "keys or accounts");
        if (!api_.line().has("bill")) {
            if (units_.empty()) return ExitCode::success;
            return api_.fail(
                "--bill records the lost units of " + payers + ", unless it has already",
                ExitCode::success);
        }
        if (!lost_.is_exact || unknown_ > 0)
            return api_.fail("nothing was billed, because not all events could be compared",
                             ExitCode::error);
        TRY(discount_reports());
        note_unbillable();
        for (const std::string& advice : unbillable_) api_.fail(advice, ExitCode::success);
        if (!units_.empty()) {
            const auto is_final = [](const LostEvent& event) {
                return !items_at(event.after, "final").empty();
            };
            if (std::ranges::any_of(lost_.others, is_final))
                api_.fail(
                    "warning: statements became final in the other copy. If you invoiced "
                    "them, their lost units will be billed again: see docs/operate/restore.md",
                    ExitCode::success);
            const std::string question = "Bill the lost units of " + payers + "?";
            if (const auto refused = refused_by_person(api_, "bill", question)) return *refused;
            const ExitCode billed = bill_lost_units(api_, units_, lost_.shared_until);
            if (billed != ExitCode::success) return billed;
        }
        return unbillable_.empty() ? ExitCode::success : ExitCode::conflict;
    }

    static bool has_subject(const JsonValue& person) {
        return value_at(person, "metadata").find("subject") != nullptr;
    }

    static bool is_invited(const JsonValue& key) {
        return text_at(key, "origin") == "person" && value_at(key, "metadata").find("invited");
    }

    static bool keeps_out(const JsonValue& person) {
        return !text_at(person, "suspendedAt").empty() ||
               (text_at(person, "status") == "revoked" && has_subject(person));
    }

    const std::vector<JsonValue>& people_with(const std::string& address) {
        if (people_) return (*people_)[address];
        people_.emplace();
        const auto take = [this](const JsonValue& person) -> std::optional<ExitCode> {
            (*people_)[text_at(person, "owner")].push_back(person);
            return {};
        };
        const ExitCode read = api_.each_item("/v1/people", {}, take);
        if (read != ExitCode::success) failed_ = read;
        return (*people_)[address];
    }

    // A restore that repeats an erasure creates the same record, if the backup has the block.
    bool lacks_block_record(const std::string& id, const JsonValue& key) {
        const JsonValue& metadata = value_at(key, "metadata");
        return text_at(key, "origin") == "person" &&
               (metadata.find("erasedSubject") || metadata.find("erasedAddress")) &&
               fetch("/v1/keys/", id).kind == JsonKind::null;
    }

    // Unlike a key, a person whom this ledger doesn't know gets in: a sign-in creates them again.
    bool could_sign_in(const JsonValue& key) {
        if (is_restore_ && has_subject(key)) return false;  // see block_subject
        return text_at(key, "origin") == "person" &&
               std::ranges::none_of(people_with(text_at(key, "owner")), keeps_out);
    }

    // A running server's document is left to the caller, whom a narrower one could lock out.
    void compare_identity(const LostRecord& lost) {
        JsonValue here;
        const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
            here = value_at(event, "data");
            return {};
        };
        const ExitCode read = api_.each_item("/v1/events", {{"type", "IdentitySet"}}, take);
        if (read != ExitCode::success) failed_ = read;
        Difference difference;
        if (here.kind == JsonKind::null) {
            difference.lose("created", lost.after);
            here = json_object();
        }
        if (!is_restore_ || !narrow_identity(here, lost.after, difference))
            for (const JsonValue& ours : here.items)
                if (const JsonValue& theirs = value_at(lost.after, ours.name); theirs != ours)
                    difference.leave(ours.name, theirs);
        report({"identity", "document", lost.workspace}, {}, lost, std::move(difference));
    }

    // False if either document isn't understood.
    bool narrow_identity(const JsonValue& here, const JsonValue& there, Difference& difference) {
        const auto parse = [](const JsonValue& json) {
            const std::string text = to_json(json) + std::string(body_slack, '\0');
            return parse_identity(std::string_view(text).substr(0, text.size() - body_slack));
        };
        const auto ours = parse(here), theirs = parse(there);
        if (!ours || !theirs) return false;
        const IdentityDocument both = narrower_identity(
            ours->document, theirs->document,
            [this](const std::string& slug) {
                return fetch("/v1/workspaces/", slug).kind != JsonKind::null;
            },
            [this](const KeyId& key) {
                return fetch("/v1/keys/", to_text(key)).kind != JsonKind::null;
            });
        if (both.sso != ours->document.sso) difference.miss("sso", value_at(there, "sso"));
        if (both.issuers != ours->document.issuers)
            difference.miss("issuers", value_at(there, "issuers"));
        if (both.break_glass != ours->document.break_glass)
            difference.miss("breakGlass", value_at(there, "breakGlass"));
        for (const std::string& part : dropped_sign_on(ours->document, theirs->document, both))
            difference.leave(part, json_truth(true));
        // Only the operator knows at which of the two the restored server will be reached.
        const std::string& url = theirs->document.url;
        if (!url.empty() && !both.url.empty() && url != both.url)
            difference.leave("url", json_text(url));
        difference.repair.commands.emplace_back(SetIdentity{both});
        return true;
    }

    void compare_workspace(const std::string& slug, const LostRecord& lost) {
        if (is_withheld(lost)) return;
        const InBothCopies& both = in_both("/v1/workspaces/", slug, lost_.workspaces);
        Difference difference;
        // One that each copy has created for itself has only its slug in common.
        if (lost_.is_exact && !lost.created.empty())
            difference.lose("created", with_lost_changes({}, lost));
        else if (both.here.kind != JsonKind::null)
            difference = workspace_difference(both.here, lost);
        report({"workspace", slug, slug, RepairTurn::workspace}, both.here, lost,
               std::move(difference));
    }

    void compare_plan(const std::string& id, const LostRecord& lost) {
        if (is_withheld(lost)) return;
        const InBothCopies& both = plan_in_both(lost.workspace, id.substr(id.find('/') + 1));
        const JsonValue changed = lost_.is_exact ? with_lost_changes({}, lost) : lost.after;
        Difference difference;
        if (both.here.kind != JsonKind::null)
            difference = plan_difference(
                both.here, changed, in_both("/v1/workspaces/", lost.workspace, lost_.workspaces));
        else if (lost_.is_exact && !value_at(changed, "deleted").truth)
            difference.lose("created", changed);
        report({"plan", id, lost.workspace, RepairTurn::plan}, both.here, lost,
               std::move(difference));
    }

    void compare_webhook(const std::string& id, const LostRecord& lost) {
        const JsonValue here = fetch("/v1/webhooks/", id);
        Difference difference;
        if (here.kind != JsonKind::null)
            difference = webhook_difference(here, lost, has_replaced_secret(id, lost));
        else if (!value_at(lost.after, "removed").truth)
            difference.lose("created", lost.after);
        report({"webhook", id, text_at(lost.after, "workspace"), RepairTurn::webhook}, here, lost,
               std::move(difference));
    }

    // Whether the webhook still signs with a secret that the other copy has replaced.
    bool has_replaced_secret(const std::string& id, const LostRecord& lost) {
        const std::string theirs = text_at(lost.after, "secretId");
        if (theirs.empty()) return false;
        std::string shared, ours;
        const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
            const JsonValue& data = value_at(event, "data");
            if (text_at(data, "webhookId") != id) return {};
            ours = text_at(data, "secretId");
            if (number_at(event, "seq") < lost_.shared_until) shared = ours;
            return {};
        };
        const ExitCode read = api_.each_item("/v1/events", {{"type", "WebhookSet"}}, take);
        if (read != ExitCode::success) failed_ = read;
        return ours == shared && ours != theirs;
    }

    // The events show the group's state, so the caller needs no further scope.
    void compare_edge_group(const std::string& id, const LostRecord& lost) {
        JsonValue shared, here;
        std::uint64_t revision = 0;
        const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
            if (text_at(value_at(event, "data"), "groupId") != id) return {};
            here = value_at(event, "data");
            put_member(here, "revision", json_number(++revision));
            if (number_at(event, "seq") < lost_.shared_until) shared = here;
            return {};
        };
        const ExitCode read = api_.each_item("/v1/events", {{"type", "EdgeGroupSet"}}, take);
        if (read != ExitCode::success) failed_ = read;
        Difference difference;
        if (revision > 0 && !value_at(here, "removed").truth)
            difference = edge_group_difference(here, lost.after, shared, now_);
        else if (revision == 0 && !value_at(lost.after, "removed").truth)
            difference.lose("created", lost.after);
        report({"edge group", id, "", RepairTurn::edge_group}, here, lost, std::move(difference));
    }

    void list_event(const LostEvent& event) {
        // The ledger moves again when a change needs it.
        if (event.type == FormatRaised::event_kind.name) return;
        if (event.type == ValuesErased::event_kind.name && event.is_understood && lost_.is_exact &&
            !is_restore_ && is_erased_here(event.after))
            return;
        Difference difference;
        if (!event.is_understood) ++unknown_;
        if (!event.is_understood || is_signed_by_replaced_key(event))
            difference.leave(event.type, event.after);
        else if (lost_.is_exact)
            difference.lose(event.type, event.after);
        report({"event", std::to_string(event.seq), event.workspace}, {}, event,
               std::move(difference));
    }

    // Whether this ledger has repeated an erasure, as far as it has the erased events.
    bool is_erased_here(const JsonValue& erasure) {
        const auto parts_of = [this](const JsonValue& data) {
            std::set<std::string> parts;
            for (const JsonValue& key : items_at(data, "keys"))
                if (number_at(key, "from") < lost_.shared_until)
                    parts.insert(text_at(key, "keyId") + ' ' + value_at(key, "from").text);
            for (const JsonValue& value : items_at(data, "values"))
                if (number_at(value, "seq") < lost_.shared_until) parts.insert(to_json(value));
            return parts;
        };
        const auto take = [&](const JsonValue& event) -> std::optional<ExitCode> {
            erased_->merge(parts_of(value_at(event, "data")));
            return {};
        };
        if (!erased_) {
            erased_.emplace();
            const ExitCode read = api_.each_item("/v1/events", {{"type", "ValuesErased"}}, take);
            if (read != ExitCode::success) failed_ = read;
        }
        return std::ranges::includes(*erased_, parts_of(erasure));
    }

    // The signing key may have been replaced because it had leaked.
    bool is_signed_by_replaced_key(const LostEvent& event) {
        if (event.type != LogKeyRotated::event_kind.name) return false;
        const HttpAnswer answer = api_.ask_patiently(api_.call("GET", "/v1/ledger/key"));
        return answer.status != 200 || answer.body.starts_with(text_at(event.after, "before"));
    }

    struct Subject {
        std::string kind, id, workspace;
        RepairTurn turn = RepairTurn::key;
    };

    void report(const Subject& subject, const JsonValue& here, const LostRecord& lost,
                Difference difference) {
        if (failed_ || (difference.missing.empty() && difference.lost.empty())) return;
        if (api_.line().value("workspace").value_or(subject.workspace) != subject.workspace) return;
        JsonValue item = json_object();
        add_member(item, "id", json_text(subject.id));
        add_member(item, "workspace", json_text_or_null(subject.workspace));
        copy_members(item, here, {"name", "owner", "status"});
        add_member(item, "missing", json_array(difference.missing));
        add_member(item, "seq", json_number(lost.seq));
        add_member(item, "time", json_text_or_null(lost.time));
        add_member(item, "reason", json_text_or_null(lost.reason));
        add_member(item, "kind", json_text(subject.kind));
        add_member(item, "manual", json_array(difference.manual));
        add_member(item, "lost", json_array(difference.lost));
        add_member(item, "there", std::move(difference.there));
        if (!is_restore_) found_.push_back(std::move(item));
        if (found_.size() == differences_shown_at_once) show_found();
        other_losses_ += difference.lost.size();
        if (!difference.manual.empty()) wider_.insert(subject.id);
        if (!difference.manual.empty())
            manual_.push_back(subject.kind + " " + subject.id + ": " +
                              joined(difference.manual, ", "));
        if (!difference.has_repair()) return;
        std::erase_if(difference.missing, [&](const std::string& name) {
            return std::ranges::contains(difference.manual, name);
        });
        repairable_.push_back(subject.kind + " " + subject.id + ": " +
                              joined(difference.missing, ", ") +
                              (lost.time.empty() ? "" : " at " + lost.time) + " (seq " +
                              std::to_string(lost.seq) + ")");
        const JsonValue& patch = difference.repair.patch;
        repairs_.push_back({.turn = subject.turn,
                            .id = subject.id,
                            .workspace = subject.workspace,
                            .revision = number_at(here, "revision").value_or(0),
                            .expiry = value_at(patch.find("expiresAt") ? patch : here, "expiresAt"),
                            .repair = std::move(difference.repair)});
    }

    void show_found() {
        if (!found_.empty() && !items_.show(found_)) failed_ = ExitCode::error;
        found_.clear();
    }

    // Names the first restore or recovery after the shared events. Nothing depends on the response.
    void name_loss() {
        const HttpAnswer answer =
            api_.ask_patiently(api_.call("GET", "/v1/events?type=UsageGap&limit=1000&from=" +
                                                    std::to_string(lost_.shared_until)));
        const JsonValue page = parse_answer(answer.body).value_or(json_object());
        for (const JsonValue& event : items_at(page, "items")) {
            const JsonValue& gap = value_at(event, "data");
            if (!gap.find("cause")) continue;
            api_.fail("event " + value_at(event, "seq").text + " of this ledger records a " +
                          text_at(gap, "cause") + "; anything from " + text_at(gap, "from") +
                          " to " + text_at(gap, "until") + " may be missing here",
                      ExitCode::success);
            return;
        }
    }

    ExitCode conclude() {
        if (lost_.is_exact && other_losses_ + repairs_.size() + manual_.size() > 0) name_loss();
        if (lost_.is_exact && lost_.checks > 0)
            api_.fail(counted(lost_.checks, "check is", "checks are") + " only in the other copy",
                      ExitCode::success);
        if (other_losses_ > 0)
            api_.fail(counted(other_losses_, "lost change is", "lost changes are") +
                          " only listed; `-o json` shows the values",
                      ExitCode::success);
        const bool repeats = api_.line().has("revoke");
        const ExitCode repeated = repeat_restrictions();
        const ExitCode brought = bring_back(repeated);
        const ExitCode billed = bill();
        for (const std::string& what : manual_)
            api_.fail("--revoke can't repeat this restriction, so do it yourself: " + what,
                      ExitCode::success);
        if (unknown_ > 0)
            return api_.fail("this version of keyledger doesn't understand " +
                                 counted(unknown_, "event", "events") +
                                 " of the other copy; compare with the version that wrote it",
                             ExitCode::error);
        if (repeated != ExitCode::success) return repeated;
        if (brought != ExitCode::success) return brought;
        if (billed != ExitCode::success) return billed;
        return repeats && !manual_.empty() ? ExitCode::conflict : ExitCode::success;
    }

    ExitCode repeat_restrictions() {
        if (repairs_.empty()) return ExitCode::success;
        const std::string records = counted(repairs_.size(), "item", "items");
        if (!api_.line().has("revoke"))
            return api_.fail("the other copy has revoked or restricted " + records +
                                 "; use --revoke to repeat that here",
                             ExitCode::success);
        const std::string question =
            "Revoke or restrict " + records + "? Revoked keys and tokens can't be brought back.";
        if (const auto refused = refused_by_person(api_, "revoke", question)) return *refused;
        const bool is_marked = api_.line().has("bring-back");
        return run_repairs(api_, std::move(repairs_),
                           is_marked ? mark_of_copy(lost_, copy_) : repair_request_id);
    }

    Api& api_;
    LostChanges lost_;
    const SignedCopy& copy_;
    ItemStream items_;
    std::string caller_;                   // the ID of its key
    std::optional<std::string> bound_to_;  // its workspace
    Timestamp now_{};
    std::map<std::string, InBothCopies> fetched_;                          // by path
    std::vector<JsonValue> found_;                                         // not shown yet
    std::optional<std::map<std::string, std::vector<JsonValue>>> people_;  // by address
    std::optional<std::set<std::string>> erased_;                          // see is_erased_here
    std::vector<PlannedRepair> repairs_;
    bool is_restore_ = false;
    std::vector<std::string> repairable_, manual_, unbillable_, awaited_edges_;
    std::set<std::string> wider_;  // the IDs of the records in `manual_`
    UnitsByPayer units_;
    UnitsByPayer orphans_;                            // of payers that this ledger lacks
    std::map<std::string, std::string> lost_payers_;  // which of them pays for a key
    // The lost costs of keys that this ledger has. It drops what edges report of other keys.
    std::map<KeyAndMeter, std::uint64_t> reportable_;
    std::size_t other_losses_ = 0, unknown_ = 0;
    std::optional<ExitCode> failed_;
};

}  // namespace

Result<LostChanges, ExitCode> find_lost_events(Api& api, const ReadOtherCopy& read,
                                               std::uint64_t shared_until) {
    const std::uint64_t newest = TRY(newest_event(api));
    LossSifter sifter(api, newest, shared_until);
    const auto take = [&sifter](OtherEvent event) { return sifter.take(std::move(event)); };
    if (const auto done = read(take); !done) return say(api.line(), done.error());
    return sifter.finish();
}

Result<LostRestrictions, ExitCode> find_lost_restrictions(Api& api, LostChanges lost) {
    const SignedCopy unused;
    return Comparison(api, std::move(lost), unused).restrictions();
}

ExitCode compare_keys(Api& api) {
    if (api.line().has("bring-back") && !api.line().has("revoke"))
        return api.fail("--bring-back needs --revoke, or tokens could gain access",
                        ExitCode::usage);
    if (api.line().has("edges-gone") && !api.line().has("bill"))
        return api.fail("--edges-gone needs --bill", ExitCode::usage);
    SignedCopy copy;
    auto lost = TRY(find_lost_changes(api, *api.line().value("with"), copy));
    return Comparison(api, std::move(lost), copy).run();
}

}}  // namespace keyledger::tools
