#pragma once
// What a node that does not lead asks of the one that does, and what it is answered, as the bytes
// of passed.capnp. Pure; any thread.

#include "http/wire/message.hpp"
#include "replication/commit/unavailable.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

// A client's request that another node has taken, and the bytes that its views look at.
class PassedRequest {
public:
    explicit PassedRequest(std::string bytes);
    PassedRequest(const PassedRequest&) = delete;
    PassedRequest& operator=(const PassedRequest&) = delete;

    // Null if the bytes are not what encode_question makes of a request.
    const Request* request() const { return is_read_ ? &request_ : nullptr; }

private:
    std::string bytes_;
    std::vector<Header> headers_;
    Request request_;
    bool is_read_ = false;
};

// A CheckBatch or its BatchAnswer, encoded as for light edges.
struct PassedBatch {
    std::string bytes;
};

struct ReceiptKeyWanted {};

using PassedQuestion =
    std::variant<std::unique_ptr<const PassedRequest>, PassedBatch, ReceiptKeyWanted>;

// `request_id` takes the place of the client's own X-Request-Id; `node` is the one that passes on.
std::string encode_question(const Request& request, std::string_view request_id,
                            std::uint64_t node);
std::string encode_question(const PassedBatch& batch);
std::string encode_question(ReceiptKeyWanted wanted);
// Nothing if the bytes are no question that this program knows. A request in it is well-formed.
std::optional<PassedQuestion> decode_question(std::string bytes);

// A response without a stream, whose content type stands among its headers.
using PassedAnswer = std::variant<Unavailable, Response, PassedBatch>;

std::string encode_answer(const PassedAnswer& answer);
std::optional<PassedAnswer> decode_answer(const std::string& bytes);

}}  // namespace keyledger::http
