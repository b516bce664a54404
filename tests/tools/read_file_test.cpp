#include "tools/keyledger/input/read_file.hpp"

#include "tests/support/savings.hpp"
#include "tests/support/temporary_directory.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace keyledger { namespace {

TEST_CASE("a token is the same one however its file was saved") {
    const TemporaryDirectory directory;
    const std::string token = "kl_admin_dd7PERPQ_4lm25Pg5uIl5KQi5VPGFnbSSbS28EiBm2BmWC5";
    for (const auto& [how, bytes] : savings_of(token + "\n")) {
        CAPTURE(how);
        CHECK(read_token_file(directory.write("token", bytes)).text == token);
        CHECK(trimmed_token(bytes) == token);
    }
    CHECK(read_token_file(directory.write("token", "\r\n")).text.empty());
    CHECK(read_token_file(directory.write("token", "a b\n")).text == "a b");
    CHECK_FALSE(read_token_file(directory.file("none")).problem.empty());
}

TEST_CASE("a file's text is UTF-8 without a mark, and no longer than was asked for") {
    const TemporaryDirectory directory;
    const std::string file = directory.write("text", utf16_of("\ufeff\u20ac\n", ByteOrder::little));
    CHECK(read_file(file, 6).text == "\u20ac\n");
    CHECK(read_file(file, 5).is_too_long);
}

TEST_CASE("a file that is not valid in its encoding gives no text") {
    const TemporaryDirectory directory;
    const std::string file = directory.write("text", "a\ncaf\xe9\n");
    const FileText read = read_file(file, 100);
    CHECK(read.is_invalid);
    CHECK(read.text.empty());
    CHECK(read.problem == "line 2 is not UTF-8: save the file as UTF-8");
    CHECK(read_file(file, 100, TextDecoder("windows-1252")).text == "a\ncaf\u00e9\n");
}

}}  // namespace keyledger
