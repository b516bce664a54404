#include "http/api/portal/portal_brand.hpp"

#include "ledger/base/bytes.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t brand_characters_max = 200;
constexpr unsigned brand_radius_max = 24;

std::optional<std::string> parse_brand_color(std::string_view text) {
    if (!text.starts_with('#') || (text.size() != 4 && text.size() != 7)) return {};
    std::string color = "#";
    for (const char digit : text.substr(1)) {
        const auto byte = static_cast<unsigned char>(digit);
        if (!std::isxdigit(byte)) return {};
        color.append(text.size() == 4 ? 2 : 1, static_cast<char>(std::tolower(byte)));
    }
    return color;
}

// Takes a `font-family` as people copy it from a style sheet, and drops its quotes.
std::optional<std::string> parse_brand_font(std::string_view text) {
    constexpr std::string_view around = " \"'";
    const auto is_plain = [](char c) {
        const auto byte = static_cast<unsigned char>(c);
        return byte > 0x7f || std::isalnum(byte) || c == ' ' || c == '-' || c == '_' || c == '.';
    };
    std::string names;
    for (std::size_t begin = 0; begin <= text.size();) {
        std::string_view name = text.substr(begin, text.find(',', begin) - begin);
        begin += name.size() + 1;
        name.remove_prefix(std::min(name.find_first_not_of(around), name.size()));
        name = name.substr(0, name.find_last_not_of(around) + 1);
        if (name.empty() || !std::ranges::all_of(name, is_plain)) return {};
        names.append(names.empty() ? "" : ", ").append(name);
    }
    // The spaces that were added must not keep the value from being sent back.
    if (names.size() > brand_characters_max) return {};
    if (has_control_character(names, Controls::refused)) return {};
    return names;
}

std::optional<std::string> parse_brand_radius(std::string_view text) {
    unsigned pixels = 0;
    std::from_chars(text.data(), text.data() + text.size(), pixels);
    std::string radius = std::to_string(pixels) + "px";
    if (pixels > brand_radius_max || radius != text) return {};
    return radius;
}

// The content decides the type, since files often have the wrong extension.
std::optional<std::string> read_logo(const JsonField& field) {
    if (!field) return {};
    constexpr std::string_view encoding = ";base64,";
    const std::size_t at = field->text.find(encoding);
    std::optional<std::string> file;
    if (field->text.starts_with("data:image/") && at != std::string::npos) {
        std::string encoded = field->text.substr(at + encoding.size());
        // The base64 program and YAML both break long lines.
        std::erase_if(encoded, [](char c) { return c == '\n' || c == '\r' || c == ' '; });
        file = from_base64(encoded);
    }
    if (file && file->size() > logo_bytes_max) {
        field.refuse(FieldProblem::logo_too_large, {std::to_string(logo_bytes_max)});
        return {};
    }
    std::optional<std::string> url = logo_url(file.value_or(""));
    if (!url) field.refuse(FieldProblem::not_a_logo);
    return url;
}

std::string_view image_type_of(std::string_view file) {
    if (file.starts_with("\x89PNG\r\n\x1a\n")) return "png";
    if (file.starts_with("\xff\xd8\xff")) return "jpeg";
    if (file.starts_with("RIFF") && file.find("WEBP") == 8) return "webp";
    // Browsers draw no SVG that lacks its namespace. In an <img>, it runs and loads nothing.
    const bool is_svg =
        file.find("<svg") != file.npos && file.find("http://www.w3.org/2000/svg") != file.npos;
    return is_svg ? "svg+xml" : "";
}

}  // namespace

std::optional<std::string> logo_url(std::string_view file) {
    const std::string_view type = image_type_of(file);
    if (type.empty()) return {};
    return std::string("data:image/").append(type).append(";base64,").append(to_base64(file));
}

std::vector<std::pair<std::string, std::string>> read_brand(const JsonField& field) {
    std::vector<std::pair<std::string, std::string>> brand;
    read_members(field, [&](Members& members) {
        const auto read = [&](std::string_view name, auto parse, FieldProblem problem) {
            if (auto parsed = members.optional(name).parsed(parse, problem))
                brand.emplace_back(name, *std::move(parsed));
        };
        read("color", parse_brand_color, FieldProblem::not_a_color);
        read("font", parse_brand_font, FieldProblem::not_a_font);
        read("radius", parse_brand_radius, FieldProblem::not_a_radius);
        for (const std::string_view name : {"logo", "darkLogo"})
            if (auto url = read_logo(members.optional(name)))
                brand.emplace_back(name, *std::move(url));
    });
    return brand;
}

}}  // namespace keyledger::http
