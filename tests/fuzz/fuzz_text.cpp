// Whatever text comes, each parser refuses it or reads it; and what it read is written as a text
// that reads the same. Run by libFuzzer.

#include "ledger/base/base62.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/crc.hpp"
#include "ledger/base/moment.hpp"
#include "ledger/base/text_decoder.hpp"
#include "ledger/values/address.hpp"
#include "ledger/values/anchor.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/mentions.hpp"
#include "ledger/values/old_hash.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/trace_context.hpp"
#include "tests/fuzz/require.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger {

namespace {

// Written by `write`, what `text` was read as is read as the same value, and written the same
// again.
template <class Parse, class Write>
void check_round_trip(std::string_view text, Parse parse, Write write) {
    const auto value = parse(text);
    if (!value) return;
    const std::string written = write(*value);
    const auto again = parse(written);
    require(again.has_value());
    require(*again == *value);
    require(write(*again) == written);
}

template <class Value>
std::string write_text(const Value& value) {
    return to_text(value);
}

void check_time(std::string_view text) {
    check_round_trip(text, parse_rfc3339, to_rfc3339);
    for (const CalendarUnit unit : {CalendarUnit::week, CalendarUnit::month, CalendarUnit::year}) {
        const auto parse = [unit](std::string_view written) {
            const std::optional<Anchor> anchor = parse_anchor(unit, written, "UTC");
            return anchor == 0 ? std::nullopt : anchor;
        };
        check_round_trip(text, parse, [unit](Anchor anchor) { return anchor_text(unit, anchor); });
    }
    check_round_trip(text, parse_duration, write_text<Duration>);
    if (const auto duration = parse_duration(text)) {
        require(*duration >= Duration{});
        require(*duration <= duration_max);
    }
    const Timestamp now = std::chrono::sys_days(std::chrono::year(2026) / 12 / 22);
    for (const TimeRole role :
         {TimeRole::past, TimeRole::range_end, TimeRole::range_last, TimeRole::future}) {
        if (const auto time = parse_time(text, now, role)) to_rfc3339(*time);
    }
}

void check_addresses(std::string_view text) {
    check_round_trip(text, parse_address, write_text<Address>);
    check_round_trip(text, parse_range, write_text<AddressRange>);
    if (const auto range = parse_range(text)) {
        require(range->prefix_bits <= 128);
        require(contains(*range, range->base));
    }
    if (const auto address = parse_address(text)) {
        const auto range = parse_range(text);
        require(range && range->base == *address && range->prefix_bits == 128);
    }
}

void check_names(std::string_view text) {
    check_round_trip(text, parse_key_id, write_text<KeyId>);
    if (is_tag(text)) require(is_name(text) && is_slug(text) && is_base62(text));
    if (is_scope(text)) {
        require(text.size() <= scope_bytes_max);
        require(covers(text, text) && covers("*", text));
        require(is_utf8(text));
    }
}

void check_token(std::string_view text) {
    const auto parts = inspect_token(text);
    if (!parts) return;
    require(is_tag(parts->prefix) && is_tag(parts->tag));
    require(is_base62(parts->hint) && parts->hint.size() == hint_characters);
    const std::string front = std::string(parts->prefix).append("_").append(parts->tag) + "_" +
                              std::string(parts->hint) + "_";
    require(text.starts_with(front));
    require(text.size() == front.size() + random_characters + checksum_characters);
    std::string damaged(text);
    damaged.back() = damaged.back() == '0' ? '1' : '0';
    require(!inspect_token(damaged));
}

// What an import accepts, a replay must read.
void check_old_hash(std::string_view text) {
    if (const auto recipe = parse_recipe(text)) require(check_recipe(*recipe).has_value());
    const auto parsed = parse_old_hash(text, text.substr(0, 5), text.size() % 2 == 0);
    if (parsed) require(parse_recipe(to_text(parsed->recipe)) == parsed->recipe);
}

// Any bytes are written as text that reads as them; text that is read is the one way to write them.
void check_bytes(std::string_view text) {
    require(from_hex(to_hex(text)) == text);
    require(from_base64(to_base64(text)) == text);
    require(from_base64url(to_base64url(text)) == text);
    check_round_trip(text, from_hex, to_hex);
    if (const auto bytes = from_base64(text)) require(to_base64(*bytes) == text);
    if (const auto bytes = from_base64url(text)) require(to_base64url(*bytes) == text);
}

// Nothing that stands before a name hides it, and no redacted text has it.
void check_mentions(std::string_view text) {
    const Mentions ada("ada@x.org", {});
    const std::string named = std::string(text) + " ada@x.org";
    require(ada.in(named) == Mention::certain);
    require(ada.in(ada.redacted(named)) != Mention::certain);
    Mentions among_others = ada;
    among_others.tell_apart_from(named);
    require(among_others.in(named) != Mention::none);
    require(among_others.in("ada@x.org") == Mention::certain);
    Mentions("", {std::string(text.substr(0, 3))}).redacted(std::string(text));
}

// A text is UTF-8 just if both sides of any cut between characters are.
void check_utf8(std::string_view text) {
    const bool whole = is_utf8(text);
    require(is_utf8("ascii " + std::string(text)) == whole);
    require(is_utf8(std::string(text) + " ascii") == whole);
    require(is_utf8(std::string(text).append(text)) == whole);
    for (std::size_t cut = 0; cut < text.size() && cut < 64; ++cut) {
        const bool inside = (static_cast<unsigned char>(text[cut]) & 0xc0) == 0x80;
        if (inside) continue;
        require((is_utf8(text.substr(0, cut)) && is_utf8(text.substr(cut))) == whole);
    }
}

// A decoder gives only UTF-8, and the same verdict wherever the bytes are cut.
void check_decoder(std::string_view bytes) {
    TextDecoder decoder;
    std::string text;
    decoder.decode(bytes.substr(0, bytes.size() / 2), text);
    decoder.decode(bytes.substr(bytes.size() / 2), text);
    decoder.finish(text);
    require(is_utf8(text) && !text.contains('\0'));
    require(decoder.fault().has_value() != encoding_problem(bytes).empty());
}

}  // namespace

}  // namespace keyledger

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace keyledger;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    check_time(text);
    check_addresses(text);
    check_names(text);
    check_token(text);
    // Chance does not find a checksum.
    check_token(std::string(text) + base62_of_u32(crc32(text)));
    check_old_hash(text);
    check_bytes(text);
    check_utf8(text);
    check_decoder(text);
    check_mentions(text);
    if (const auto id = trace_id_in(text)) require(is_trace_id(*id) && *id == text.substr(3, 32));
    return 0;
}
