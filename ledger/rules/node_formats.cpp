#include "ledger/rules/node_formats.hpp"

#include "ledger/values/web_origin.hpp"

#include <algorithm>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

// What needs no event to begin with.
void agree(NodeFormats& formats, const MemberNodes& members) {
    const std::uint32_t read = std::min(read_by_all(formats, members), quota_leases_format);
    formats.agreed = std::max(formats.agreed, read);
}

std::uint32_t format_of_settings(const StatedSettings& settings) {
    std::uint32_t format = settings.quota ? format_of_quota(*settings.quota) : ledger_format_oldest;
    for_each_field<first_extension>([&](const auto& field) {
        if (has_value(field.of(settings))) format = std::max(format, field.format);
    });
    if (settings.quota_override && settings.quota_override->has(QuotaPart::overage))
        format = std::max(format, quota_overage_format);
    if (std::ranges::any_of(settings.allowed_origins, is_app_origin_pattern))
        format = std::max(format, app_origins_format);
    return format;
}

bool needs_split_format(const UseRow& row) {
    const auto& bill = row.billed;
    return row.used_at != Timestamp{} || (row.credits_spent | row.debt_refunded) != 0 ||
           row.meters ||
           (bill && (bill->has_split || bill->from_credits != 0 || bill->overage != 0 ||
                     !bill->refunded_to.empty()));
}

bool needs_split_format(const Statement& statement) {
    return statement.plan_since || !statement.earlier_plans.empty() ||
           statement.status != KeyStatus::active || !statement.sums.meter_lines.empty() ||
           std::ranges::any_of(statement.sums.lines, [](const StatementLine& line) {
               return line != StatementLine{line.environment, line.cost, line.adjustments};
           });
}

}  // namespace

std::uint32_t NodeFormats::of(std::uint64_t node) const {
    const auto found = said.find(node);
    return found == said.end() ? ledger_format_oldest : found->second;
}

std::vector<std::uint64_t> nodes_with_ledger(const NodeFormats& formats,
                                             const MemberNodes& members) {
    std::vector<std::uint64_t> nodes;
    for (const auto& [node, member] : members)
        if (!member.removed) nodes.push_back(node);
    if (nodes.empty())
        for (const auto& said : formats.said) nodes.push_back(said.first);
    return nodes;
}

std::uint32_t read_by_all(const NodeFormats& formats, const MemberNodes& members) {
    std::vector<std::uint32_t> all;
    for (const std::uint64_t node : nodes_with_ledger(formats, members))
        all.push_back(formats.of(node));
    // A node that is still joining has said nothing, but can't start below the ledger's format.
    return std::max(formats.agreed, all.empty() ? ledger_format_oldest : std::ranges::min(all));
}

std::uint32_t format_of(const EventBody& body) {
    return visit([](const auto& fact) { return format_of(fact); }, body);
}

std::uint32_t format_of(const FormatRaised& raised) {
    return raised.format();
}

std::uint32_t format_of(const KeyCreated& created) {
    std::uint32_t format = format_of_settings(created.settings);
    if (!created.old_hash.empty()) format = std::max(format, KeyRehashed::event_kind.format);
    if (created.past) format = std::max(format, key_past_format);
    if (is_identity(created.origin)) format = std::max(format, identity_format);
    if (created.origin != Origin::account) return format;
    const auto& owner = created.settings.owner;
    const bool has_owner = owner.erased || !owner.value.empty();
    return std::max(format, has_owner ? customers_format : limits_format);
}

// Its other new fields appear only with keys that have raised the format already.
std::uint32_t format_of(const KeysUsed& used) {
    for (const UseRow& row : used.rows)
        if (needs_split_format(row)) return split_format;
    if (!used.is_charge()) return ledger_format_oldest;
    return used.rows.front().refunded > 0 ? refunds_format : limits_format;
}

std::uint32_t format_of(const UsageSummarized& summarized) {
    const auto has_split = [](const StatedUse& row) {
        return !row.paid.empty() || !row.use.meters.empty();
    };
    return std::ranges::any_of(summarized.rows, has_split) ? split_format : retention_format;
}

std::uint32_t format_of(const StatementsPosted& posted) {
    for (const FinalStatement& one : posted.statements)
        if (needs_split_format(one.statement)) return split_format;
    for (const CustomerBook& book : posted.books) {
        const BookTerms& terms = book.terms;
        if (terms.has_split || terms.is_suspended || terms.expires_at) return split_format;
        for (const Statement& statement : book.open)
            if (needs_split_format(statement)) return split_format;
    }
    return StatementsPosted::event_kind.format;
}

std::uint32_t format_of(const ValuesErased& erased) {
    return erased.values.empty() ? retention_format : erased_values_format;
}

std::uint32_t format_of(const KeyChanged& changed) {
    std::uint32_t format =
        std::max(format_of_settings(changed.before), format_of_settings(changed.after));
    for (const FieldFacts& field : field_facts)
        if (changed.has(field.setting)) format = std::max(format, field.change_format);
    if (changed.of_account) format = std::max(format, customers_format);
    if (changed.resting_debt != 0) format = std::max(format, split_format);
    return format;
}

std::uint32_t format_of(const KeyCredited& credited) {
    if (!credited.meter.empty()) return meters_format;
    if (credited.spent != 0) return split_format;
    return credited.withdrawn != 0 ? customer_terms_format : KeyCredited::event_kind.format;
}

std::uint32_t format_of(const KeySuspended& suspended) {
    if (suspended.unused) return unused_keys_format;
    return suspended.of_account ? customers_format : ledger_format_oldest;
}

std::uint32_t format_of(const NoticeRaised& raised) {
    if (!raised.limit_name.empty() || !raised.meter.empty()) return meters_format;
    return (bit_of(raised.type) & key_notice_types) != 0 ? webhooks_format : identity_format;
}

std::uint32_t format_of(const WebhookSet& set) {
    if ((set.types & ~key_notice_types) != 0) return identity_format;
    const bool has_options =
        set.secret_id != 0 || set.older_secret || set.has_headers || !set.name.empty();
    return has_options ? webhook_options_format : webhooks_format;
}

std::uint32_t format_of(const ReviewDecided& decided) {
    return decided.effective ? reviewed_rules_format : ReviewDecided::event_kind.format;
}

std::uint32_t format_of(const ReviewClosed& closed) {
    return closed.rules.empty() ? ReviewClosed::event_kind.format : reviewed_rules_format;
}

std::uint32_t format_of(const PlanSet& set) {
    if (set.after.has_quota_overage()) return quota_overage_format;
    for (const PlanTerms* terms : {&set.before, &set.after})
        if (!terms->named_limits.empty() || terms->scopes) return meters_format;
    if (set.after.key_rate_limit || set.recounts_overrides) return customer_terms_format;
    const std::uint32_t least = PlanSet::event_kind.format;
    return set.after.quota ? std::max(least, format_of_quota(*set.after.quota)) : least;
}

std::uint32_t format_of(const WorkspaceCreated& created) {
    return format_of_document(created.document);
}

std::uint32_t format_of(const WorkspaceChanged& changed) {
    return std::max(format_of_document(changed.before), format_of_document(changed.after));
}

void evolve(NodeFormats& formats, const LedgerStarted& started, const MemberNodes& members) {
    const std::uint32_t format = format_in_version(started.version);
    if (members.contains(started.node)) {
        formats.said[started.node] = format;
        agree(formats, members);
        return;
    }
    // A node that has others beside it is always named. This one is alone, and what others said
    // was said of a ledger that its own was made from.
    formats.said = {{started.node, format}};
    formats.agreed = std::max(formats.agreed, std::min(format, quota_leases_format));
}

void evolve(NodeFormats& formats, const NodeRemoved& removed, const MemberNodes& members) {
    formats.said.erase(removed.node);
    agree(formats, members);
}

void evolve(NodeFormats& formats, const Event& event, const MemberNodes& members) {
    const bool did_record = formats.records_requests();
    evolve(formats, event.body, members);
    if (!did_record && formats.records_requests())
        formats.requests_since = {event.envelope.seq, event.envelope.time};
}

}}  // namespace keyledger::ledger
