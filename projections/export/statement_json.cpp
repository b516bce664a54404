#include "projections/export/statement_json.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace keyledger { inline namespace projections {
namespace {

// Writes a run of members with one append. A statement has fifty, and a list a million statements.
class MemberRun {
public:
    explicit MemberRun(JsonWriter& writer) : writer_(writer) {}

    MemberRun& number(const auto& name, std::int64_t value) {
        char* const at = begin(name);
        end_ = std::to_chars(at, at + value_bytes_max, value).ptr;
        return *this;
    }
    MemberRun& raw(const auto& name, std::string_view json) {
        end_ = std::copy(json.begin(), json.end(), begin(name));
        return *this;
    }
    MemberRun& text_or_null(const auto& name, std::string_view text) {
        if (text.empty()) return raw(name, "null");
        const auto is_plain = [](char one) { return one > '"' && one != '\\'; };
        if (text.size() + 2 <= value_bytes_max && std::ranges::all_of(text, is_plain))
            return quoted(name, text);
        flush().field(name, text);
        return *this;
    }
    MemberRun& time(const auto& name, Timestamp value) {
        thread_local std::string text;
        text.clear();
        append_rfc3339(text, value);
        return quoted(name, text);
    }
    MemberRun& included(std::int64_t units) {
        return units < 0 ? raw("included", "null") : number("included", units);
    }
    MemberRun& split(const BookedUnits& units) {
        number("fromPlan", units_from_plan(units)).number("fromCredits", units.from_credits);
        return number("overage", units.overage);
    }
    JsonWriter& flush() {
        if (end_ != bytes_.data()) writer_.raw({bytes_.data() + 1, end_});
        end_ = bytes_.data();
        return writer_;
    }

private:
    static constexpr std::size_t value_bytes_max = 80;

    // Returns where the value goes.
    template <std::size_t Size>
    char* begin(const char (&name)[Size]) {
        if (end_ > &bytes_.back() - (Size + 3 + value_bytes_max)) flush();
        return std::copy_n("\":", 2, std::copy_n(name, Size - 1, std::copy_n(",\"", 2, end_)));
    }
    MemberRun& quoted(const auto& name, std::string_view text) {
        char* const at = std::fill_n(begin(name), 1, '"');
        end_ = std::fill_n(std::copy(text.begin(), text.end(), at), 1, '"');
        return *this;
    }

    JsonWriter& writer_;
    std::array<char, 400> bytes_;
    char* end_ = bytes_.data();
};

void write_by_environment(JsonWriter& writer, const StatementSums& sums,
                          std::int64_t StatementLine::*units) {
    writer.begin_object();
    for (auto line = sums.lines.begin(); line != sums.lines.end();) {
        const std::string& environment = line->environment;
        std::int64_t sum = 0;
        for (; line != sums.lines.end() && line->environment == environment; ++line)
            add_booked(sum, (*line).*units);
        if (!environment.empty() && sum != 0) writer.field(environment, sum);
    }
    writer.end_object();
}

void write_statement_lines(JsonWriter& writer, const StatementSums& sums, bool are_adjustments) {
    for (const StatementLine& line : sums.lines) {
        const BookedUnits units = are_adjustments ? line.adjusted() : line.used();
        if (units == BookedUnits{}) continue;
        MemberRun run(writer.begin_object());
        run.text_or_null("plan", line.plan).text_or_null("environment", line.environment);
        run.raw("adjustment", are_adjustments ? "true" : "false").number("cost", units.cost);
        run.split(units).flush().end_object();
    }
}

void write_meters_and_lines(JsonWriter& writer, const Statement& statement) {
    if (statement.sums.meter_lines.empty()) return;
    write_statement_meters(writer, statement);
    writer.key("meterLines").begin_array();
    for (const bool are_adjustments : {false, true}) {
        for (const MeterLine& line : statement.sums.meter_lines) {
            const BookedUnits& units = are_adjustments ? line.adjusted : line.used;
            if (units == BookedUnits{}) continue;
            MemberRun run(writer.begin_object());
            run.text_or_null("meter", line.meter).text_or_null("plan", line.plan);
            run.raw("adjustment", are_adjustments ? "true" : "false").number("cost", units.cost);
            run.split(units).flush().end_object();
        }
    }
    writer.end_array();
}

}  // namespace

std::string statement_id(const KeyId& customer, const Statement& statement) {
    std::string from;
    append_u64(from, static_cast<std::uint64_t>(statement.from.time_since_epoch().count()));
    const std::string_view id(reinterpret_cast<const char*>(customer.uuid.data()),
                              customer.uuid.size());
    const Digest hash = sha256({id, from});
    return "stmt_" + to_hex(view_of(hash).substr(0, 16));
}

[[gnu::flatten]] void write_statement_members(JsonWriter& writer, const Statement& statement) {
    const auto& [plan, time_zone, included] = statement.terms;
    const StatementSums& sums = statement.sums;
    const StatementLine total = total_of_lines(sums);
    MemberRun run(writer);
    run.text_or_null("plan", plan).time("from", statement.from).time("until", statement.until);
    run.text_or_null("timeZone", time_zone).included(included);
    run.number("allowed", sums.allowed).number("cost", total.cost);
    run.number("credits", sums.credits).number("refunded", sums.refunded);
    run.number("adjustments", total.adjustments).number("excess", sums.excess).flush();
    write_by_environment(writer.key("environments"), sums, &StatementLine::cost);
    write_by_environment(writer.key("adjustmentsByEnvironment"), sums, &StatementLine::adjustments);
}

[[gnu::flatten]] void write_statement_split(JsonWriter& writer, const Statement& statement) {
    if (!statement.plan_since) {
        for (const std::string_view name :
             {"fromPlan", "fromCredits", "overage", "status", "plans", "lines"})
            writer.field(name, nullptr);
        return write_meters_and_lines(writer, statement);
    }
    MemberRun run(writer);
    run.split(total_of_lines(statement.sums).used());
    run.text_or_null("status",
                     statement.status == KeyStatus::revoked ? "closed" : to_text(statement.status));
    run.flush().key("plans").begin_array();
    for (const PlanSpan& span : statement_plans(statement)) {
        writer.begin_object();
        run.text_or_null("plan", span.plan).time("from", span.from).time("until", span.until);
        run.included(span.included).number("cost", span.units.cost);
        run.split(span.units).flush().end_object();
    }
    writer.end_array().key("lines").begin_array();
    write_statement_lines(writer, statement.sums, false);
    write_statement_lines(writer, statement.sums, true);
    write_meters_and_lines(writer.end_array(), statement);
}

void write_statement_meters(JsonWriter& writer, const Statement& statement) {
    const std::vector<MeterLine>& lines = statement.sums.meter_lines;
    if (lines.empty()) return;
    writer.key("meters").begin_object();
    for (auto line = lines.begin(); line != lines.end();) {
        MeterLine sum{line->meter};
        for (; line != lines.end() && line->meter == sum.meter; ++line) {
            add_booked(sum.used, line->used);
            add_booked(sum.adjusted, line->adjusted);
        }
        MemberRun run(writer.key(sum.meter).begin_object());
        run.number("cost", sum.used.cost).split(sum.used);
        if (sum.adjusted.cost != 0) run.number("adjustments", sum.adjusted.cost);
        run.flush().end_object();
    }
    writer.end_object();
}

void write_posting_members(JsonWriter& writer, const StatementsPosted& posted) {
    const auto write = [&writer](const KeyId& customer, const Statement& statement) {
        writer.begin_object().field("id", statement_id(customer, statement));
        write_statement_members(writer.field("customer", to_text(customer)), statement);
        // An older event reads as it always has.
        if (statement.plan_since || !statement.sums.meter_lines.empty())
            write_statement_split(writer, statement);
        writer.end_object();
    };
    writer.field("asOf", posted.as_of);
    if (posted.saved_until != 0) writer.field("savedUntil", posted.saved_until);
    writer.key("final").begin_array();
    for (const FinalStatement& one : posted.statements) write(one.customer, one.statement);
    writer.end_array().key("open").begin_array();
    for (const CustomerBook& book : posted.books)
        for (const Statement& statement : book.open) write(book.customer, statement);
    writer.end_array();
}

}}  // namespace keyledger::projections
