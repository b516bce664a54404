#include "ledger/base/text_decoder.hpp"

#include <catch2/catch.hpp>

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

std::string in_pieces(const std::string& bytes, std::size_t size) {
    TextDecoder decoder;
    std::string out;
    for (std::size_t at = 0; at < bytes.size(); at += size)
        decoder.decode(std::string_view(bytes).substr(at, size), out);
    decoder.finish(out);
    return out;
}

TEST_CASE("a text is the same in each encoding, and in whatever pieces it is read") {
    const std::string text = "ada;jos\u00e9;\u20ac;\U0001f511\r\n";
    const std::u16string units = u"ada;jos\u00e9;\u20ac;\U0001f511\r\n";
    for (const std::string& bytes :
         {text, "\xef\xbb\xbf" + text, utf16(u"\ufeff" + units, false),
          utf16(u"\ufeff" + units, true), utf16(units, false), utf16(units, true)}) {
        for (const std::size_t size : {1U, 2U, 3U, 5U, 1000U})
            CHECK(in_pieces(bytes, size) == text);
        CHECK(decoded_text(bytes) == text);
    }
}

TEST_CASE("short texts and what is no text stay as they are") {
    for (const std::string& bytes : {""s, "a"s, "ab"s, "\xff"s, "a\0b"s, "\0\0\0\0"s, "caf\xe9"s})
        CHECK(decoded_text(bytes) == bytes);
    CHECK(decoded_text("\xef\xbb\xbf") == "");
    CHECK(decoded_text("\xff\xfe") == "");
}

TEST_CASE("half a character of UTF-16 is replaced") {
    CHECK(decoded_text("\xff\xfe" + utf16(u"a", false) + "b") == "a\ufffd");
    const std::u16string lonely{u'\xfeff', u'a', u'\xd83d', u'b', u'\xdd11', u'\xd83d'};
    CHECK(decoded_text(utf16(lonely, false)) == "a\ufffdb\ufffd\ufffd");
}

}}  // namespace keyledger
