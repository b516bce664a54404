#include "projections/indexes/statement_rows.hpp"

#include "ledger/base/fields.hpp"
#include "ledger/rules/node_formats.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <string>

namespace keyledger { inline namespace projections {

void fields(auto& io, MaybeConst<StatementTerms> auto& terms) {
    io(terms.plan, terms.time_zone, terms.included);
}

void fields(auto& io, MaybeConst<StatementLine> auto& line) {
    io(line.environment, line.cost, line.adjustments);
}

void fields(auto& io, MaybeConst<Statement> auto& statement) {
    auto& [allowed, credits, refunded, excess, lines, meter_lines] = statement.sums;
    io(statement.from, statement.until, statement.is_extra, statement.terms);
    io(allowed, credits, refunded, excess, lines);
    io.require(statement.from < statement.until);
}

void fields(auto& io, MaybeConst<PlanSpan> auto& span) {
    io(span.plan, span.from, span.until, span.included);
    io(span.units.cost, span.units.from_credits, span.units.overage);
}

// These follow the whole record, and only from format 6, so that older programs read its row.
void split_fields(auto& io, MaybeConst<Statement> auto& statement) {
    io(statement.plan_since, statement.earlier_plans);
    io.up_to(statement.status, KeyStatus::pending);
    for (auto& line : statement.sums.lines) {
        io(line.plan, line.cost_credits, line.cost_overage);
        io(line.adjusted_credits, line.adjusted_overage, line.cost_moved, line.adjusted_moved);
    }
}

void fields(auto& io, MaybeConst<PostedStatement> auto& posted) {
    io(posted.previous_as_of, posted.as_of, posted.statement);
    auto& meters = posted.statement.sums.meter_lines;
    if (io.has_more(1, posted.statement.plan_since || !meters.empty()))
        split_fields(io, posted.statement);
    if (io.has_more(1, !meters.empty())) io(meters);
}

void fields(auto& io, MaybeConst<SavedBook> auto& saved) {
    auto& [customer, final_until, final_as_of, terms, open] = saved.book;
    io(saved.as_of, customer, final_until, final_as_of);
    io.up_to(terms.unit, CalendarUnit::year);
    io(terms.anchor, terms.is_closed, terms.stated, open);
    io.require(terms.unit != CalendarUnit::none && (terms.is_closed || !open.empty()));
    if (!io.has_more(1, terms.has_split)) return;
    io(terms.has_split, terms.is_suspended, terms.expires_at);
    for (auto& statement : open) split_fields(io, statement);
    const auto has_meters = [](const Statement& one) { return !one.sums.meter_lines.empty(); };
    if (!io.has_more(1, std::ranges::any_of(open, has_meters))) return;
    for (auto& statement : open) io(statement.sums.meter_lines);
}

namespace {

std::string book_row(std::string prefix, std::uint64_t number) {
    append_u64(prefix, number);
    return prefix;
}

std::string book_row(std::string prefix, Timestamp time) {
    append_u64(prefix,
               static_cast<std::uint64_t>(std::max(time, Timestamp{}).time_since_epoch().count()));
    return prefix;
}

std::string book_row(std::string prefix, const KeyId& customer) {
    prefix.append(customer.uuid.begin(), customer.uuid.end());
    return prefix;
}

std::string statement_row(const KeyId& customer, Timestamp until) {
    return book_row(book_row("#s", customer), until);
}

std::string statement_end_row(std::string_view workspace, const StatementEnd& end) {
    return book_row(book_row(std::string("#u").append(workspace).append("/"), end.until),
                    end.customer);
}

KeyId customer_in_row(std::string_view bytes) {
    return decode_fields<KeyId>(bytes).value_or(KeyId{});
}

std::uint64_t number_in_row(std::string_view bytes) {
    return decode_leading_fields<std::uint64_t>(bytes, fixed_integers).value_or(0);
}

// The row with the greatest number below `end`.
std::optional<Row> newest_book_row(const EventLog& log, const std::string& prefix, auto end) {
    std::optional<Row> row;
    log.rows_backward(
        Family::access, prefix, book_row(prefix, end),
        [&](std::string_view key, std::string_view value) {
            row = Row{Family::access, std::string(key.substr(prefix.size())), std::string(value)};
            return false;
        });
    return row;
}

bool makes_a_customer(const EventBody& body) {
    if (const auto* created = get_if<KeyCreated>(&body))
        return created->settings.customer_since.has_value();
    const auto* changed = get_if<KeyChanged>(&body);
    return changed && changed->after.customer_since && !changed->before.customer_since;
}

// Other events of that format are written only once the ledger has it.
bool can_bring_split_format(const EventBody& body) {
    return (holds_alternative<FormatRaised>(body) || holds_alternative<WorkspaceCreated>(body) ||
            holds_alternative<WorkspaceChanged>(body)) &&
           format_of(body) >= split_format;
}

}  // namespace

void append_statement_rows(std::vector<Row>& rows, const Event& event) {
    const std::uint64_t seq = event.envelope.seq;
    if (makes_a_customer(event.body))
        rows.push_back({Family::access, book_row("#c", seq), book_row("", *key_of(event.body))});
    if (can_bring_split_format(event.body))
        rows.push_back({Family::access, book_row("#f", seq), {}});
    const auto* posted = get_if<StatementsPosted>(&event.body);
    if (!posted) return;
    rows.push_back({Family::access, book_row("#p", seq), {}});
    if (posted->saved_until != 0)
        rows.push_back({Family::access, book_row("#k", seq), book_row("", posted->saved_until)});
    for (const auto& [customer, previous_as_of, statement] : posted->statements) {
        rows.push_back({Family::access, statement_row(customer, statement.until),
                        encode_fields(PostedStatement{previous_as_of, posted->as_of, statement})});
        const StatementEnd end{statement.until, customer};
        rows.push_back({Family::access, statement_end_row(event.envelope.workspace, end), {}});
    }
    for (const CustomerBook& book : posted->books)
        rows.push_back({Family::access, book_row(book_row("#b", book.customer), seq),
                        encode_fields(SavedBook{posted->as_of, book})});
}

BookMarks stored_book_marks(const EventLog& log, std::uint64_t end) {
    const std::vector<NewCustomer> first = new_customers(log, {0, end}, 1);
    if (first.empty()) return {};
    const std::optional<Row> posted = newest_book_row(log, "#p", end);
    const std::optional<Row> saved = newest_book_row(log, "#k", end);
    return {.posted_seq = posted ? number_in_row(posted->key) : 0,
            .needed_from = saved ? number_in_row(saved->value) : first.front().seq};
}

std::uint64_t split_format_seq(const EventLog& log) {
    std::uint64_t seq = no_end;
    log.rows(Family::access, "#f", book_row("#f", no_end),
             [&](std::string_view key, std::string_view) {
                 seq = number_in_row(key.substr(2));
                 return false;
             });
    return seq;
}

std::vector<NewCustomer> new_customers(const EventLog& log, SeqRange range, std::size_t limit) {
    std::vector<NewCustomer> found;
    log.rows(Family::access, book_row("#c", range.from), book_row("#c", range.until),
             [&](std::string_view key, std::string_view value) {
                 found.push_back({number_in_row(key.substr(2)), customer_in_row(value)});
                 return found.size() < limit;
             });
    return found;
}

std::optional<SavedBook> saved_book(const EventLog& log, const KeyId& customer, std::uint64_t end) {
    const std::optional<Row> row = newest_book_row(log, book_row("#b", customer), end);
    return row ? decode_fields<SavedBook>(row->value) : SavedBook{};
}

std::optional<PostedStatement> statement_ending_at(const EventLog& log, const StatementEnd& end) {
    const auto row = log.row(Family::access, statement_row(end.customer, end.until));
    return row ? decode_fields<PostedStatement>(*row) : std::nullopt;
}

std::optional<PostedStatement> statement_ending_after(const EventLog& log,
                                                      const StatementEnd& end) {
    std::optional<PostedStatement> found;
    log.rows(Family::access, statement_row(end.customer, end.until + Duration(1)),
             statement_row(end.customer, Timestamp::max()),
             [&](std::string_view, std::string_view value) {
                 found = decode_fields<PostedStatement>(value);
                 return false;
             });
    return found;
}

std::optional<PostedStatement> statement_ending_by(const EventLog& log, const StatementEnd& end) {
    const auto row = newest_book_row(log, book_row("#s", end.customer), end.until + Duration(1));
    return row ? decode_fields<PostedStatement>(row->value) : std::nullopt;
}

std::vector<StatementEnd> statement_ends(const EventLog& log, std::string_view workspace,
                                         const StatementEnd& first, Timestamp last,
                                         std::size_t limit) {
    std::vector<StatementEnd> found;
    if (first.until > last) return found;
    const std::string from = statement_end_row(workspace, first);
    log.rows(Family::access, from, statement_end_row(workspace, {last + Duration(1), {}}),
             [&](std::string_view key, std::string_view) {
                 key.remove_prefix(from.size() - u64_bytes - sizeof(Uuid));
                 const Duration until(static_cast<std::int64_t>(number_in_row(key)));
                 found.push_back({Timestamp(until),
                                  customer_in_row(key.substr(std::min(key.size(), u64_bytes)))});
                 return found.size() < limit;
             });
    return found;
}

}}  // namespace keyledger::projections
