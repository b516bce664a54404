#include "tools/keyledger/compare/lost_changes.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/policy/billing.hpp"
#include "ledger/rules/event.hpp"
#include "projections/export/event_json.hpp"
#include "replication/edges/usage_report.hpp"
#include "tools/keyledger/api/api.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// Adds one event to the changes. Its methods return false for data that they don't understand.
struct LossAdder {
    LostChanges& lost;
    const JsonValue& event;
    const JsonValue& data = value_at(event, "data");

    template <class Record>
    Record& stamped(Record& record) const {
        record.workspace = text_at(event, "workspace");
        record.seq = number_at(event, "seq").value_or(0);
        record.time = text_at(event, "time");
        record.reason = text_at(event, "reason");
        return record;
    }
    LostKey& key() const {
        LostKey& changed = stamped(lost.keys[text_at(data, "keyId")]);
        changed.changed_seq = changed.seq;
        return changed;
    }
    LostRecord& workspace() const { return stamped(lost.workspaces[text_at(event, "workspace")]); }

    bool create(LostRecord& record) const {
        record.created = to_json(data);
        return true;
    }
    bool change(LostRecord& record) const {
        for (const JsonValue& old : value_at(data, "before").items)
            if (!record.before.find(old.name)) record.before.items.push_back(old);
        const JsonValue& after = value_at(data, "after");
        for (const JsonValue& member : after.items) put_member(record.after, member.name, member);
        return after.kind == JsonKind::object;
    }
    bool create_workspace() const { return create(workspace()); }
    bool change_workspace() const { return change(workspace()); }
    LostKey& stated_key() const {
        LostKey& stated = key();
        stated.stated_in.push_back(stated.seq);
        return stated;
    }
    bool create_key() const { return create(stated_key()); }
    bool change_key() const { return change(stated_key()); }

    bool rotate() const {
        const auto version = number_at(data, "secretVersion");
        const auto time = time_at(event, "time"), until = time_at(data, "olderValidUntil");
        if (!version || !time || !until) return false;
        key().rotations.push_back({text_at(data, "hint"), *version, *time, *until});
        return true;
    }
    bool set_suspension() const {
        // This ledger suspends unused keys by itself, after warnings of its own.
        if (data.find("suspendedFor")) return list();
        key().suspended = text_at(event, "type") == KeySuspended::event_kind.name;
        return true;
    }
    bool revoke() const {
        key().revoked = true;
        return true;
    }
    // The keys in this ledger still have the balances that a lost adoption took over.
    bool is_carried() const {
        return text_at(event, "requestId").starts_with(carried_request_prefix);
    }
    bool credit() const {
        if (is_carried()) return true;
        const JsonValue* stated = data.find("units");
        const bool is_undone = stated && stated->text.starts_with('-');
        const auto units =
            is_undone ? parse_whole_number(stated->text.substr(1)) : number_at(data, "units");
        LostAmounts& amounts = key().units[text_at(data, "meter")];
        (is_undone ? amounts.withdrawn : amounts.credits) += units.value_or(0);
        return units.has_value();
    }
    bool use() const {
        if (is_carried()) return true;
        const std::vector<JsonValue>& rows = items_at(data, "rows");
        const std::uint64_t flush = decimal_number(text_at(data, "flush")).value_or(0);
        auto& last_costs = lost.runs[lost_run_id(data, "node")].last_costs;
        for (const JsonValue& row : rows) {
            // Any other row without checks is an account's part in what its keys have used.
            const std::string id = text_at(row, "keyId");
            const bool is_charge = data.find("continues")
                                       ? id == lost.last_charged
                                       : &row == rows.data() && row.find("remaining") != nullptr;
            if (is_charge && row.find("meters")) lost.last_charged = id;
            if (number_at(row, "count") == 0U && !is_charge) continue;
            lost.checks += number_at(row, "count").value_or(0);
            for (const auto& [meter, amounts] : amounts_of_row(row)) {
                LostKey& used = lost.keys[id];
                used.units[meter].cost += amounts.cost;
                used.units[meter].refunded += amounts.refunded;
                if (used.time.empty()) stamped(used);
                if (flush > 0) last_costs[flush].emplace_back(KeyAndMeter(id, meter), amounts.cost);
            }
        }
        while (!last_costs.empty() &&
               last_costs.rbegin()->first - last_costs.begin()->first >= usage_request_reports_max)
            last_costs.erase(last_costs.begin());
        return true;
    }
    bool report() const {
        for (const JsonValue& header : items_at(data, "reports")) {
            LostRun& run = lost.runs[lost_run_id(header, "edge")];
            run.reports.insert(number_at(header, "number").value_or(0));
            run.reported_at =
                std::max(run.reported_at, time_at(event, "time").value_or(Timestamp::max()));
        }
        return true;
    }
    bool stop_edge() const {
        lost.runs[lost_run_id(data, "edge")].has_stopped = true_at(data, "clean");
        return true;
    }
    bool set_webhook() const {
        const std::string id = text_at(data, "webhookId");
        if (!id.empty()) stamped(lost.webhooks[id]).after = data;
        return !id.empty();
    }
    bool set_edge_group() const {
        const std::string id = text_at(data, "groupId");
        if (!id.empty()) stamped(lost.edge_groups[id]).after = data;
        return !id.empty();
    }
    bool set_plan() const {
        const std::string slug = text_at(data, "plan");
        const JsonValue& terms = value_at(data, "after");
        const bool is_deleted = text_at(data, "action") == "deleted";
        if (slug.empty() || (!is_deleted && terms.kind != JsonKind::object)) return false;
        LostRecord& plan = stamped(lost.plans[text_at(event, "workspace") + "/" + slug]);
        if (number_at(data, "planRevision") == 1U) {
            plan.created = to_json(terms);
            return true;
        }
        put_member(plan.after, "deleted", is_deleted ? json_truth(true) : JsonValue{});
        // The event also states the terms that it leaves as they were.
        for (const JsonValue& term : terms.items) {
            const JsonValue* const old = value_at(data, "before").find(term.name);
            if (!old || *old != term) put_member(plan.after, term.name, term);
        }
        for (const char* name : {"scopes", "namedLimits"})
            if (!is_deleted && value_at(data, "before").find(name) && !terms.find(name))
                put_member(plan.after, name, {});
        return true;
    }
    bool set_identity() const {
        stamped(lost.identity.emplace()).after = data;
        return true;
    }
    // A backup may have been restored only to be compared. The record of that isn't a lost change.
    bool list_gap() const { return text_at(data, "node") == "0" || list(); }
    bool list() const {
        LostEvent& other = stamped(lost.others.emplace_back());
        other.type = text_at(event, "type");
        other.after = data;
        return true;
    }
};

struct LossRule {
    const EventKind& kind;
    bool (LossAdder::*add)() const = nullptr;  // null for bookkeeping
};

constexpr LossRule loss_rules[] = {
    {WorkspaceCreated::event_kind, &LossAdder::create_workspace},
    {WorkspaceChanged::event_kind, &LossAdder::change_workspace},
    {KeyCreated::event_kind, &LossAdder::create_key},
    {KeyScoped::event_kind, &LossAdder::change_key},
    {KeyChanged::event_kind, &LossAdder::change_key},
    {KeyRotated::event_kind, &LossAdder::rotate},
    {KeySuspended::event_kind, &LossAdder::set_suspension},
    {KeyResumed::event_kind, &LossAdder::set_suspension},
    {KeyRevoked::event_kind, &LossAdder::revoke},
    {KeyCredited::event_kind, &LossAdder::credit},
    {KeysUsed::event_kind, &LossAdder::use},
    {UsageReported::event_kind, &LossAdder::report},
    {EdgeStopped::event_kind, &LossAdder::stop_edge},
    {IdentitySet::event_kind, &LossAdder::set_identity},
    {WebhookSet::event_kind, &LossAdder::set_webhook},
    {EdgeGroupSet::event_kind, &LossAdder::set_edge_group},
    {PlanSet::event_kind, &LossAdder::set_plan},

    {LogKeyRotated::event_kind, &LossAdder::list},
    {ValuesErased::event_kind, &LossAdder::list},
    {ReviewOpened::event_kind, &LossAdder::list},
    {ReviewDecided::event_kind, &LossAdder::list},
    {ReviewClosed::event_kind, &LossAdder::list},
    {FormatRaised::event_kind, &LossAdder::list},
    {RetentionSet::event_kind, &LossAdder::list},
    {EventsArchived::event_kind, &LossAdder::list},
    // The lost usage may be higher than the sum of the checks that the other copy still has.
    {DetailsRemoved::event_kind, &LossAdder::list},
    {UsageGap::event_kind, &LossAdder::list_gap},
    {StatementsPosted::event_kind, &LossAdder::list},

    // A restored ledger is a new cluster.
    {NodeAdded::event_kind},
    {NodeRemoved::event_kind},
    {LedgerStarted::event_kind},
    {LedgerStopped::event_kind},
    {SettingsStated::event_kind},
    {EdgeStarted::event_kind},
    // KeysUsed has the units that were spent.
    {QuotaLeased::event_kind},
    {QuotaReturned::event_kind},
    {QuotaRecounted::event_kind},
    {UsageSummarized::event_kind},
    // The server does this work again.
    {KeyRehashed::event_kind},
    {StreamHeadsSealed::event_kind},
    {FeedSealed::event_kind},
    {TablesDigest::event_kind},
    {ErasureFinished::event_kind},
    {NoticeRaised::event_kind},
    {DeliveriesStated::event_kind},
    // These change nothing.
    {ReviewListed::event_kind},
    {HistoryRead::event_kind},
    {RequestAnswered::event_kind},
    {TokenKeySet::event_kind},
    {EventRemoved::event_kind},
};

constexpr const LossRule* find_loss_rule(std::string_view type) {
    return std::ranges::find(loss_rules, type, [](const LossRule& rule) { return rule.kind.name; });
}

template <class... Facts>
constexpr bool has_all_loss_rules(TypeList<Facts...>) {
    return ((find_loss_rule(Facts::event_kind.name) != std::end(loss_rules)) && ...);
}
static_assert(has_all_loss_rules(AnyFact{}),
              "Say in loss_rules what it means when a restore loses the new event.");

}  // namespace

std::map<std::string, LostAmounts> amounts_of_row(const JsonValue& row) {
    std::map<std::string, LostAmounts> all;
    all[""] = {.cost = number_at(row, "cost").value_or(0),
               .refunded = number_at(row, "refunded").value_or(0)};
    for (const JsonValue& use : items_at(row, "meters")) {
        const std::string meter = text_at(use, "meter"), units = value_at(use, "units").text;
        if (is_built_in_meter(meter)) continue;
        if (units.starts_with('-'))
            all[meter].refunded += parse_whole_number(units.substr(1)).value_or(0);
        else
            all[meter].cost += parse_whole_number(units).value_or(0);
    }
    std::erase_if(all, [](const auto& one) { return one.second.cost + one.second.refunded == 0; });
    return all;
}

bool is_bookkeeping(std::string_view type) {
    const LossRule* const rule = find_loss_rule(type);
    return rule != std::end(loss_rules) && !rule->add;
}

void add_lost_event(LostChanges& lost, const JsonValue& event) {
    const LossAdder adder{lost, event};
    const LossRule* const rule = find_loss_rule(text_at(event, "type"));
    const bool is_known = rule != std::end(loss_rules) &&
                          std::cmp_equal(number_at(event, "version").value_or(1), event_version) &&
                          (!rule->kind.notice || parse_key_id(text_at(adder.data, "keyId")));
    if (is_known && (!rule->add || (adder.*rule->add)())) return;
    adder.list();
    lost.others.back().is_understood = false;
}

JsonValue with_lost_changes(JsonValue here, const LostRecord& lost) {
    if (here.kind == JsonKind::null) here = parse_answer(lost.created).value_or(json_object());
    for (const JsonValue& member : lost.after.items) put_member(here, member.name, member);
    return here;
}

LostRunId lost_run_id(const JsonValue& object, std::string_view node_member) {
    return {text_at(object, node_member), decimal_number(text_at(object, "boot")).value_or(0)};
}

JsonValue object_written_by(const std::function<void(JsonWriter&)>& write) {
    std::string text;
    JsonWriter writer(text);
    write(writer.begin_object());
    writer.end_object();
    return parse_answer(text).value_or(json_object());
}

const JsonValue& value_at(const JsonValue& object, std::string_view name) {
    static const JsonValue null;
    const JsonValue* const member = object.find(name);
    return member ? *member : null;
}

void put_member(JsonValue& object, std::string_view name, JsonValue value) {
    std::erase_if(object.items, [name](const JsonValue& member) { return member.name == name; });
    add_member(object, name, std::move(value));
}

}}  // namespace keyledger::tools
