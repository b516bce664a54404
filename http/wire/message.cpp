#include "http/wire/message.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

char lower(char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c;
}

}  // namespace

bool same_letters(std::string_view left, std::string_view right) {
    for (std::size_t i = 0; i < left.size(); ++i) {
        if (left[i] != right[i] && lower(left[i]) != lower(right[i])) return false;
    }
    return true;
}

std::optional<std::string_view> header(const Request& request, std::string_view name) {
    for (const Header& field : request.headers) {
        if (equal_ignoring_case(field.name, name)) return field.value;
    }
    return std::nullopt;
}

std::size_t header_count(const Request& request, std::string_view name) {
    std::size_t count = 0;
    for (const Header& field : request.headers) {
        if (equal_ignoring_case(field.name, name)) ++count;
    }
    return count;
}

void Response::clear() {
    status = 200;
    content_type = {};
    headers.clear();
    body.clear();
    stream.reset();
    close = false;
}

Method method_named(std::string_view text) {
    static constexpr std::pair<std::string_view, Method> methods[] = {
        {"GET", Method::get},         {"HEAD", Method::head},   {"POST", Method::post},
        {"PUT", Method::put},         {"PATCH", Method::patch}, {"DELETE", Method::delete_},
        {"OPTIONS", Method::options},
    };
    const auto* const known =
        std::ranges::find(methods, text, &std::pair<std::string_view, Method>::first);
    return known == std::end(methods) ? Method::other : known->second;
}

}}  // namespace keyledger::http
