#pragma once
// Questions of POST /v1/verify that differ from an earlier one in nothing but the token: whoever
// asks about one key after the other mostly says all else in the same words.

#include "http/verify/check.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Of one thread. No token is kept here.
class KnownQuestions {
public:
    KnownQuestions() = default;
    KnownQuestions(const KnownQuestions&) = delete;
    KnownQuestions& operator=(const KnownQuestions&) = delete;

    // Fills in `out` and returns true if `body` is one of them with another token. The views are
    // into the body and into what is kept here, and last until the next `learn`.
    bool find(std::string_view body, Check& out) const;

    // A body that was read as `check`, with its token, as it came, from `token_at` on. One that
    // names an address, resource or origin hardly comes again, and is passed over.
    void learn(std::string_view body, std::size_t token_at, const Check& check);

private:
    struct Known {
        std::string before, behind;  // the token, with its quotation marks
        std::string workspace, environment;
        std::vector<std::string> scopes;
        std::vector<std::string_view> scope_views;
        Question question;  // with views into the above
        std::uint64_t cost = 1;
        bool durable = false;
        bool wants_answer = false;
    };

    std::array<Known, 8> known_;
    std::size_t next_ = 0;  // to be forgotten
};

}}  // namespace keyledger::http
