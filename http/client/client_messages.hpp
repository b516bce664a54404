#pragma once
// A client's request as bytes, and its answer out of bytes. No I/O.

#include "http/client/http_call.hpp"
#include "http/client/server_url.hpp"
#include "ledger/base/result.hpp"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct HeaderFault {
    std::string what;
};

// The bytes of a request. Fails for a header's value that would end its line.
Result<std::string, HeaderFault> request_text(const ServerUrl& url, const HttpCall& call);

// Takes an answer out of the bytes as they come. Interim answers (1xx) are skipped.
class AnswerReader {
public:
    // Gets the body of a 2xx piece by piece, and returns false to stop. May be empty.
    using Take = std::function<bool(std::string_view)>;

    AnswerReader(Take take, std::size_t body_bytes_max);
    ~AnswerReader();
    AnswerReader(const AnswerReader&) = delete;
    AnswerReader& operator=(const AnswerReader&) = delete;

    bool done() const;
    bool keeps_connection() const;

    // False if the bytes are not an answer, or its body is too long.
    bool put(std::string_view bytes);
    // The connection ended: so does a body that has no length.
    void put_end();

    // Its status is 0 until the header is complete.
    HttpAnswer& answer() { return answer_; }

private:
    struct Parser;
    void take_head();
    bool take_body(std::size_t bytes);

    const Take take_;
    const std::size_t body_bytes_max_;
    std::unique_ptr<Parser> parser_;
    std::string pending_;
    HttpAnswer answer_;
    bool took_head_ = false;
    bool stopped_ = false;
    bool is_too_long_ = false;
};

}}  // namespace keyledger::http
