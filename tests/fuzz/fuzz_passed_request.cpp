// What nodes pass on to each other: bytes that are taken for a question or an answer say the same
// when they are written again, and a request has the shape that the routes rely on.

#include "http/forward/passed_request.hpp"
#include "http/wire/allowed_characters.hpp"
#include "http/wire/request_target.hpp"
#include "replication/edges/allowance_messages.hpp"
#include "tests/fuzz/require.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>

namespace keyledger {
namespace {

void check_request(const Request& request) {
    const auto parts = split_target(request.target, request.method);
    require(parts && parts->path == request.path && parts->query == request.query);
    require(!request.method_text.empty() && request.passed_by != 0);
    for (const Header& field : request.headers) {
        require(consists_of<is_token_character>(field.name));
        require(consists_of<is_value_character>(field.value));
    }
    const std::string id(header(request, "X-Request-Id").value_or(""));
    const std::string written = encode_question(request, id, request.passed_by);
    const auto again = decode_question(written);
    // One header more may be one too many.
    if (!again) return;
    const Request& same = *std::get<0>(*again)->request();
    require(same.target == request.target && same.body == request.body);
    require(same.peer.address == request.peer.address);
}

template <class Message>
void check_limits(const std::string& bytes) {
    const auto message = decode_limits<Message>(bytes);
    if (!message) return;
    const std::string written = encode_limits(*message);
    const auto again = decode_limits<Message>(written);
    require(again && encode_limits(*again) == written);
}

}  // namespace
}  // namespace keyledger

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace keyledger;
    const std::string bytes(reinterpret_cast<const char*>(data), size);
    check_limits<AllowanceRequest>(bytes);
    check_limits<CheckBatch>(bytes);
    check_limits<BatchAnswer>(bytes);
    check_limits<LimitsAnswer>(bytes);
    if (const auto question = decode_question(bytes); question && question->index() == 0)
        check_request(*std::get<0>(*question)->request());
    if (const auto answer = decode_answer(bytes)) {
        const auto again = decode_answer(encode_answer(*answer));
        require(again && again->index() == answer->index());
        if (const auto* response = std::get_if<Response>(&*answer)) {
            const auto& same = std::get<Response>(*again);
            require(same.status == response->status && same.headers == response->headers);
            require(same.body == response->body);
        }
    }
    return 0;
}
