#pragma once
// Calls of the API with one caller's credential: retries, pages, and answers that are checked.
// A command sends them over the network, and a job hands them to its own server's routes.

#include "http/calls/call_failure.hpp"
#include "http/client/server_url.hpp"
#include "http/text/json_build.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

// The members that an answer must have to be of any use.
using Promised = std::initializer_list<std::string_view>;
using Parameters = std::vector<std::pair<std::string, std::string>>;

struct CallPatience {
    int attempts = 8;
    std::chrono::seconds wait_max{15};  // it gives up instead of waiting longer for one attempt
};

enum class ListStep : std::uint8_t { go_on, stop };

struct ListWalk {
    using OnPage = std::function<Called<ListStep>(const std::vector<JsonValue>& items)>;
    OnPage on_page;
    // Faster for long lists: gets each item while its page is being parsed and the next page is
    // requested. So it must not make calls. `on_page` then gets empty pages, and may stop the list
    // only if no other call follows.
    TakeItem on_item{};
    std::uint64_t limit = UINT64_MAX;  // of the items for `on_item`
    bool is_patient = true;
    TakeItem on_members{};  // gets each page, for what it has besides items
};

// For one thread at a time.
class ApiCalls {
public:
    explicit ApiCalls(CallPatience patience = {}) : patience_(patience) {}
    ApiCalls(const ApiCalls&) = delete;
    ApiCalls& operator=(const ApiCalls&) = delete;
    virtual ~ApiCalls() = default;

    virtual void pause(std::chrono::milliseconds length) = 0;
    // Ends the current wait, and all later ones. Any thread.
    virtual void interrupt() = 0;
    virtual HttpCall get_call(std::string target) const;
    // Puts an answer that is no success into words.
    CallFailure refusal(const HttpAnswer& answer, const PlaceNames& names = {}) const {
        return explain(answer, names);
    }

    // The server's warning with this text won't be repeated.
    void note_as_said(std::string warning) { said_.insert(std::move(warning)); }

    HttpAnswer ask(const HttpCall& call);
    // Asks again after 429 and 503, and if no answer came. Only for idempotent calls.
    HttpAnswer ask_patiently(const HttpCall& call);
    HttpAnswer get(std::string target) { return ask_patiently(get_call(std::move(target))); }

    // A success that is empty, no JSON object, or lacks what it promised is an error too: whatever
    // gave it is not keyledger, or not one that this program knows. For `take` see parse_answer.
    Called<JsonValue> object_in(const HttpAnswer& answer, Promised promised,
                                const PlaceNames& names = {}, const TakeItem& take = {}) const;

    // Follows nextCursor to the end. One that comes again is an error: it would never end.
    Called<> walk_list(const std::string& path, const Parameters& parameters, const ListWalk& walk);
    Called<> each_page(const std::string& path, const Parameters& parameters,
                       ListWalk::OnPage take) {
        return walk_list(path, parameters, {.on_page = std::move(take)});
    }
    // Before which event the last list lacks details that the retention rule has removed; 0: none.
    std::uint64_t details_from() const { return details_from_; }
    // "never" or a time, if a list lacked requests that the ledger didn't record; otherwise empty.
    const std::string& requests_since() const { return requests_since_; }

protected:
    virtual HttpAnswer send(const HttpCall& call) = 0;
    virtual void warn(const std::string& warning) const = 0;
    virtual CallFailure explain(const HttpAnswer& answer, const PlaceNames& names) const;

    HttpCall page_call(const std::string& path, Parameters parameters, std::uint64_t wanted,
                       const std::string& cursor) const;
    static Called<> check_list(const JsonValue& page);

private:
    void say_stale_nodes(const JsonValue& answer) const;
    void note_removed_details(const HttpAnswer& answer);

    CallPatience patience_;
    mutable std::set<std::string> said_;  // warnings, once for all calls
    std::uint64_t details_from_ = 0;
    std::string requests_since_;
};

}}  // namespace keyledger::http
