// OCSF 1.8.0: what happens to keys and workspaces is Entity Management (3004), checks and requests
// are API Activity (6003), sign-ins and bad credentials are Authentication (3002), and what happens
// to the ledger is Event Log Activity (1008).

#include "ledger/base/bytes.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/rules/review.hpp"
#include "ledger/rules/typed_row.hpp"
#include "projections/export/event_json.hpp"
#include "projections/export/exported_event.hpp"

#include <algorithm>
#include <map>

namespace keyledger { inline namespace projections {
namespace {

struct OcsfClass {
    std::string_view name;
    std::uint32_t uid;  // of its category in thousands
};
constexpr OcsfClass authentication{"Authentication", 3002};
constexpr OcsfClass entity_management{"Entity Management", 3004};
constexpr OcsfClass api_activity{"API Activity", 6003};
constexpr OcsfClass event_log_activity{"Event Log Activity", 1008};

struct Activity {
    OcsfClass in;
    std::uint32_t id;
    std::string_view name;
};

constexpr Activity created{entity_management, 1, "Create"};
constexpr Activity updated{entity_management, 3, "Update"};
constexpr Activity deleted{entity_management, 4, "Delete"};
constexpr Activity disabled{entity_management, 9, "Disable"};
constexpr Activity suspended{entity_management, 12, "Suspend"};
constexpr Activity resumed{entity_management, 13, "Resume"};
constexpr Activity checked{api_activity, 99, "Check"};
constexpr Activity units_refunded{api_activity, 99, "Refund"};
constexpr Activity log_read{event_log_activity, 99, "Read"};
constexpr Activity log_started{event_log_activity, 6, "Start"};
constexpr Activity log_stopped{event_log_activity, 7, "Stop"};
constexpr Activity log_enabled{event_log_activity, 9, "Enable"};
constexpr Activity log_removed{event_log_activity, 2, "Delete"};
constexpr Activity log_stated{event_log_activity, 99, "Statement"};

bool gives_units_back(const KeysUsed& used) {
    const auto refund = used.is_charge() ? row_as<RefundRow>(used.rows.front()) : std::nullopt;
    return refund && !refund->is_further_part;
}

Activity activity_of(NoticeType notice) {
    switch (notice) {
        case NoticeType::created:
            return created;
        case NoticeType::updated:
        case NoticeType::rotated:
            return updated;
        case NoticeType::suspended:
            return suspended;
        case NoticeType::resumed:
            return resumed;
        case NoticeType::revoked:
            return disabled;
        case NoticeType::expiring:
        case NoticeType::quota_reached:
        case NoticeType::break_glass_used:
        case NoticeType::review_overdue:
        case NoticeType::unused:
        case NoticeType::used_after_end:
            break;
    }
    return log_stated;
}

Activity activity_of(const RequestAnswered& request) {
    const std::string& method = request.method;
    const std::string& route = request.route;
    const bool signs_in = method == "POST" && (route == "/v1/sessions" ||
                                               route == "/v1/sso:finish" || route == "/v1/token");
    if (signs_in || request.status == 401) return {authentication, 1, "Logon"};
    if (method == "GET" || method == "HEAD") return {api_activity, 2, "Read"};
    if (method == "PUT" || method == "PATCH") return {api_activity, 3, "Update"};
    if (method == "DELETE") return {api_activity, 4, "Delete"};
    return {api_activity, 99, "Request"};  // a POST may create, change or only search
}

Activity activity_of(const EventBody& body) {
    return visit(
        Overloaded{
            [](const WorkspaceCreated&) { return created; },
            [](const OneOf<WorkspaceChanged, IdentitySet> auto&) { return updated; },
            []<OfOneKey Fact>(const Fact&) { return activity_of(*Fact::event_kind.notice); },
            [](const PlanSet& set) {
                if (set.action == PlanAction::deleted) return deleted;
                return set.action == PlanAction::created ? created : updated;
            },
            [](const ReviewOpened&) { return created; },
            [](const OfReview auto&) { return updated; },
            [](const KeysUsed& used) { return gives_units_back(used) ? units_refunded : checked; },
            [](const FormatRaised&) { return log_enabled; },
            [](const SettingsStated&) { return log_stated; },
            [](const LedgerStarted&) { return log_started; },
            [](const LedgerStopped&) { return log_stopped; },
            [](const TokenKeySet&) { return log_stated; },
            [](const StatementsPosted&) { return log_stated; },
            [](const HistoryRead&) { return log_read; },
            [](const RequestAnswered& request) { return activity_of(request); },
            [](const OneOf<DetailsRemoved, ValuesErased> auto&) { return log_removed; },
            [](const OneOf<UsageGap, StreamHeadsSealed, LogKeyRotated, TablesDigest, NodeAdded,
                           NodeRemoved, QuotaLeased, QuotaReturned, RetentionSet, UsageSummarized,
                           EventsArchived, ErasureFinished, WebhookSet, NoticeRaised,
                           DeliveriesStated, EdgeGroupSet, EdgeStarted, EdgeStopped, UsageReported,
                           FeedSealed, QuotaRecounted, EventRemoved> auto&) { return log_stated; },
        },
        body);
}

struct Severity {
    std::uint32_t id;
};
constexpr Severity informational{1}, low{2};  // low: the reader decides whether to act

struct Status {
    std::uint32_t id;
    std::string_view name;
};
constexpr Status success{1, "Success"}, failure{2, "Failure"};

// How the activity ended.
struct Ending {
    Status status = success;
    Severity severity = informational;
    std::string code{}, detail{};  // empty: left out
};

// One refused check makes the whole event a failure: whoever looks for refusals must find it, and
// `resources` has the outcome of each row.
Ending ending_of(const KeysUsed& used) {
    std::map<Outcome, std::uint64_t> refused;
    std::uint64_t refused_count = 0, count = 0;
    for (const UseRow& row : used.rows) {
        count += row.count;
        if (row.outcome == Outcome::valid) continue;
        refused[row.outcome] += row.count;
        refused_count += row.count;
    }
    if (refused.empty()) return {};
    Ending ending{.status = failure, .severity = low};
    if (refused.size() == 1) ending.code = to_text(refused.begin()->first);
    ending.detail =
        std::to_string(refused_count) + " of " + std::to_string(count) + " checks were refused:";
    for (const auto& [outcome, times] : refused)
        ending.detail += " " + std::string(to_text(outcome)) + "=" + std::to_string(times);
    return ending;
}

Ending ending_of(const EventBody& body) {
    if (const auto* used = get_if<KeysUsed>(&body)) return ending_of(*used);
    if (const auto* gap = get_if<UsageGap>(&body)) {
        return {.status = failure,
                .severity = low,
                .detail = gap->node == 0 ? "a restore or recovery may have lost events of any type"
                                         : "some checks may not have been recorded"};
    }
    const auto* request = get_if<RequestAnswered>(&body);
    if (!request || !request->is_refused()) return {};
    return {.status = failure, .severity = low, .code = request->cause};
}

// The address that the event came from. Nothing if its checks came from several.
std::optional<std::string_view> source_address(const Event& event) {
    std::optional<std::string_view> shared;
    if (const auto* used = get_if<KeysUsed>(&event.body)) {
        for (const UseRow& row : used->rows) {
            if (row.count == 0) continue;
            if (shared && *shared != row.address.value) return {};
            shared = row.address.value;
        }
    }
    return shared && !shared->empty() ? *shared : event.envelope.actor.address.value;
}

std::int64_t milliseconds(Timestamp time) {
    return time.time_since_epoch().count();
}

class OcsfWriter {
public:
    OcsfWriter(std::string& out, const Event& event, const Activity& activity)
        : writer_(out), event_(event), activity_(activity) {}

    void write(const Digest& leaf_hash, const Uuid& ledger, PersonalData personal) {
        writer_.begin_object();
        write_classification();
        write_metadata(ledger);
        writer_.key("actor").begin_object();
        write_caller();
        writer_.end_object();
        write_source(personal);
        write_class_members();
        std::string whole;
        append_event(whole, event_, leaf_hash, {}, personal);
        writer_.key("unmapped").raw(whole).end_object();
    }

private:
    void write_classification() {
        const std::uint32_t uid = activity_.in.uid;
        writer_.field("class_uid", uid)
            .field("class_name", activity_.in.name)
            .field("category_uid", uid / 1000)
            .field("activity_id", activity_.id)
            .field("activity_name", activity_.name)
            .field("type_uid", uid * 100 + activity_.id)
            .field("time", milliseconds(event_.envelope.time));
        const Ending ending = ending_of(event_.body);
        writer_.field("severity_id", ending.severity.id)
            .field("status_id", ending.status.id)
            .field("status", ending.status.name);
        if (!ending.code.empty()) writer_.field("status_code", ending.code);
        if (!ending.detail.empty()) writer_.field("status_detail", ending.detail);
    }

    void write_metadata(const Uuid& ledger) {
        const Envelope& envelope = event_.envelope;
        writer_.key("metadata")
            .begin_object()
            .field("version", "1.8.0")
            .field("uid", ledger::to_text(envelope.id))
            .field("sequence", envelope.seq)
            .field("event_code", type_name(event_.body))
            .field("log_name", stream_text(envelope.stream))
            .field("tenant_uid", envelope.workspace);
        if (!envelope.request_id.empty()) writer_.field("correlation_uid", envelope.request_id);
        writer_.key("product")
            .begin_object()
            .field("name", "keyledger")
            .field("vendor_name", "keyledger")
            .field("uid", ledger::to_text(ledger))
            .end_object()
            .end_object();
    }

    void write_caller() {
        const Actor& actor = event_.envelope.actor;
        if (const std::optional<ActingIdentity>& identity = actor.identity) {
            const bool is_person = identity->kind == Origin::person;
            writer_.key("user")
                .begin_object()
                .field("uid", to_text(identity->id))
                .field("type", is_person ? "User" : "Workload")
                .field("type_id", is_person ? 1 : 99);
            if (!identity->name.empty()) writer_.field("name", identity->name);
            writer_.end_object();
            if (actor.id != identity->id)
                writer_.key("session").begin_object().field("uid", to_text(actor.id)).end_object();
        } else if (actor.kind == ActorKind::admin_key) {
            writer_.key("user")
                .begin_object()
                .field("uid", to_text(actor.id))
                .field("type", "API Key")
                .field("type_id", 99)
                .end_object();
        } else if (is_anonymous(event_)) {
            writer_.key("user").begin_object().field("name", "anonymous").field("type_id", 0);
            writer_.end_object();
        } else {
            writer_.field("app_name", "keyledger");
        }
    }

    void write_source(PersonalData personal) {
        const std::optional<std::string_view> address = source_address(event_);
        writer_.key("src_endpoint").begin_object();
        if (!address)
            writer_.field("name", "several");
        else if (address->empty())
            writer_.field("name", personal == PersonalData::redacted ? "redacted" : "not recorded");
        else
            writer_.field("ip", *address);
        writer_.end_object();
    }

    void write_class_members() {
        if (const auto* used = get_if<KeysUsed>(&event_.body)) {
            write_checks(*used);
        } else if (const auto* request = get_if<RequestAnswered>(&event_.body)) {
            write_request(*request);
        } else if (activity_.in.uid == entity_management.uid) {
            write_entity();
        } else {
            writer_.field("log_name", "keyledger").field("log_provider", "keyledger");
        }
        const std::string& reason = event_.envelope.reason.value;
        if (reason.empty()) return;
        writer_.field(activity_.in.uid == entity_management.uid ? "comment" : "message", reason);
    }

    void write_request(const RequestAnswered& request) {
        const std::string operation =
            request.route.empty() ? "other" : request.method + ' ' + request.route;
        if (activity_.in.uid == authentication.uid) {
            write_caller();
            writer_.key("service").begin_object().field("name", "keyledger").end_object();
        } else {
            writer_.key("api").begin_object().field("operation", operation).end_object();
            const std::string key = request.of_key == KeyId{} ? "" : to_text(request.of_key);
            writer_.key("resources").begin_array();
            for (const std::string& uid : {key, request.target, request.of_workspace})
                if (!uid.empty()) writer_.begin_object().field("uid", uid).end_object();
            writer_.end_array();
        }
        writer_.key("http_response").begin_object().field("code", std::uint32_t{request.status});
        writer_.end_object()
            .field("count", request.count)
            .field("start_time", milliseconds(request.first))
            .field("end_time", milliseconds(request.last));
    }

    void write_entity() {
        const KeyId* key = key_of(event_.body);
        std::string uid = key ? to_text(*key) : event_.envelope.workspace;
        std::string_view type = key ? "API Key" : "Workspace";
        if (const auto* set = get_if<PlanSet>(&event_.body)) {
            uid += '/' + set->slug;
            type = "Plan";
        }
        if (const ReviewId* review = review_of(event_.body)) {
            uid = to_text(*review);
            type = "Access Review";
        }
        writer_.key("entity")
            .begin_object()
            .field("uid", uid)
            .field("type", type)
            .field("type_id", 99)
            .end_object();
    }

    // All rows in one: which key was checked how often stands in `resources`.
    void write_checks(const KeysUsed& used) {
        const std::string_view operation = gives_units_back(used) ? "refund" : "check";
        writer_.key("api").begin_object().field("operation", operation).key("token");
        writer_.begin_object().field("type", "API Token").field("type_id", 7).end_object();
        writer_.end_object().key("resources").begin_array();
        std::uint64_t count = 0;
        for (const UseRow& row : used.rows) {
            count += row.count;
            writer_.begin_object()
                .field("uid", to_text(row.key))
                .field("type", "API Key")
                .key("data")
                .begin_object()
                .field("outcome", to_text(row.outcome))
                .field("count", row.count);
            if (!row.address.value.empty()) writer_.field("address", row.address.value);
            if (row.derived) writer_.field("derived", true);
            if (row.refunded > 0) writer_.field("refunded", row.refunded);
            if (!row.meters->exceeded.empty()) writer_.field("exceeded", row.meters->exceeded);
            writer_.end_object().end_object();
        }
        writer_.end_array();
        if (used.rows.empty()) return;
        const auto& first = std::ranges::min(used.rows, {}, &UseRow::first);
        const auto& last = std::ranges::max(used.rows, {}, &UseRow::last);
        writer_.field("count", count)
            .field("start_time", milliseconds(first.first))
            .field("end_time", milliseconds(last.last));
    }

    JsonWriter writer_;
    const Event& event_;
    const Activity activity_;
};

}  // namespace

void append_ocsf_event(std::string& out, const Event& event, const Digest& leaf_hash,
                       const Uuid& ledger, PersonalData personal) {
    OcsfWriter(out, event, activity_of(event.body)).write(leaf_hash, ledger, personal);
}

}}  // namespace keyledger::projections
