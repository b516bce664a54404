#include "projections/export/event_json.hpp"

#include "ledger/rules/lost_history.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/rules/typed_row.hpp"
#include "ledger/stored/personal.hpp"
#include "ledger/values/derived_token.hpp"
#include "ledger/values/old_hash.hpp"
#include "projections/export/edge_json.hpp"
#include "projections/export/identity_json.hpp"
#include "projections/export/notice_json.hpp"
#include "projections/export/review_json.hpp"
#include "projections/export/statement_json.hpp"
#include "projections/export/value_json.hpp"

namespace keyledger { inline namespace projections {
namespace {

// A node or a boot: 64 bits, which a JSON number would not keep everywhere.
std::string number_text(std::uint64_t number) {
    return std::to_string(number);
}

constexpr std::uint32_t redacted_settings = personal_settings | bit_of(Setting::allowed_ranges) |
                                            bit_of(Setting::allowed_origins) |
                                            bit_of(Setting::resource);

// Whether it has a customer's refunds or payments of meters that an earlier event has caused.
bool continues_meters(const Event& event) {
    const auto* used = get_if<KeysUsed>(&event.body);
    return used && event.envelope.command_events == 0 && used->flush.number == 0 &&
           std::ranges::all_of(used->rows, [](const UseRow& row) { return !!row.billed; }) &&
           std::ranges::any_of(used->rows, [](auto& row) { return !row.meters->uses.empty(); });
}

class EventWriter {
public:
    EventWriter(std::string& out, const RowFilter& shows_row, PersonalData personal)
        : writer_(out), shows_row_(shows_row), is_redacted_(personal == PersonalData::redacted) {}

    void write(const Event& event, const Digest& leaf_hash) {
        const Envelope& envelope = event.envelope;
        writer_.begin_object()
            .field("seq", envelope.seq)
            .field("id", ledger::to_text(envelope.id))
            .field("type", type_name(event.body))
            .field("version", event_version)
            .field("time", envelope.time)
            .field("workspace", envelope.workspace)
            .field("stream", stream_text(envelope.stream))
            .field("revision", envelope.stream_revision);
        write_actor(writer_.key("actor"), envelope.actor, is_anonymous(event));
        if (envelope.actor.address.erased) erased_.emplace_back("/actor/address");
        write_text_or_null(writer_.key("requestId"), envelope.request_id);
        erasable("reason", envelope.reason, "/reason");
        writer_.key("data").begin_object();
        visit([&](const auto& body) { members(body); }, event.body);
        if (continues_meters(event)) writer_.field("continues", true);
        if (const auto lost = lost_history_in(event)) write_loss(*lost);
        writer_.end_object();
        writer_.field("leafHash", to_base64(view_of(leaf_hash)));
        write_texts(writer_.key("erased"), erased_);
        if (is_redacted_) writer_.field("redacted", true);
        writer_.end_object();
    }

private:
    // A member that may have been erased, which its place then tells.
    void erasable(std::string_view name, const Erasable& value, std::string_view place) {
        write_text_or_null(writer_.key(name), value.value);
        if (value.erased) erased_.emplace_back(place);
    }

    void members(const WorkspaceCreated& created) {
        write_workspace_members(writer_, created.document);
    }

    void members(const WorkspaceChanged& changed) {
        writer_.key("before").begin_object();
        write_workspace_members(writer_, changed.before, &changed.after);
        writer_.end_object().key("after").begin_object();
        write_workspace_members(writer_, changed.after, &changed.before);
        writer_.end_object();
    }

    void members(const PlanSet& set) {
        writer_.field("plan", set.slug).field("planRevision", set.revision);
        writer_.field("action", to_text(set.action));
        const auto terms = [&](std::string_view name, const PlanTerms& shown) {
            write_plan_terms(writer_.key(name).begin_object(), shown);
            writer_.end_object();
        };
        if (set.action != PlanAction::created) terms("before", set.before);
        if (set.action != PlanAction::deleted) terms("after", set.after);
    }

    void members(const KeyCreated& created) {
        writer_.field("keyId", to_text(created.key)).field("environment", created.environment);
        constexpr std::uint32_t after_scopes =
            bit_of(Setting::resource) | bit_of(Setting::not_before);
        const std::uint32_t shown = ~extension_settings | present_settings(created.settings);
        stated_settings(created.settings, shown & ~after_scopes, "/data/");
        write_texts(writer_.key("scopes"), created.scopes);
        stated_settings(created.settings, after_scopes, "/data/");
        writer_.field("origin", to_text(created.origin)).field("secretVersion", 1);
        write_text_or_null(writer_.key("hint"), created.hint);
        if (!created.old_hash.empty()) writer_.field("oldHash", scheme_in_recipe(created.old_hash));
        write_past(writer_, created.past);
    }

    void members(const KeyScoped& scoped) {
        writer_.field("keyId", to_text(scoped.key)).key("before").begin_object();
        write_texts(writer_.key("scopes"), scoped.before);
        writer_.end_object().key("after").begin_object();
        write_texts(writer_.key("scopes"), scoped.after);
        writer_.end_object();
    }

    void members(const KeyChanged& changed) {
        writer_.field("keyId", to_text(changed.key)).key("before").begin_object();
        stated_settings(changed.before, changed.changed, "/data/before/");
        writer_.end_object().key("after").begin_object();
        stated_settings(changed.after, changed.changed, "/data/after/");
        writer_.end_object();
        if (changed.plan_quota_before || changed.plan_quota_after) {
            writer_.key("planQuota").begin_object();
            write_quota_limit(writer_.key("before"), changed.plan_quota_before);
            write_quota_limit(writer_.key("after"), changed.plan_quota_after);
            writer_.end_object();
        }
        if (changed.window != 0) writer_.field("windowEnd", Timestamp(Duration(changed.window)));
        if (changed.effective_at) writer_.field("effectiveAt", *changed.effective_at);
        if (changed.resting_debt > 0) writer_.field("restingDebt", changed.resting_debt);
        if (changed.of_account) writer_.field("ofAccount", true);
    }

    void members(const KeyCredited& credited) {
        writer_.field("keyId", to_text(credited.key)).field("units", credited.net_units());
        if (!credited.meter.empty()) writer_.field("meter", credited.meter);
    }

    void members(const KeyRotated& rotated) {
        writer_.field("keyId", to_text(rotated.key)).field("secretVersion", rotated.version);
        write_text_or_null(writer_.key("hint"), rotated.hint);
        writer_.field("olderValidUntil", rotated.older_valid_until);
    }

    void members(const KeyRehashed& rehashed) { writer_.field("keyId", to_text(rehashed.key)); }
    void members(const KeySuspended& suspended) {
        writer_.field("keyId", to_text(suspended.key));
        if (suspended.of_account) writer_.field("ofAccount", true);
        if (suspended.unused) writer_.field("suspendedFor", "unused");
    }
    void members(const KeyResumed& resumed) { writer_.field("keyId", to_text(resumed.key)); }
    void members(const KeyRevoked& revoked) { writer_.field("keyId", to_text(revoked.key)); }

    void members(const KeysUsed& used) {
        writer_.field("node", number_text(used.flush.node))
            .field("boot", number_text(used.flush.boot))
            .field("flush", number_text(used.flush.number))
            .key("rows")
            .begin_array();
        std::size_t shown = 0;
        for (const UseRow& row : used.rows) {
            if (!shows_row_ || shows_row_(row)) write_row(row, shown++, used.is_charge());
        }
        writer_.end_array();
    }

    void members(const UsageGap& gap) {
        write_start(gap.node, gap.boot);
        writer_.field("from", gap.from).field("until", gap.until);
    }

    void write_loss(const LostHistory& lost) {
        writer_.field("cause", ledger::to_text(lost.cause)).field("keptEvents", lost.kept);
        if (lost.cause != LossCause::restore) return;
        writer_.key("backup").begin_object();
        writer_.field("made", lost.backup_made).field("size", lost.backup_size).end_object();
    }

    void members(const FormatRaised& e) { writer_.field("format", e.format()); }

    void members(const SettingsStated& stated) {
        write_start(stated.node, stated.boot);
        writer_.key("settings").begin_object();
        for (const auto& [name, value] : stated.settings) writer_.field(name, value);
        writer_.end_object();
    }

    void members(const LedgerStarted& started) {
        write_start(started.node, started.boot);
        writer_.field("version", started.version);
    }

    void members(const LedgerStopped& stopped) { write_start(stopped.node, stopped.boot); }

    void members(const HistoryRead& read) {
        writer_.field("route", read.route);
        write_text_or_null(writer_.key("keyId"),
                           read.of_key == KeyId{} ? std::string() : to_text(read.of_key));
        write_text_or_null(writer_.key("workspace"), read.of_workspace);
        write_text_or_null(writer_.key("filter"), read.filter);
        writer_.field("from", read.from)
            .field("until", read.until)
            .field("events", read.events)
            .field("count", read.count)
            .field("first", read.first)
            .field("last", read.last);
    }

    void members(const RequestAnswered& request) {
        writer_.field("method", request.method).field("route", request.route);
        write_text_or_null(writer_.key("keyId"),
                           request.of_key == KeyId{} ? std::string() : to_text(request.of_key));
        write_text_or_null(writer_.key("workspace"), request.of_workspace);
        write_text_or_null(writer_.key("target"), request.target);
        writer_.field("status", std::uint32_t{request.status});
        write_text_or_null(writer_.key("cause"), request.cause);
        writer_.field("credential", request.credential)
            .field("secretVersion", request.secret_version)
            .field("count", request.count)
            .field("first", request.first)
            .field("last", request.last);
    }

    void members(const StreamHeadsSealed& sealed) {
        writer_.field("root", to_base64(view_of(sealed.root)))
            .field("keys", sealed.keys)
            .field("atSeq", sealed.at_seq);
    }

    void members(const LogKeyRotated& rotated) {
        writer_.field("before", rotated.before).field("after", rotated.after);
    }

    void members(const StatementsPosted& posted) { write_posting_members(writer_, posted); }

    void members(const TokenKeySet& set) {
        const Digest& key = set.public_key;
        const bool is_set = key != Digest{};
        write_text_or_null(writer_.key("kid"), is_set ? token_key_id(key) : "");
        write_text_or_null(writer_.key("publicKey"), is_set ? to_base64url(view_of(key)) : "");
    }

    void members(const TablesDigest& digest) {
        const auto* bytes = reinterpret_cast<const char*>(digest.digest.data());
        writer_.field("atSeq", digest.at_seq)
            .field("digest", to_hex({bytes, digest.digest.size()}));
    }

    void members(const NodeAdded& added) {
        writer_.field("node", number_text(added.node))
            .field("peer", added.peer)
            .field("api", added.api)
            .field("edge", added.edge)
            .field("cosigner", added.cosigner);
    }

    void members(const NodeRemoved& removed) { writer_.field("node", number_text(removed.node)); }

    void members(const QuotaLeased& leased) {
        write_holder(leased.of_key, leased.holder);
        writer_.field("units", leased.units).field("until", leased.until);
    }

    void members(const QuotaReturned& returned) {
        write_holder(returned.of_key, returned.holder);
        writer_.field("units", returned.units).field("spent", returned.spent);
    }

    void members(const QuotaRecounted& recounted) {
        writer_.field("keyId", to_text(recounted.of_key))
            .field("spent", recounted.spent)
            .field("credits", recounted.credits)
            .field("debt", recounted.debt)
            .field("creditsSpent", recounted.credits_spent)
            .field("window", recounted.window);
        if (recounted.new_windows) writer_.field("newWindows", true);
    }

    void members(const RetentionSet& set) {
        write_kept(writer_.key("details"), set.uses);
        write_kept(writer_.key("reads"), set.reads);
        writer_.field("archive", set.needs_archive ? "required" : "optional");
    }

    void members(const UsageSummarized& summarized) {
        writer_.field("isComplete", summarized.next == 0).key("keys").begin_array();
        for (const StatedUse& row : summarized.rows) write_stated(row);
        writer_.end_array();
    }

    void write_stated(const StatedUse& row) {
        writer_.begin_object()
            .field("keyId", to_text(row.key))
            .field("total", row.use.total)
            .field("lastSeq", row.use.last_seq)
            .field("lastUsedAt", row.use.last_used_at)
            .key("days")
            .begin_array();
        for (const DayOfUse& use : row.days) {
            writer_.begin_object()
                .field("day", use.day)
                .field("outcome", to_text(use.outcome))
                .field("count", use.count)
                .field("cost", use.cost);
            if (use.refunded > 0) writer_.field("refunded", use.refunded);
            if (use.excess > 0) writer_.field("excess", use.excess);
            writer_.end_object();
        }
        writer_.end_array();
        if (!row.paid.empty()) write_paid_days(row.paid);
        write_balances(row.use.meters.all());
        writer_.end_object();
    }

    void write_row_meters(const RowMeters& row) {
        if (!row.exceeded.empty()) writer_.field("exceeded", row.exceeded);
        write_balances(row.balances);
        if (row.uses.empty()) return;
        writer_.key("meters").begin_array();
        for (const MeterUse& use : row.uses) {
            writer_.begin_object().field("meter", use.meter).field("units", use.units);
            if (use.places != 0) writer_.field("spent", use.places);
            if (use.from_credits != 0) writer_.field("fromCredits", use.from_credits);
            if (use.overage != 0) writer_.field("overage", use.overage);
            if (use.used_at != Timestamp{}) writer_.field("usedAt", use.used_at);
            writer_.end_object();
        }
        writer_.end_array();
    }

    void write_balances(std::span<const MeterBalance> balances) {
        if (balances.empty()) return;
        writer_.key("balances").begin_array();
        for (const MeterBalance& balance : balances) {
            writer_.begin_object().field("meter", balance.meter).field("credits", balance.credits);
            writer_.key("windows").begin_array();
            for (const MeterCount& count : balance.counts) {
                writer_.begin_object().field("used", count.used);
                if (count.window != 0) writer_.field("end", Timestamp(Duration(count.window)));
                if (count.from_credits != 0) writer_.field("fromCredits", count.from_credits);
                if (count.overage != 0) writer_.field("overage", count.overage);
                if (count.awaits_recount) writer_.field("awaitsRecount", true);
                writer_.end_object();
            }
            writer_.end_array().end_object();
        }
        writer_.end_array();
    }

    void write_billed_sums(const BilledUse& bill) {
        writer_.field("allowed", bill.checks)
            .field("units", bill.units)
            .field("refunded", bill.refunded)
            .field("refundedLate", bill.refunded_late);
        if (bill.has_split) write_split(bill);
    }

    // It adds nothing to the customer's sums.
    void write_trade(BilledUse bill) {
        write_billed_sums(BilledUse{.has_split = true});
        bill.refunded_late = 0;
        writer_.key("traded").begin_object();
        write_split(bill);
        writer_.end_object();
    }

    void write_paid_days(const std::vector<PaidDay>& days) {
        writer_.key("paid").begin_array();
        for (const auto& [day, units] : days) {
            writer_.begin_object().field("day", day);
            write_text_or_null(writer_.key("environment"), units.environment);
            write_split(units.from_plan, units.from_credits, units.overage);
            if (units.is_change()) writer_.field("usedAt", units.used_at);
            if (units.is_opening) writer_.field("opening", true);
            writer_.end_object();
        }
        writer_.end_array();
    }

    void write_split(std::int64_t from_plan, std::int64_t from_credits, std::int64_t overage) {
        writer_.field("fromPlan", from_plan)
            .field("fromCredits", from_credits)
            .field("overage", overage);
    }

    void write_split(const BilledUse& bill) {
        // Unsigned, so that the numbers of a forged event can't overflow.
        const std::uint64_t from_plan = bill.units - bill.refunded - bill.refunded_late -
                                        static_cast<std::uint64_t>(bill.from_credits) -
                                        static_cast<std::uint64_t>(bill.overage);
        write_split(static_cast<std::int64_t>(from_plan), bill.from_credits, bill.overage);
    }

    void members(const DetailsRemoved& removed) {
        writer_.field("details", removed.details == Details::uses ? "uses" : "reads")
            .field("until", removed.until)
            .field("before", removed.before);
    }

    void members(const EventsArchived& archived) {
        writer_.field("until", archived.until).field("label", archived.label);
    }

    void members(const ValuesErased& erased) {
        writer_.key("keys").begin_array();
        for (const ErasedKey& key : erased.keys) {
            writer_.begin_object()
                .field("keyId", to_text(key.key))
                .field("from", key.from)
                .field("until", key.until)
                .end_object();
        }
        writer_.end_array();
        if (erased.values.empty()) return;
        writer_.key("values").begin_array();
        for (const ErasedValue& value : erased.values) {
            writer_.begin_object()
                .field("seq", value.seq)
                .field("time", value.time)
                .field("name", personal_name(value.ordinal))
                .field("row", value.row)
                .end_object();
        }
        writer_.end_array();
    }

    void members(const ErasureFinished& finished) {
        writer_.field("node", number_text(finished.node)).field("until", finished.until);
    }

    void members(const WebhookSet& set) {
        write_webhook_members(writer_, set);
        if (set.url.erased) erased_.emplace_back("/data/url");
    }

    void members(const IdentitySet& set) { write_identity_members(writer_, set.document); }
    void members(const NoticeRaised& raised) { write_notice_members(writer_, raised); }
    void members(const DeliveriesStated& stated) { write_delivery_members(writer_, stated); }

    template <OneOf<EdgeGroupSet, EdgeStarted, EdgeStopped, UsageReported, FeedSealed> Fact>
    void members(const Fact& fact) {
        write_edge_members(writer_, fact);
    }

    void members(const OfReview auto& fact) { write_review_members(writer_, fact); }

    void members(const EventRemoved&) {}

    // "90d"; null: for ever.
    static void write_kept(JsonWriter& writer, Duration kept) {
        write_text_or_null(writer, kept == Duration{} ? std::string() : ledger::to_text(kept));
    }

    void write_holder(const KeyId& key, const LeaseTag& holder) {
        writer_.field("keyId", to_text(key));
        write_start(holder.node, holder.boot);
        writer_.field("number", number_text(holder.number));
    }

    void write_start(std::uint64_t node, std::uint64_t boot) {
        writer_.field("node", number_text(node)).field("boot", number_text(boot));
    }

    // Writes the fields in the set `which`, and notes the erased ones under the pointer `place`.
    void stated_settings(const StatedSettings& settings, std::uint32_t which,
                         std::string_view place) {
        const std::uint32_t hidden = is_redacted_ ? which & redacted_settings : 0;
        write_settings(writer_, settings, which & ~hidden);
        for_each_field([&]<class Field>(const Field& field) {
            if (field.is_in(hidden)) write_text_or_null(writer_.key(field.name), "");
            if constexpr (Field::is_personal) {
                if (field.is_in(which) && field.of(settings).erased)
                    erased_.emplace_back(place).append(field.name);
            }
        });
    }

    void write_row(const UseRow& row, std::size_t index, bool is_charge) {
        writer_.begin_object()
            .field("keyId", to_text(row.key))
            .field("secretVersion", row.secret_version)
            .field("outcome", to_text(row.outcome));
        write_text_or_null(writer_.key("scope"), row.scope);
        write_text_or_null(writer_.key("resource"), row.resource);
        erasable("address", row.address, "/data/rows/" + std::to_string(index) + "/address");
        writer_.field("count", row.count)
            .field("spent", row.spent)
            .field("cost", row.cost)
            .field("first", row.first)
            .field("last", row.last)
            .field("total", row.total)
            .field("prevSeq", row.prev_seq);
        if (row.derived) writer_.field("derived", true);
        if (row.overdrawn) writer_.field("overdrawn", true);
        if (row.charged) writer_.field("window", row.window).field("beyondLimit", row.beyond_limit);
        if (row.excess > 0) writer_.field("excess", row.excess);
        if (row.window != 0 && !row.charged)
            writer_.field("windowEnd", Timestamp(Duration(row.window)));
        if (is_charge) writer_.field("remaining", row.balance.remaining);
        if (row.refunded > 0)
            writer_.field("refunded", row.refunded).field("recredited", row.recredited);
        if (row.unrestored > 0) writer_.field("unrestored", row.unrestored);
        if (row.credits_spent != 0) writer_.field("creditsSpent", row.credits_spent);
        if (row.debt_refunded != 0) writer_.field("debtRefunded", row.debt_refunded);
        if (row.is_of_removed_day())
            writer_.field("reportedAt", row.used_at);
        else if (row.used_at != Timestamp{})
            writer_.field("usedAt", row.used_at);
        if (row.meters) write_row_meters(*row.meters);
        if (const auto& billed = row.billed) {
            writer_.key("billed").begin_object();
            write_text_or_null(writer_.key("environment"), billed->named_environment());
            if (!billed->refunded_to.empty())
                write_text_or_null(writer_.key("unitsEnvironment"), billed->environment);
            if (is_trade(*billed))
                write_trade(*billed);
            else
                write_billed_sums(*billed);
            writer_.end_object();
        }
        writer_.end_object();
    }

    JsonWriter writer_;
    const RowFilter& shows_row_;
    bool is_redacted_;
    std::vector<std::string> erased_;
};

}  // namespace

void redact(Event& event) {
    clear_erasable_values(event);
    if (auto& identity = event.envelope.actor.identity) identity->name.clear();
    if (auto* used = get_if<KeysUsed>(&event.body)) {
        for (UseRow& row : used->rows) row.resource.clear();
    } else if (auto* read = get_if<HistoryRead>(&event.body)) {
        read->filter.clear();
    }
}

void append_event(std::string& out, const Event& event, const Digest& leaf_hash,
                  const RowFilter& shows_row, PersonalData personal) {
    EventWriter(out, shows_row, personal).write(event, leaf_hash);
}

}}  // namespace keyledger::projections
