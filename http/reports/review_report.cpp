#include "http/reports/review_report.hpp"

#include "http/reports/audit_bundle.hpp"
#include "http/text/json_view.hpp"
#include "ledger/proof/saved_note.hpp"
#include "projections/export/review_json.hpp"
#include "projections/export/value_json.hpp"
#include "projections/integrity/review_proof.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

std::string review_head_json(const ProvedReview& review, const std::string& checkpoint) {
    const Envelope &opening = review.opened.envelope, &closing = review.closed.envelope;
    const auto& terms = get<ReviewOpened>(review.opened.body);
    std::string json;
    JsonWriter writer(json);
    writer.begin_object().field("name", "review").key("review").begin_object();
    writer.field("id", ledger::to_text(terms.review)).field("workspace", opening.workspace);
    write_review_terms(writer, terms);
    write_review_counts(writer, get<ReviewClosed>(review.closed.body).counts);
    write_acting_party(writer.field("openedAt", opening.time).key("openedBy"), &opening);
    write_acting_party(writer.field("signedAt", closing.time).key("signedBy"), &closing);
    write_text_or_null(writer.key("reason"), closing.reason.value);
    write_reviewed_rules(writer, review.rules);
    writer.end_object().field("checkpoint", checkpoint).end_object();
    return json;
}

std::string review_item_json(const ProvedReview::Item& item) {
    const ReviewItem& listed = item.listed;
    std::string json;
    JsonWriter writer(json);
    write_reviewed_key(writer.begin_object(), item.key);
    write_effective_access(writer, item.effective);
    writer.field("listedRevision", listed.listed_revision);
    writer.field("revision", listed.decided_seq ? listed.decided_revision : item.key.revision);
    write_review_decision(writer, item.outcome, &item.decided);
    writer.end_object();
    return json;
}

// Compares two values as JSON: the order of members doesn't matter, and none may be there twice.
bool states_the_same(const JsonValue& shown, const JsonValue& proved) {
    if (shown.kind != proved.kind || shown.truth != proved.truth || shown.text != proved.text ||
        shown.items.size() != proved.items.size())
        return false;
    for (std::size_t i = 0; i < proved.items.size(); ++i) {
        const JsonValue& part = proved.items[i];
        const auto* other =
            proved.kind == JsonKind::object ? shown.find(part.name) : &shown.items[i];
        if (!other || !states_the_same(*other, part)) return false;
    }
    return true;
}

std::string misstated_member(const JsonValue& shown, const JsonValue& proved) {
    for (const JsonValue& member : proved.items) {
        const JsonValue* other = shown.find(member.name);
        if (other && states_the_same(*other, member)) continue;
        if (!other || member.kind != JsonKind::object)
            return "does not match its receipts in `" + member.name + "`";
        return misstated_member(*other, member);
    }
    return "has a field that its receipts don't prove";
}

// Returns nothing unless the documents are a head, items and their count, and nothing else.
std::optional<ReviewReport> saved_review_report(std::vector<JsonValue> documents) {
    if (documents.empty()) return {};
    JsonValue &first = documents.front(), &last = documents.back();
    const JsonValue* head = first.find("report");
    const std::size_t members = documents.size() == 1 ? 3 : 1;
    if (!head || first.items.size() != members || last.items.size() != members) return {};
    ReviewReport report{.head = *head, .items = {}};
    if (documents.size() > 1) {
        std::move(documents.begin() + 1, documents.end() - 1, std::back_inserter(report.items));
    } else {
        const auto items = std::ranges::find(first.items, "items", &JsonValue::name);
        if (items == first.items.end() || items->kind != JsonKind::array) return {};
        report.items = std::move(items->items);
    }
    if (number_at(last, "count") != report.items.size()) return {};
    return report;
}

}  // namespace

std::variant<ReviewReport, std::string> make_review_report(const std::string& checkpoint,
                                                           std::vector<JsonValue> receipts,
                                                           std::span<const VerifierKey> keys) {
    const auto signed_tree = open_checkpoint(as_signed(checkpoint), keys);
    if (!signed_tree) return "the checkpoint is not signed by a known key";
    std::vector<ProvedEntry> entries;
    for (const JsonValue& receipt : receipts)
        if (!read_proved_entry(receipt, entries.emplace_back())) return "a receipt is malformed";
    const auto proved = prove_review(entries, signed_tree->checkpoint.tree);
    if (!proved) return proved.error();
    const auto& review = *proved;

    auto next = receipts.begin();
    const auto with_receipts = [&](const std::string& json, std::size_t count) {
        JsonValue value = parse_answer(json).value_or(json_object()), own = json_array({});
        while (own.items.size() < count) own.items.push_back(std::move(*next++));
        add_member(value, "receipts", std::move(own));
        return value;
    };
    ReviewReport report;
    report.head = with_receipts(review_head_json(review, checkpoint), review.receipts);
    for (const ProvedReview::Item& item : review.items)
        report.items.push_back(with_receipts(review_item_json(item), item.receipts));
    return report;
}

bool begins_report(std::string_view document) {
    // In a key's proof, these quotes could only be around a value.
    constexpr std::string_view name = "\"report\"";
    for (std::size_t at = 0; (at = document.find(name, at)) != document.npos;) {
        at = document.find_first_not_of(" \t\r\n", at + name.size());
        if (at != document.npos && document[at] == ':') return true;
    }
    return false;
}

std::variant<ReviewReport, std::string> verify_review_report(std::vector<JsonValue> documents,
                                                             std::span<const VerifierKey> keys) {
    const std::optional<ReviewReport> shown = saved_review_report(std::move(documents));
    if (!shown) return "the report is incomplete, or has more than its head, items and count";
    if (text_at(shown->head, "name") != "review")
        return "this is not a proof: only the report `review` has receipts";
    std::vector<JsonValue> receipts = items_at(shown->head, "receipts");
    for (const JsonValue& item : shown->items)
        std::ranges::copy(items_at(item, "receipts"), std::back_inserter(receipts));
    auto made = make_review_report(text_at(shown->head, "checkpoint"), std::move(receipts), keys);
    const auto* proved = std::get_if<ReviewReport>(&made);
    if (!proved) return made;
    if (!states_the_same(shown->head, proved->head))
        return "the report's head " + misstated_member(shown->head, proved->head);
    if (shown->items.size() != proved->items.size()) return "the items are not the review's list";
    for (std::size_t i = 0; i < shown->items.size(); ++i) {
        const JsonValue& item = proved->items[i];
        if (!states_the_same(shown->items[i], item))
            return text_at(item, "keyId") + " " + misstated_member(shown->items[i], item);
    }
    return made;
}

std::string effective_cell(const JsonValue& item) {
    if (!item.find("effective")) return "-";
    std::string text;
    for (const JsonValue& grant : items_at(item, "effective")) {
        text += (text.empty() ? "" : " or ") + cell_text(grant.find("scopes"));
        if (!text_at(grant, "workspace").empty())
            text += " in " + cell_text(grant.find("workspace"));
        if (!text_at(grant, "unknown").empty())
            text += " (" + cell_text(grant.find("unknown")) + ")";
    }
    return text.empty() ? "nothing" : text;
}

}}  // namespace keyledger::http
