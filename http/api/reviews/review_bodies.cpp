#include "http/api/reviews/review_bodies.hpp"

#include "http/requests/field_reader.hpp"
#include "ledger/rules/review.hpp"
#include "ledger/values/scope.hpp"

#include <limits>
#include <set>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t review_name_characters_max = 200;

std::optional<KeyDecision> read_key_decision(const JsonValue& value, const Place& place,
                                             FaultNotes& notes) {
    const Members members(value, place, notes, {"keyId", "revision", "decision"});
    std::optional<KeyId> id;
    std::optional<std::uint64_t> revision;
    std::optional<std::size_t> word;
    if (const JsonValue* given = members.required("keyId")) {
        id = parse_key_id(given->text);
        if (!id) notes.add(members.at("keyId"), FieldProblem::not_a_key_id);
    }
    if (const JsonValue* given = members.required("revision")) {
        revision = read_whole_number(*given, members.at("revision"), notes, 1,
                                     std::numeric_limits<std::uint64_t>::max());
    }
    if (const JsonValue* given = members.required("decision"))
        word = read_word(*given, members.at("decision"), notes, {"keep", "revoke"});
    if (!id || !revision || !word) return {};
    return KeyDecision{.id = *id, .revision = *revision, .revokes = *word == 1};
}

}  // namespace

Parsed<NewReviewBody> parse_new_review(std::string_view body, Timestamp now) {
    const auto read = [now](const JsonValue& json, FaultNotes& notes, NewReviewBody& into) {
        const Place root;
        const Members members(
            json, root, notes,
            {"name", "workspace", "dueAt", "environment", "scope", "reason", "force"});
        const auto shaped = [&](const JsonValue* value, auto fits, FieldProblem problem) {
            if (!value) return std::string();
            return read_shaped(*value, members.at(value->name), notes, fits, problem).value_or("");
        };
        ReviewOpened& terms = into.command.opened;
        if (const JsonValue* name = members.required("name")) {
            terms.name = read_text(*name, members.at("name"), notes, review_name_characters_max)
                             .value_or("");
        }
        into.command.workspace =
            shaped(members.required("workspace"), is_slug, FieldProblem::not_a_slug);
        terms.environment =
            shaped(members.optional("environment"), is_name, FieldProblem::not_a_name);
        terms.scope = shaped(members.optional("scope"), is_scope, FieldProblem::not_a_scope);
        if (const JsonValue* due = members.required("dueAt")) {
            const auto time = read_time(*due, members.at("dueAt"), notes, now, TimeRole::future);
            if (time && *time <= now) notes.add(members.at("dueAt"), FieldProblem::time_in_past);
            terms.due_at = time.value_or(now);
        }
        read_remarks(members, notes, into.remarks);
    };
    return read_body<NewReviewBody>(body, read);
}

Parsed<DecisionsBody> parse_decisions(std::string_view body) {
    const auto read = [](const JsonValue& json, FaultNotes& notes, DecisionsBody& into) {
        const Place root;
        const Members members(json, root, notes, {"items", "reason", "force"});
        const Place list = members.at("items");
        const JsonValue* given = members.required("items");
        const auto* items =
            given ? read_array(*given, list, notes, 1, decisions_per_command_max) : nullptr;
        std::set<KeyId> named;
        for (std::size_t i = 0; items && i < items->size(); ++i) {
            const Place place(list, i);
            const auto decision = read_key_decision((*items)[i], place, notes);
            if (!decision) continue;
            if (!named.insert(decision->id).second) notes.add(place, FieldProblem::duplicate_item);
            into.items.push_back(*decision);
        }
        read_remarks(members, notes, into.remarks);
    };
    return read_body<DecisionsBody>(body, read);
}

}}  // namespace keyledger::http
