#include "http/import/import_cutter.hpp"
#include "http/import/import_digest.hpp"
#include "tests/support/temporary_directory.hpp"
#include "tools/keyledger/import/import_state.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <string>
#include <vector>

namespace keyledger { namespace {

// SHA-256 of "abc", by FIPS 180-4; and the same in Base64, by python3.
const std::string hex = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
const std::string base64 = "ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0=";
const std::string base64url = "ungWv48Bz-pBQUDeXa4iI7ADYaOWF3qctBD_YfIAFa0";
const std::string wanted = "sha256:" + hex;

std::string item_of(const std::string& members) {
    return R"({"digest":")" + wanted + "\"" + members + "}";
}

ImportPart part_of(const std::string& text, JsonValue defaults = json_object()) {
    ImportFormat format({.defaults = std::move(defaults)});
    const auto source = [&](std::string& out) {
        out += text;
        return false;
    };
    return ImportCutter(source, format).next();
}

JsonValue live() {
    JsonValue defaults = json_object();
    add_member(defaults, "environment", json_text("live"));
    add_member(defaults, "scopes", json_array({}));
    return defaults;
}

TEST_CASE("a digest is read in each form in which others keep it") {
    for (const std::string& text :
         {hex, "BA7816BF8F01CFEA414140DE5DAE2223B00361A396177A9CB410FF61F20015AD" + std::string(),
          wanted, "SHA256:" + hex, "sha256-" + base64, base64, base64url, "\\x" + hex, "0x" + hex,
          std::string("17|abc")}) {
        INFO(text);
        CHECK(read_foreign_digest(text).digest == wanted);
        CHECK(read_foreign_digest(text).problem.empty());
    }
}

TEST_CASE("a digest by which no token is found is named") {
    const auto [text, name] = GENERATE(
        table<std::string, std::string>({{"$6$salt$aGFzaA", "crypt"},
                                         {"900150983cd24fb0d6963f7d28e17f72", "MD5"},
                                         {"a9993e364706816aba3e25717850c26c9cd0d89d", "SHA-1"}}));
    CHECK(read_foreign_digest(text).digest.empty());
    CHECK(read_foreign_digest(text).problem.find(name + ", which can't be imported") !=
          std::string::npos);
    const std::string row = "digest\n" + hex + "\n" + text + "\n";
    CHECK(part_of(row).problem.starts_with("3: its digest looks like " + name));
}

TEST_CASE("a table is read with any separator, and names of columns in any case") {
    const std::string separator = GENERATE(",", ";", "\t", "|");
    const std::string quote = GENERATE("", "\"");
    const auto row = [&](const std::vector<std::string>& cells) {
        std::string text;
        for (const std::string& cell : cells)
            text += (text.empty() ? "" : separator) + quote + cell + quote;
        return text + "\r\n";
    };
    const ImportPart part = part_of(row({"Token_Hash", "TITLE", "created_at", "expiresAt", "env"}) +
                                    row({hex, "first", "x", "2027-01-02 03:04:05", "live"}) +
                                    row({base64, "second", "x", "NULL", "test"}));
    CHECK(part.problem.empty());
    CHECK(part.lines == std::vector<std::uint64_t>{2, 3});
    CHECK(part.items ==
          item_of(R"(,"name":"first","expiresAt":"2027-01-02T03:04:05Z","environment":"live")") +
              "," + item_of(R"(,"name":"second","environment":"test")"));
}

TEST_CASE("a cell may have quotes, separators and newlines") {
    const ImportPart part =
        part_of("digest,name\n" + hex + ",\"a \"\"b\"\", c\nd\"\n" + hex + ",e\n");
    CHECK(part.lines == std::vector<std::uint64_t>{2, 4});
    CHECK(part.items == item_of(R"(,"name":"a \"b\", c\nd")") + "," + item_of(R"(,"name":"e")"));
}

TEST_CASE("scopes are read as databases keep lists, and times in their zones") {
    for (const char* scopes : {"\"a b\"", "\"a,b\"", "\"[\"\"a\"\",\"\"b\"\"]\"", "\"{a,b}\""}) {
        INFO(scopes);
        CHECK(part_of("name,digest,abilities\nn," + hex + "," + scopes + "\n").items ==
              R"({"name":"n","digest":")" + wanted + R"(","scopes":["a","b"]})");
    }
    for (const char* time :
         {"2027-01-02 03:04:05+00", "2027-01-02 03:04:05 +00:00", "2027-01-02T03:04:05+0000"}) {
        CHECK(part_of("name,digest,expires\nn," + hex + "," + time + "\n").items ==
              R"({"name":"n","digest":")" + wanted +
                  R"(","expiresAt":"2027-01-02T03:04:05+00:00"})");
    }
}

TEST_CASE("keys that ended where they were made are left out") {
    const ImportPart part = part_of("digest,name,revoked_at,enabled\n" + hex + ",a,2026-01-01,t\n" +
                                    hex + ",b,,0\n" + hex + ",c,NULL,true\n" + hex + ",d,0,\n");
    CHECK(part.ended == 2);
    CHECK(part.lines == std::vector<std::uint64_t>{4, 5});
}

TEST_CASE("digests alone are keys, too, with what all of them have in common") {
    const std::string common = R"(,"environment":"live","scopes":[])";
    CHECK(part_of(hex + "\n\n" + base64, live()).items ==
          item_of(R"(,"name":"imported 1")" + common) + "," +
              item_of(R"(,"name":"imported 3")" + common));
    CHECK(part_of(R"({"digest":"sha256:)" + base64 + R"("})").items == item_of(""));
    CHECK(part_of(R"({"digest":")" + hex + R"(","scopes":["a"]})", live()).items ==
          item_of(R"(,"scopes":["a"],"environment":"live")"));
}

TEST_CASE("JSON is read as one array, or indented, as well as by lines") {
    const std::string key = item_of(R"(,"name":"a}\"{")");
    for (const std::string& text :
         {key + "\n" + key + "\n", "[" + key + "," + key + "]",
          "[\n  " + key + ",\n  " + key + ",\n]\n",
          "{\n\"digest\":\n\"" + wanted + "\",\"name\":\"a}\\\"{\"\n}\n" + key}) {
        INFO(text);
        const ImportPart part = part_of(text);
        CHECK(part.problem.empty());
        CHECK(part.lines.size() == 2);
        CHECK(part.is_last);
        CHECK(part.offset == text.size());
    }
    CHECK(part_of("[\n" + key + ",\n{\"digest\": 1}\n]").problem == "3: has no digest");
}

TEST_CASE("a table without digests, or a row that is too short, is named") {
    CHECK(part_of("id,name\n1,a\n").problem ==
          "1: names no column for the digests, such as digest or token_hash; use --column "
          "digest=NAME");
    CHECK(part_of("digest,name\n" + hex + "\n").problem == "2: has 1 cells, but the first line 2");
}

TEST_CASE("the state stands elsewhere where nothing can be written beside the file") {
    const TemporaryDirectory directory;
    const std::string file = directory.write("keys", "");
    CHECK(import_state_file(file) == file + ".import-state");
    CHECK_FALSE(std::filesystem::exists(file + ".import-state.new"));
    ::setenv("XDG_STATE_HOME", directory.path().c_str(), 1);
    const std::string state = import_state_file("/proc/version");
    CHECK(state.starts_with(directory.path() + "/keyledger/"));
    CHECK(import_state_file("/proc/../proc/version") == state);
    CHECK(import_state_file("/proc/uptime") != state);
    CHECK(write_import_state(state, {}).empty());
    ::setenv("XDG_STATE_HOME", "/proc", 1);
    CHECK(import_state_file("/proc/version").empty());
    ::unsetenv("XDG_STATE_HOME");
}

}}  // namespace keyledger
