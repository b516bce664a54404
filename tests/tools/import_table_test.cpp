// Tables as databases and spreadsheets save them, read as `keys import` does: twice.

#include "http/import/import_cutter.hpp"
#include "http/import/import_first_reading.hpp"
#include "tests/support/temporary_directory.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace keyledger { namespace {

const std::string abc_digest = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

struct ReadTable {
    FirstReading first;
    ImportPart part;  // empty where the first reading found a problem
    std::vector<JsonValue> keys;

    std::string text(std::size_t key, std::string_view member) const {
        return text_at(keys.at(key), member);
    }
};

ReadTable read_table(const std::string& bytes, JsonValue defaults = json_object(),
                     const std::string& encoding = {}) {
    const TemporaryDirectory directory;
    InputFile file(directory.write("keys.csv", bytes));
    TextFile text(file, encoding);
    ImportFormat format({.defaults = std::move(defaults),
                         .exported_at = parse_rfc3339("2026-06-01T00:00:00Z").value()});
    ReadTable table;
    table.first = read_first(file, text, format);
    if (!table.first.problem.empty()) return table;
    table.part =
        ImportCutter([&](std::string& out) { return text.read(out, SIZE_MAX); }, format).next();
    for (std::size_t i = 0; i < table.part.lines.size(); ++i) {
        FaultList faults;
        table.keys.push_back(*parse_json(table.part.item(i), faults));
    }
    return table;
}

// One key, with that cell in that column.
ReadTable with_cell(const std::string& column, const std::string& cell) {
    return read_table("digest;" + column + "\r\n" + abc_digest + ";" + cell + "\r\n");
}

TEST_CASE("a key that its table calls ended is left out, whatever the column and the word") {
    const auto [column, cell] = GENERATE(table<std::string, std::string>({
        {"Status", "revoked"},
        {"STATE", "Disabled"},
        {"key_status", "inactive"},
        {"status", "SUSPENDED"},
        {"Status", "Gesperrt"},
        {"Zustand", "gel\u00f6scht"},
        {"estado", "REVOCADA"},
        {"\u00c9tat", "D\u00e9sactiv\u00e9"},
        {"stato", "sospeso"},
        {"suspended", "true"},
        {"blocked", "x"},
        {"Gesperrt", "WAHR"},
        {"Gesperrt", "ja"},
        {"is_locked", "1"},
        {"revoked_at", "2026-01-01"},
        {"Revoked", "31.12.2025"},
        {"suspended at", "12/31/2025 1:00 PM"},
        {"bloqueado", "VERDADERO"},
        {"enabled", "FALSO"},
        {"Aktiv", "FALSCH"},
        {"is_active", "no"},
        {"expired", "yes"},
        {"deleted_at", "1767225600"},
        {"Revocation date", "1/2/26 10:00"},
        {"fecha de baja", "01/02/2026"},
        {"revoked", "1/2/26"},
    }));
    CAPTURE(column, cell);
    const ReadTable table = with_cell(column, cell);
    CHECK(table.first.problem.empty());
    CHECK(table.keys.empty());
    CHECK(table.part.ended == 1);
}

TEST_CASE("a key that its table calls good is imported") {
    const auto [column, cell] = GENERATE(table<std::string, std::string>({
        {"Status", "active"},
        {"state", "Aktiv"},
        {"estado", "Activo"},
        {"Status", ""},
        {"Revoked", "FALSCH"},
        {"Revoked", "FALSO"},
        {"Revoked", "0"},
        {"Revoked", "no"},
        {"revoked", "off"},
        {"revoked_at", "NULL"},
        {"revoked_at", "-"},
        {"revoked_at", "0000-00-00 00:00:00"},
        {"enabled", "WAHR"},
        {"enabled", ""},
        {"Gesperrt", "nein"},
        {"suspended", "FAUX"},
        {"activated_at", "2026-01-01"},
    }));
    CAPTURE(column, cell);
    const ReadTable table = with_cell(column, cell);
    CHECK(table.first.problem.empty());
    CHECK(table.keys.size() == 1);
}

TEST_CASE("a state that is not understood stops the import before anything is made") {
    const auto [column, cell] =
        GENERATE(table<std::string, std::string>({{"Status", "pending"},
                                                  {"Status", "1"},
                                                  {"revoked", "maybe"},
                                                  {"active", "perhaps"},
                                                  {"expired", "2099-01-01"}}));
    const std::string text =
        "digest,name," + column + "\n" + abc_digest + ",a,\n" + abc_digest + ",b," + cell;
    const std::string& problem = read_table(text).first.problem;
    CAPTURE(problem);
    CHECK(problem.starts_with("3: column " + column + ": \"" + cell + "\" is not understood"));
}

TEST_CASE("who revoked a key says that it is revoked, unless another column says so too") {
    CHECK(with_cell("revoked_by", "").keys.size() == 1);
    CHECK(
        with_cell("revoked_by", "ada").first.problem.starts_with("2: column revoked_by: \"ada\""));
    CHECK(with_cell("revoked_by;status", "ada;revoked").part.ended == 1);
    CHECK(with_cell("created_by;status_date", "ada;2026-01-01").keys.size() == 1);
}

TEST_CASE("dates are read as spreadsheets write them") {
    const auto [cell, time] = GENERATE(table<std::string, std::string>({
        {"31.12.2027", "2027-12-31"},
        {"03.04.2027", "2027-04-03"},
        {"3.4.27", "2027-04-03"},
        {"12/31/2027", "2027-12-31"},
        {"31/12/2027", "2027-12-31"},
        {"03/03/2027", "2027-03-03"},
        {"2027/12/31", "2027-12-31"},
        {"2027-12-31", "2027-12-31"},
        {"31.12.2027 08:30", "2027-12-31T08:30:00Z"},
        {"12/31/2027 1:30:05 PM", "2027-12-31T13:30:05Z"},
        {"12/31/2027 12:00 AM", "2027-12-31T00:00:00Z"},
        {"2027-12-31 00:00:00.5+02", "2027-12-31T00:00:00.5+02:00"},
        {"1830211200", "2027-12-31T00:00:00.000Z"},
        {"never", ""},
        {"0000-00-00 00:00:00", ""},
    }));
    CAPTURE(cell);
    const ReadTable table = with_cell("expires_at", cell);
    CHECK(table.first.problem.empty());
    REQUIRE(table.keys.size() == 1);
    CHECK(table.text(0, "expiresAt") == time);
}

TEST_CASE("a date that may be two is settled by other rows of its column, or refused") {
    const auto read = [&](const std::string& other) {
        return read_table("digest,expires\n" + abc_digest + ",03/04/2027\n" + abc_digest + "," +
                          other + "\n");
    };
    CHECK(read("31/12/2027").text(0, "expiresAt") == "2027-04-03");
    CHECK(read("12/31/2027").text(0, "expiresAt") == "2027-03-04");
    const std::string why = "2: column expires: \"03/04/2027\" could be 2027-04-03 or 2027-03-04";
    CHECK(read("05/05/2027").first.problem.starts_with(why));
    CHECK(read("12/31/2027\n" + abc_digest + ",31/12/2027").first.problem.starts_with(why));
    CHECK(read("31/31/2027")
              .first.problem.starts_with("3: column expires: \"31/31/2027\" is not a date"));
}

TEST_CASE("empty rows, empty cells behind the last column and a sep= line say nothing") {
    const ReadTable table =
        read_table("sep=;\r\ndigest;name;owner;;\r\n" + abc_digest + ";a;;;\r\n" + ";;;;\r\n" +
                   abc_digest + ";b;ada;;\r\n;;;;\r\n;;;;\r\n");
    CHECK(table.first.problem.empty());
    CHECK(table.part.lines == std::vector<std::uint64_t>{3, 5});
    CHECK(table.text(1, "owner") == "ada");
}

TEST_CASE("titles may stand above the names of the columns, and CR alone may end lines") {
    const std::string rows = "digest;name;owner\r" + abc_digest + ";a;b\r";
    for (const std::string& text : {rows, "API keys\r\rBy;ada\r" + rows}) {
        const ReadTable table = read_table(text);
        CHECK(table.first.problem.empty());
        REQUIRE(table.keys.size() == 1);
        CHECK(table.text(0, "name") == "a");
    }
    const std::string names_none = "1: names no column for the digests";
    CHECK(read_table("id,name\n1,key\n").first.problem.starts_with(names_none));
    // Behind a key nothing is a title.
    const std::string bare = abc_digest + ",first\n" + abc_digest + ",second\n3,key\n";
    CHECK(read_table(bare).first.problem.starts_with(names_none));
    CHECK(read_table("heading\n" + abc_digest + "\n")
              .first.problem.starts_with("1: its digest is not SHA-256"));
}

TEST_CASE("a table that is not UTF-8 is refused, unless the user names its encoding") {
    const auto [name, bytes, text] = GENERATE(table<std::string, std::string, std::string>({
        {"windows-1252", "J\xfcrgen M\xfcller", "J\u00fcrgen M\u00fcller"},
        {"windows-1252", "Jos\xe9 Mu\xf1oz \x96 \x80", "Jos\u00e9 Mu\u00f1oz \u2013 \u20ac"},
        {"windows-1252",
         "S\xf8ren O\x92"
         "Brien",
         "S\u00f8ren O\u2019Brien"},
        {"windows-1250",
         "\xa3ukasz D\xb9"
         "bek",
         "\u0141ukasz D\u0105bek"},
        {"windows-1250", "Dvo\xf8\xe1k", "Dvo\u0159\u00e1k"},
        {"windows-1251", "\xc0\xed\xed\xe0 \xc8\xe2\xe0\xed\xee\xe2\xe0",
         "\u0410\u043d\u043d\u0430 \u0418\u0432\u0430\u043d\u043e\u0432\u0430"},
        {"macintosh",
         "Garc\x92"
         "a M\x9fller",
         "Garc\u00eda M\u00fcller"},
        {"windows-1250", "Gy\xf5r", "Gy\u0151r"},
        {"Windows-1253", "\xc1\xed\xed\xe1", "\u0391\u03bd\u03bd\u03b1"},
        {"shift_jis", "\x93\xfa\x96\x7b", "\u65e5\u672c"},
        {"cp850", "M\x81ller", "M\u00fcller"},
    }));
    CAPTURE(name, text);
    const std::string saved = "digest;name\r\n" + abc_digest + ";" + bytes + "\r\n";
    CHECK(read_table(saved).first.problem ==
          "2: is not UTF-8: save the file as UTF-8 (in Excel as \"CSV UTF-8\"), or use --encoding");
    const ReadTable table = read_table(saved, json_object(), name);
    CHECK(table.first.problem.empty());
    REQUIRE(table.keys.size() == 1);
    CHECK(table.text(0, "name") == text);
}

TEST_CASE("the API's JSON in a file is refused before its first key if a later line is invalid") {
    const std::string key = R"({"digest":")" + abc_digest + R"(","name":")";
    const std::string saved = key + "a\"}\n" + key + "Jos\xe9\"}\n";
    CHECK(read_table(saved).first.problem.starts_with("2: is not UTF-8"));
    CHECK(read_table(saved, json_object(), "latin1").text(1, "name") == "Jos\u00e9");
}

TEST_CASE("JSON below a comment is not taken for a table") {
    CHECK(read_table("// exported\n{\"digest\":\"" + abc_digest + "\"}\n").first.problem ==
          "1: is a comment, which JSON does not allow");
}

TEST_CASE("any comment above JSON is called a comment") {
    const std::string comment =
        GENERATE(as<std::string>{}, "# a\n", "// a\n// b\n\n", "/* a\n b */ ");
    CHECK(read_table("\n" + comment + "[{\"digest\":\"" + abc_digest + "\"}]\n").first.problem ==
          "2: is a comment, which JSON does not allow");
}

TEST_CASE("a key's creation and last use are read under their usual names and in any spelling") {
    const std::string cell =
        GENERATE(as<std::string>{}, "2025-03-17 10:00:00+00", "17.03.2025 10:00", "1742205600",
                 "1742205600000", "3/17/2025 10:00 AM", "17 Mar 2025 10:00");
    for (const char* name : {"created", "Created At", "created_at_m", "date_created", "issuedAt"})
        CHECK(with_cell(name, cell).text(0, "createdAt") == "2025-03-17T10:00:00.000Z");
    for (const char* name : {"last_used_at", "Last used", "lastRequest", "last_active"})
        CHECK(with_cell(name, cell).text(0, "lastUsedAt") == "2025-03-17T10:00:00.000Z");
    for (const char* name : {"created_by", "last_used_ip", "updated_at", "user_created_at"}) {
        const JsonValue key = with_cell(name, cell).keys.at(0);
        CHECK((!key.find("createdAt") && !key.find("lastUsedAt")));
    }
}

TEST_CASE("a time of the past that can't be read stays unknown") {
    const ReadTable table =
        with_cell("last_used", GENERATE(as<std::string>{}, "", "soon", "03/04/2025", "2099-01-01"));
    REQUIRE(table.keys.size() == 1);
    CHECK((!table.keys[0].find("lastUsedAt") && !table.keys[0].find("neverUsed")));
}

TEST_CASE("a hint is sent without the rest of its token") {
    CHECK(with_cell("key_hint", "sk-****wxyz").text(0, "hint") == "sk-...wxyz");
    CHECK(with_cell("last4", "wxyz").text(0, "hint") == "...wxyz");
    CHECK(with_cell("prefix", "sk_3ZsK9fQ2mN7pL").text(0, "hint") == "sk_3ZsK9fQ2");
    CHECK(with_cell("hint", "abc").text(0, "hint").empty());  // the whole token
}

TEST_CASE("a key without scopes is told from one whose list is empty by its own word") {
    JsonValue none = json_object();
    add_member(none, "scopes", json_array({}));
    CHECK(read_table("digest,name\n" + abc_digest + ",a", none).first.lacks_scopes == 2);
    CHECK(read_table("digest,scopes\n" + abc_digest + ",a:b\n" + abc_digest + ",[]")
              .first.lacks_scopes == 3);
    CHECK(read_table("digest,scopes\n" + abc_digest + ",a:b\n", none).first.lacks_scopes == 0);
    const std::string key = R"({"digest":")" + abc_digest + "\"";
    CHECK(read_table(key + R"(,"scopes":[]})", none).part.lacks_scopes == 0);
    CHECK(read_table(key + "}", none).part.lacks_scopes == 1);
}

}}  // namespace keyledger
