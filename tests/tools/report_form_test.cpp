// How a report goes out: its cells, its head, and its end.

#include "http/reports/report_kinds.hpp"
#include "http/reports/report_writer.hpp"
#include "http/text/csv.hpp"
#include "ledger/base/text_decoder.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/program/commands_table.hpp"

#include <catch2/catch.hpp>

namespace keyledger::report_form_test {
namespace {

JsonValue json(std::string_view text) {
    FaultList faults;
    const auto value = parse_json(text, faults);
    REQUIRE(value);
    return *value;
}

constexpr Column two_columns[] = {{"KEY", "id"}, {"BY", "actor.id"}};
constexpr std::string_view head = R"({"name":"x","asOf":{"seq":7},"scopes":["a","b"],"none":null})";

std::string written(ReportForm form, const std::vector<std::string>& items) {
    std::string out;
    ReportWriter writer(form, two_columns, 0, [&out](std::string_view text) {
        out += text;
        return true;
    });
    REQUIRE(writer.begin(json(head)));
    for (const std::string& item : items) REQUIRE(writer.add(json(item)));
    REQUIRE(writer.end());
    CHECK(writer.count() == items.size());
    return out;
}

const std::vector<std::string> items{R"({"id":"k1","actor":{"id":"=a"}})",
                                     R"({"id":"k2, \"x\"","actor":null})"};

TEST_CASE("no cell of a spreadsheet is a formula") {
    for (const std::string text : {"=1+1", "+1", "-1", "@SUM(A1)", " =1", "\t1", "\r1", "\n1",
                                   "\xef\xbc\x9d" "1", "\xef\xbc\x8b" "1", "  @x"}) {
        INFO(text);
        CHECK(harmless_cell(text) == "'" + text);
    }
    for (const std::string text : {"", "a=b", "1-2", "a@b", "'=1", "leads:*", " a", "*"}) {
        INFO(text);
        CHECK(harmless_cell(text) == text);
    }
    const JsonValue hidden = json(R"(["=a","b"])");
    CHECK(csv_cell(&hidden) == "'=a, b");
    const JsonValue number = json("-5");
    CHECK(csv_cell(&number) == "-5");
}

TEST_CASE("a formula inside a cell is text with any separator, and can be read back") {
    for (const std::string before : {"x;", "x|", "x\t", "x\r", "x\r\n", ";;"}) {
        for (const std::string formula : {"=6*7;", " +1", "\"@a", "\u00a0-1", "\uff1d"}) {
            CAPTURE(before, formula);
            CHECK(harmless_cell(before + formula) == before + "'" + formula);
            CHECK(without_inner_guards(before + "'" + formula) == before + formula);
        }
    }
    CHECK(harmless_cell("\r=1") == "'\r'=1");
    CHECK(harmless_cell("sms|+34600111222") == "sms|+34600111222");
    CHECK(csv_record({"x,=1"}) == "\"x,=1\"\r\n");
    CHECK(csv_record({"x,=1"}, '\t') == "\"x,'=1\"\r\n");
    CHECK(without_inner_guards("a;'b' c'=1") == "a;'b' c'=1");
}

TEST_CASE("a record of CSV can be told apart again") {
    CHECK(csv_record({"a", "", "b c"}) == "a,,b c\r\n");
    CHECK(csv_record({"a,b", "c\"d", "e\nf", ";", " g"}) ==
          "\"a,b\",\"c\"\"d\",\"e\nf\",\";\",\" g\"\r\n");
}

TEST_CASE("a report as JSON is one document, whose end says how many items it has") {
    const JsonValue document = json(written(ReportForm::json, items));
    CHECK(*document.find("report") == [] {
        JsonValue expected = json(head);
        expected.name = "report";
        return expected;
    }());
    REQUIRE(document.find("items")->items.size() == 2);
    CHECK(to_json(document.find("items")->items[1]) == items[1]);
    CHECK(document.find("count")->text == "2");
    CHECK(json(written(ReportForm::json, {})).find("items")->items.empty());
}

TEST_CASE("a report as lines begins with its head and ends with the count") {
    CHECK(written(ReportForm::ndjson, items) == "{\"report\":" + std::string(head) + "}\n" +
                                                    items[0] + "\n" + items[1] +
                                                    "\n{\"count\":2}\n");
}

TEST_CASE("each record of a report as CSV has as many cells") {
    CHECK(written(ReportForm::csv, items) ==
          "# name,x\r\n# asOf.seq,7\r\n# scopes,\"a, b\"\r\n# none,\r\n"
          "id,actor.id\r\nk1,'=a\r\n\"k2, \"\"x\"\"\",\r\n# count,2\r\n");
}

TEST_CASE("a report for Excel has tabs, in UTF-16, and keeps texts that Excel would change") {
    const std::string excel = written(ReportForm::excel, {items[0], R"({"id":"0042"})"});
    CHECK(excel.starts_with("\xff\xfe#"));
    CHECK(decoded_text(excel) ==
          "# name\tx\r\n# asOf.seq\t7\r\n# scopes\t\"a, b\"\r\n# none\t\r\n"
          "id\tactor.id\r\nk1\t'=a\r\n'0042\t\r\n# count\t2\r\n");
    CHECK(decoded_text("\xff\xfe" + utf16_of("Zo\u00eb \u20ac \U0001f511")) ==
          "Zo\u00eb \u20ac \U0001f511");
    for (const char* changed : {"0042", "1.10", "1-2", "3/4", "10:30", "12E5", "12e45678", "SEPT2",
                                "1 Mar", "dec-1", "may 2026", "1234567890123456"}) {
        CAPTURE(changed);
        CHECK(excel_cell(changed) == "'" + std::string(changed));
    }
    for (const char* kept : {"", "42", "0", "123456789012345", "ada", "e5", "e", "mar", "ma2", "-",
                             "2026-01-01T00:00:00Z", "market 2", "300/1m", "x1-2", "'0042"}) {
        CAPTURE(kept);
        CHECK(excel_cell(kept) == kept);
    }
}

TEST_CASE("a report as a table has its head above it and the count below") {
    CHECK(written(ReportForm::table, {items[0]}) ==
          "name      x\nasOf.seq  7\nscopes    a, b\nnone      -\n\nKEY  BY\nk1   =a\n\n1 item\n");
    CHECK(written(ReportForm::table, {R"({"id":"\u001b[31m"})"}).find('\x1b') ==
          std::string::npos);
}

TEST_CASE("what can't be written ends a report") {
    ReportWriter writer(ReportForm::ndjson, two_columns, 0, [](std::string_view) { return false; });
    CHECK_FALSE(writer.begin(json(head)));
    CHECK_FALSE(writer.add(json(items[0])));
    CHECK_FALSE(writer.end());
}

TEST_CASE("every report is found by its name, and has columns") {
    for (const ReportKind& kind : report_kinds()) {
        INFO(kind.name);
        REQUIRE(find_report(kind.name) == &kind);
        CHECK_FALSE(kind.columns.empty());
    }
    CHECK(find_report("all") == nullptr);
    std::string words;
    for (const ReportKind& kind : report_kinds()) words += std::string(kind.name) + " ";
    CHECK(find_command(commands_table(), "audit report")->argument_words == words + "all");
}

TEST_CASE("references to members are written like the object that has them") {
    static constexpr Column plain_columns[] = {{"KEY", "id"}, {"SCOPES", "scopes"}, {"X", "none"}};
    const JsonValue item = json(R"({"id":"=k, \"1\"","actor":{"id":"a"},"scopes":["a","b"]})");
    std::vector<MemberRef> members;
    for (const JsonValue& member : item.items) members.push_back({member.name, &member});
    CHECK(json_object(members) == item);
    const auto form = GENERATE(ReportForm::table, ReportForm::json, ReportForm::ndjson,
                               ReportForm::csv, ReportForm::excel);
    const auto twice = [form](std::span<const Column> columns, const auto& what) {
        std::string out;
        ReportWriter writer(form, columns, 0, [&out](std::string_view text) {
            out += text;
            return true;
        });
        CHECK((writer.add(what) && writer.add(what) && writer.end()));
        return out;
    };
    CHECK(twice(plain_columns, members) == twice(plain_columns, item));
    CHECK(twice(two_columns, members) == twice(two_columns, item));
}

}  // namespace
}  // namespace keyledger::report_form_test
