#include "http/import/import_existing.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr int conflict = 409;
constexpr std::size_t digests_per_call = 1000;  // the response has a whole key for each

// 17 of "/items/17/digest".
std::optional<std::size_t> item_of(std::string_view pointer) {
    constexpr std::string_view before = "/items/";
    const std::string_view behind = pointer.ends_with("/hash") ? "/hash" : "/digest";
    if (!pointer.starts_with(before) || !pointer.ends_with(behind)) return std::nullopt;
    if (pointer.size() < before.size() + behind.size()) return std::nullopt;
    pointer.remove_prefix(before.size());
    pointer.remove_suffix(behind.size());
    std::size_t index = 0;
    const auto [end, error] =
        std::from_chars(pointer.data(), pointer.data() + pointer.size(), index);
    const bool is_whole = error == std::errc() && end == pointer.data() + pointer.size();
    return is_whole ? std::optional(index) : std::nullopt;
}

// Calls `take(place, item, key)` for each digest that has a key. False if the server can't be
// asked.
bool find_keys_of_digests(ApiCalls& api, const std::vector<std::string>& digests,
                          const auto& take) {
    for (std::size_t place = 0; place < digests.size();) {
        const std::size_t end = std::min(place + digests_per_call, digests.size());
        const std::vector<std::string> asked(digests.data() + place, digests.data() + end);
        HttpCall call;
        call.method = "POST";
        call.target = "/v1/tokens:find";
        call.headers = {{"Content-Type", "application/json"}};
        call.body = "{\"digests\":" + to_json(json_array(asked)) + "}";
        const HttpAnswer answer = api.ask_patiently(call);
        const auto take_item = [&](const JsonValue& item) {
            const JsonValue* const key = item.find("key");
            if (place < end && key && key->kind == JsonKind::object) take(place, item, *key);
            ++place;
        };
        if (answer.status != 200 || !parse_answer(answer.body, take_item) || place != end)
            return false;
    }
    return true;
}

}  // namespace

std::vector<std::size_t> existing_in(const HttpAnswer& answer) {
    if (answer.status != conflict) return {};
    const JsonValue problem = parse_answer(answer.body).value_or(JsonValue{});
    const JsonValue* const errors = problem.find("errors");
    if (!errors || errors->kind != JsonKind::array) return {};
    std::vector<std::size_t> places;
    for (const JsonValue& fault : errors->items) {
        const JsonValue* const pointer = fault.find("pointer");
        const auto place = pointer ? item_of(pointer->text) : std::nullopt;
        if (!place) return {};
        places.push_back(*place);
    }
    std::sort(places.begin(), places.end());
    places.erase(std::unique(places.begin(), places.end()), places.end());
    return places;
}

std::vector<std::size_t> existing_of(ApiCalls& api, const std::vector<std::string>& digests) {
    std::vector<std::size_t> places;
    const auto take = [&](std::size_t place, const JsonValue&, const JsonValue&) {
        places.push_back(place);
    };
    if (!find_keys_of_digests(api, digests, take)) places.clear();
    return places;
}

std::map<std::size_t, bool> existing_by_workspace(ApiCalls& api,
                                                  const std::vector<std::string>& digests,
                                                  const std::string& workspace) {
    std::map<std::size_t, bool> places;
    const auto take = [&](std::size_t place, const JsonValue&, const JsonValue& key) {
        places[place] = text_at(key, "workspace") == workspace;
    };
    if (!find_keys_of_digests(api, digests, take)) places.clear();
    return places;
}

std::optional<std::multimap<std::uint64_t, std::string>> ended_keys_that_work(
    ApiCalls& api, const ImportPlan& plan) {
    std::multimap<std::uint64_t, std::string> working;
    for (auto row = plan.ended().begin(); row != plan.ended().end();) {
        std::vector<std::string> digests;
        std::vector<std::uint64_t> lines;
        for (; row != plan.ended().end() && digests.size() < digests_per_call; ++row) {
            if (row->second.digest.empty()) continue;
            digests.push_back(row->second.digest);
            lines.push_back(row->second.line);
        }
        const auto take = [&](std::size_t place, const JsonValue& item, const JsonValue& key) {
            // The key's own status counts, because it works again when its account is resumed.
            if (text_at(item, "tokenStatus") != "revoked" &&
                !is_one_of(" suspended expired ", text_at(key, "status")))
                working.emplace(lines[place], text_at(key, "id"));
        };
        if (!find_keys_of_digests(api, digests, take)) return std::nullopt;
    }
    return working;
}

std::vector<std::size_t> repeated_in(const std::vector<std::string>& digests) {
    std::set<std::string> seen;
    std::vector<std::size_t> places;
    for (std::size_t i = 0; i < digests.size(); ++i) {
        std::string digest = digests[i];
        std::ranges::transform(digest, digest.begin(), [](char character) {
            const bool is_upper = character >= 'A' && character <= 'Z';
            return is_upper ? static_cast<char>(character - 'A' + 'a') : character;
        });
        if (!digest.empty() && !seen.insert(std::move(digest)).second) places.push_back(i);
    }
    return places;
}

void erase_at(std::vector<std::size_t>& items, const std::vector<std::size_t>& places) {
    std::vector<std::size_t> left;
    auto next = places.begin();
    for (std::size_t i = 0; i < items.size(); ++i) {
        if (next != places.end() && *next == i) {
            ++next;
        } else {
            left.push_back(items[i]);
        }
    }
    items = std::move(left);
}

}}  // namespace keyledger::http
