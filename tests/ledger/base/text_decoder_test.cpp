#include "ledger/base/text_decoder.hpp"

#include <catch2/catch.hpp>

#include <set>
#include <string>

namespace keyledger { namespace {

using namespace std::string_literals;

std::string utf16(std::u16string_view text, bool big) {
    std::string out;
    for (const char16_t unit : text) {
        const char high = static_cast<char>(unit >> 8), low = static_cast<char>(unit & 0xff);
        out += big ? high : low;
        out += big ? low : high;
    }
    return out;
}

// The text, or the fault; it must be the same in whatever pieces the bytes come.
std::string outcome(std::string_view bytes, const std::string& encoding = {},
                    BadBytes bad_bytes = BadBytes::refused) {
    std::set<std::string> outcomes;
    for (const std::size_t size : {1U, 2U, 3U, 5U, 100'000U}) {
        TextDecoder decoder(encoding, bad_bytes);
        std::string text;
        for (std::size_t at = 0; at < bytes.size(); at += size)
            decoder.decode(bytes.substr(at, size), text);
        decoder.finish(text);
        const auto& fault = decoder.fault();
        outcomes.insert(fault ? std::to_string(fault->line) + ": " + fault->what : text);
    }
    REQUIRE(outcomes.size() == 1);
    return *outcomes.begin();
}

TEST_CASE("a byte-order mark declares the encoding, whichever the user names") {
    const std::string text = "ada;jos\u00e9;\u20ac;\U0001f511\r\n";
    const std::u16string units = u"\ufeffada;jos\u00e9;\u20ac;\U0001f511\r\n";
    CHECK(outcome(text) == text);
    for (const std::string& bytes : {"\ufeff" + text, utf16(units, false), utf16(units, true)}) {
        CHECK(outcome(bytes) == text);
        CHECK(outcome(bytes, "windows-1252") == text);
        CHECK(decoded_text(bytes) == text);
    }
    CHECK(outcome("\xff\xfe\0\0\xe9\0\0\0"s) == "\u00e9");
    CHECK(outcome("\0\0\xfe\xff\0\0\0\xe9"s) == "\u00e9");
    for (const char* empty : {"", "\xef\xbb\xbf", "\xff\xfe"}) CHECK(outcome(empty).empty());
}

TEST_CASE("a named encoding is converted to the last character, at any length") {
    CHECK(outcome("Gy\xf5r", "windows-1250") == "Gy\u0151r");
    CHECK(outcome("\x93\xfa\x96\x7b", "shift_jis") == "\u65e5\u672c");
    CHECK(outcome("Ha", "windows-1258") == "Ha");
    CHECK(outcome(utf16(u"a\u20ac", false), "utf-16le") == "a\u20ac");
    CHECK(outcome(std::string(20'000, '\x80'), "windows-1252").size() == 60'000);
}

TEST_CASE("a text that is not valid in its encoding is refused with its line") {
    for (const std::string end : {"\n", "\r\n", "\r"})
        CHECK(outcome("\u00e9" + end + end + "caf\xe9" + end + "a") == "3: is not UTF-8");
    CHECK(outcome("a\n\xe2\x82") == "2: is not UTF-8");
    CHECK(outcome("a\n\x81", "windows-1252") == "2: is not windows-1252");
    CHECK(outcome(utf16(u"\ufeffa\n", false) + "b") == "2: is not UTF-16LE");
    CHECK(outcome(utf16(u"\ufeff\n\xd83dx", true)) == "2: is not UTF-16BE");
    CHECK(encoding_problem("a\n\xff") == "line 2 is not UTF-8: save the file as UTF-8");
    CHECK(encoding_problem("\u00e9").empty());
}

TEST_CASE("UTF-16 without a mark is refused, although its bytes are UTF-8") {
    for (const bool big : {false, true}) {
        CHECK(outcome(utf16(u"key\n", big)).starts_with("1: has a NUL byte"));
        CHECK(outcome(utf16(u"key\n", big), "latin1").starts_with("1: has a NUL byte"));
    }
}

TEST_CASE("a search takes any bytes, but not ASCII that is hidden in UTF-16") {
    for (const std::string& bytes : {"a"s, "\xff"s, "a\0b\0"s, "\0\0\0\0"s, "caf\xe9"s}) {
        CHECK(outcome(bytes, {}, BadBytes::kept) == bytes);
        CHECK(decoded_text(bytes) == bytes);
    }
    const std::string appended = utf16(u"\ufefflog\n", false) + "kl_live_" + std::string(40, 'x');
    CHECK(outcome(appended, {}, BadBytes::kept) == "2: is not UTF-16LE");
}

TEST_CASE("an encoding is known by iconv's plain names") {
    for (const char* name : {"windows-1252", "UTF-8", "macintosh", "cp850", "ISO_8859-2"})
        CHECK(is_known_encoding(name));
    for (const char* name : {"", "ansi-ish", "UTF-8//IGNORE", "latin1 "})
        CHECK_FALSE(is_known_encoding(name));
}

}}  // namespace keyledger
