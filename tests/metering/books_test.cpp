// What the model's ledger never meets: the move to format 6, and statements at their largest.

#include "ledger/stored/event_codec.hpp"
#include "projections/history/running_period.hpp"
#include "projections/replay/snapshot.hpp"
#include "projections/statements/customer_book.hpp"
#include "projections/statements/period_lines.hpp"
#include "projections/statements/statement_search.hpp"
#include "tests/support/limit_commands.hpp"
#include "tests/support/old_events.hpp"
#include "tests/support/random_history.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <map>
#include <string>

namespace keyledger::books_test {
namespace {

using namespace std::chrono_literals;

constexpr Timestamp first_of(int month) {
    return std::chrono::sys_days(2040y / month / 1);
}

BookTerms terms_on(const std::string& plan) {
    return {.stated = {plan, "UTC", 100}, .has_split = true};
}

UseRow row_at(Timestamp time, BilledUse use) {
    UseRow row;
    row.first = time;
    use.has_split = true;
    row.billed = std::move(use);
    return row;
}

// One customer on a ledger that begins in format 5.
class Shop {
public:
    Shop() {
        builder_.clear();
        begin_in_format_5(builder_.growing(), clock_.now());
        commit(CreateWorkspace{document("w0")});
        for (const char* zone : {"UTC", "America/Los_Angeles"}) {
            const QuotaLimit quota{
                .limit = 100, .window = {}, .unit = CalendarUnit::month, .time_zone = zone};
            commit(CreatePlan{"w0", quota.time_zone == "UTC" ? "east" : "west", {.quota = quota}});
        }
        set(Setting::plan, {.plan = "east"});
        id = new_customers(log_, {0, no_end}, 1).at(0).id;
        REQUIRE(tables_.formats()->agreed == 5);
    }

    void commit(const RaiseFormat& command) {
        clock_.advance(10ms);
        REQUIRE(builder_.add(asked(command)).has_value());
        apply();
    }
    void commit(const auto& command) {
        clock_.advance(10ms);
        if (builder_.growing().view().formats().agreed < split_format)
            append_in_format_5(builder_.growing(), command, clock_.now());
        else
            REQUIRE(builder_.add(asked(command)).has_value());
        apply();
    }
    void set(Setting setting, const KeySettings& settings) {
        commit(SetCustomer{
            .workspace = "w0", .owner = "ada", .changed = bit_of(setting), .settings = settings});
    }
    void move_to(Timestamp time) {
        clock_.set(time);
        commit(StartNextPlans{{id}});
    }
    std::optional<PostStatements> due() {
        read(books_);
        return books_.due_posting(clock_.now() - statement_delay, saved_before_);
    }
    void post_and_save() {
        commit(CreditKey{id, 1});
        saved_before_ = clock_.now() - 1ms;
        while (const auto command = due()) commit(*command);
    }

    // Oldest first. A node that starts now must find the same, and so must the customer's document.
    std::vector<Statement> statements() {
        clock_.advance(10ms);
        const std::vector<Statement> found = read(books_);
        OpenBooks started(log_, tables_);
        CHECK(read(started) == found);
        const ReadGuard reading = tables_.read();
        const CalendarPeriod period =
            running_period(History(log_, tables_.use_tail()), tables_.find_key(id)->state(),
                           tables_.workspace("w0").state.load()->plans, clock_.now());
        CHECK(period.from == found.back().from);
        CHECK(period.until == found.back().until);
        return found;
    }

    KeyId id;

private:
    void apply() {
        REQUIRE(log_.append(builder_.batch()).has_value());
        for (const SealedEvent& sealed : builder_.events())
            tables_.apply(sealed.event, sealed.leaf);
        tables_.publish();
        builder_.clear();
    }
    std::vector<Statement> read(OpenBooks& books) {
        while (books.read_on() == OpenBooks::Reading::unfinished) {
        }
        std::vector<Statement> all;
        books.view("w0", [&](const OpenBooks::View& view) {
            StatementSearch search(
                log_, tables_, {"w0", id, StatementQuestion::Kind::all, {}, clock_.now()}, view);
            REQUIRE(search.go_on(view));
            for (const FoundStatement& one : search.found()) all.insert(all.begin(), one.statement);
        });
        REQUIRE(!all.empty());
        return all;
    }

    MemoryLog log_;
    Tables tables_;
    TestClock clock_{first_of(1) + 24h};
    SeededRandom random_{1};
    BatchBuilder builder_{log_, tables_, clock_, random_};
    OpenBooks books_{log_, tables_};
    Timestamp saved_before_{};
};

}  // namespace

TEST_CASE("only a period without older units gets a split at the move to format 6", "[books]") {
    const bool is_idle = GENERATE(false, true);
    const int saved_at = GENERATE(0, 1, 2);
    Shop shop;
    if (!is_idle) shop.commit(ChargeKey{shop.id, 5});
    shop.commit(SuspendKey{shop.id});
    if (saved_at == 1) shop.post_and_save();
    CHECK(!shop.statements().at(0).plan_since);
    shop.commit(RaiseFormat{split_format});
    shop.commit(ChargeKey{shop.id, 7});
    if (saved_at == 2) shop.post_and_save();
    CHECK(shop.statements().at(0).plan_since.has_value() == is_idle);
    shop.move_to(first_of(2) + 1h);
    shop.post_and_save();
    const std::vector<Statement> found = shop.statements();
    CHECK(found.at(0).plan_since.has_value() == is_idle);
    CHECK(total_of_lines(found.at(0).sums).cost == (is_idle ? 7 : 12));
    CHECK(found.at(1).plan_since == first_of(2));
    CHECK(found.at(1).status == KeyStatus::suspended);
    CHECK(found.at(1).sums.lines.empty());
}

TEST_CASE("older units that a final statement lacks get no guessed split", "[books]") {
    CustomerBook book = first_book(key_id(2), {.stated = {.time_zone = "UTC"}}, first_of(1));
    const Statement stated = book.open.front();
    const Timestamp now = first_of(2) + statement_delay;
    UseRow late = row_at(first_of(1), {.units = 5});
    late.billed->has_split = false;
    book_use(book, late, now);
    begin_split(book, terms_on(""), now);
    REQUIRE(book.open.at(1).plan_since);
    book_final(book, stated, 9, now, false);
    CHECK(!book.open.at(0).plan_since);
    CHECK(total_of_lines(book.open.at(0).sums).adjustments == 5);
}

TEST_CASE("a short period joins the next only if it begins in format 6", "[books]") {
    const bool joins = GENERATE(false, true);
    Shop shop;
    shop.set(Setting::next_plan, {.next_plan = "west"});
    if (joins) shop.commit(RaiseFormat{split_format});
    shop.move_to(first_of(2) + 1h);
    shop.commit(RaiseFormat{split_format});
    const Timestamp end = first_of(joins ? 3 : 2) + 8h;
    CHECK(shop.statements().back().until == end);
    SECTION("after the boundary") {
        shop.move_to(first_of(2) + 9h);
        CHECK(shop.statements().size() == (joins ? 2 : 3));
        shop.commit(CloseAccount{shop.id});
        CHECK(shop.statements().back().status == KeyStatus::revoked);
    }
    SECTION("a reopening keeps its end") {
        shop.commit(CloseAccount{shop.id});
        shop.set(Setting::plan, {.plan = "west"});
        CHECK(shop.statements().back().until == end);
    }
    SECTION("another calendar ends it") {
        for (const char* plan : {"east", "west"}) shop.set(Setting::plan, {.plan = plan});
        CHECK(shop.statements().back().until == first_of(2) + 8h);
    }
}

TEST_CASE("a node that starts after many changes of plan has the same books", "[books]") {
    Shop shop;
    shop.commit(RaiseFormat{split_format});
    for (int change = 0; change < 80; ++change) {
        shop.set(Setting::plan, {.plan = change % 2 == 0 ? "" : "east"});
        shop.commit(ChargeKey{shop.id, 1});
    }
    shop.commit(RefundKey{shop.id, 30});
    const Statement open = shop.statements().at(0);
    CHECK(open.sums.lines == std::vector<StatementLine>{{"", 25, 0, ""}, {"", 25, 0, "east"}});
    shop.post_and_save();
    CHECK(shop.statements().at(0).earlier_plans == open.earlier_plans);
}

TEST_CASE("thousands of changes of plan fit into one event, and lose no unit", "[books]") {
    const int plans = GENERATE(4, 1000);
    const auto longest = [](int number) { return std::to_string(1000 + number).append(60, 'x'); };
    CustomerBook book = first_book(key_id(2), terms_on(longest(0)), first_of(1));
    for (int change = 0; change < 3000; ++change) {
        const Timestamp now = first_of(1) + change * 1s;
        const std::string plan = longest(change % plans);
        change_book_terms(book, terms_on(plan), now);
        const BilledUse use{.environment = longest(change % 33), .units = 3, .from_credits = 1};
        book_use(book, row_at(now, use), now, plan);
    }
    CHECK(total_of_lines(book.open.at(0).sums).used() == BookedUnits{9000, 3000, 0});
    std::map<std::string, std::int64_t> of_lines, of_spans;
    for (const StatementLine& line : book.open.at(0).sums.lines) of_lines[line.plan] += line.cost;
    for (const PlanSpan& span : statement_plans(book.open.at(0)))
        of_spans[span.plan] += span.units.cost;
    CHECK(of_spans.at(longest(1)) == 9000 / plans);
    CHECK((of_lines == of_spans) == (plans == 4));
    CHECK(of_lines.contains(further_plans) == (plans > 4));
    CHECK(!of_lines.contains(""));

    const Timestamp later = first_of(1) + 1h;
    for (int meter = 0; meter < 300; ++meter)
        book_meter(book, {longest(meter).substr(0, meter_name_bytes_max), longest(0), {5, 1, 2}},
                   later, later);
    BookedUnits metered;
    for (const MeterLine& line : book.open.at(0).sums.meter_lines) add_booked(metered, line.used);
    CHECK(metered == BookedUnits{1500, 300, 600});
    CHECK(book.open.at(0).sums.meter_lines.size() > meters_max);

    BookShelf shelf;
    shelf.add({0, book}, 1);
    StatementsPosted ended{.as_of = 2}, saved{.as_of = 2};
    shelf.add_ended(ended, first_of(2));
    shelf.add_unsaved(saved, 2);
    CHECK(ended.statements.size() == 1);
    CHECK(saved.books.size() == 1);
    for (const StatementsPosted& posted : {ended, saved}) {
        SeededRandom salts(1);
        Event event{{}, posted};
        CHECK(encode(event, salts).leaf.size() <= leaf_bytes_max);
    }
}

TEST_CASE("a refund whose time was rounded up finds the units of the earlier plan", "[books]") {
    const Timestamp day = first_of(1), later = day + 72h;
    CustomerBook book = first_book(key_id(2), terms_on("trial"), day);
    book_use(book, row_at(day, {.units = 90}), day, "trial");
    change_book_terms(book, terms_on("paid"), day + 1h);
    book_use(book, row_at(day + 2h, {.units = 7}), day + 2h, "paid");
    UseRow refund = row_at(later, {.refunded = 10});
    refund.used_at = day + 24h - 1ms;
    book_use(book, refund, later, "paid");
    CHECK(book.open.at(0).sums == StatementSums{.refunded = 10, .lines = {{"", 87, 0, "trial"}}});
}

TEST_CASE("a refund lowers the environment that it names, and the line of its units", "[books]") {
    const std::string named = GENERATE("", "dev");
    const Timestamp day = first_of(1);
    CustomerBook book = first_book(key_id(2), terms_on("pro"), day);
    book_use(book, row_at(day, {.environment = "live", .units = 10}), day, "pro");
    const Statement stated = book.open.at(0);
    UseRow refund = row_at(day + 1h, {.environment = "live", .refunded = 10});
    refund.billed->name_environment(named);
    book_use(book, refund, day + 1h, "pro");
    const std::vector<StatementLine> lines = book.open.at(0).sums.lines;
    book_final(book, stated, 9, first_of(2) + statement_delay);
    const std::vector<StatementLine>& late = book.open.at(0).sums.lines;
    const auto numbers = [](const StatementLine& line) {
        return std::vector{line.cost, line.adjustments, line.used().cost, line.adjusted().cost};
    };
    using Numbers = std::vector<std::int64_t>;
    CHECK(numbers(lines.at(0)) == Numbers{-10, 0, 0, 0});
    CHECK(numbers(lines.at(1)) == Numbers{10, 0, 0, 0});
    CHECK(numbers(late.at(0)) == Numbers{0, -10, 0, 0});
    CHECK(late.back().adjusted().cost == -10);
    CHECK(late.back().environment == "live");
}

TEST_CASE("snapshots keep a key's second rate count", "[books]") {
    RandomHistory live(1);
    live.commit({asked(SetCustomer{.workspace = "w0", .owner = "ada"})});
    const KeyEntry& key = live.tables.keys()[0];
    REQUIRE(key.rate_cell(burst_counter).take({5, 1min}, live.clock.now()));
    SnapshotWriter writer(live.tables);
    while (const std::optional<Row> row = writer.next()) REQUIRE(live.log.put({*row}).has_value());
    Tables loaded;
    REQUIRE(load_newest_snapshot(live.log, loaded) == live.tables.next_seq());
    CHECK(loaded.keys()[0].rate_cell(burst_counter).bits() == key.rate_cell(burst_counter).bits());
}

}  // namespace keyledger::books_test
