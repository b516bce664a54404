#include "http/forward/passed_request.hpp"

#include <catch2/catch.hpp>

#include <array>

namespace keyledger {
namespace {

constexpr std::uint64_t node = 0xfedc'ba98'7654'3210;

// A change, as a session gives it. The views are of static storage.
const std::array<Header, 4> headers{
    Header{"Host", "keys.example.com"}, Header{"x-request-id", "the client's own"},
    Header{"Authorization", "Bearer x"}, Header{"Accept-Language", "es, caf\xe9;q=0.1"}};

Request a_request() {
    Request request;
    request.method = Method::patch;
    request.method_text = "PATCH";
    request.target = "/v1/keys/key_1?a=%2F";
    request.headers = headers;
    request.body = std::string_view("{\"owner\": \"\0\"}", 14);
    request.peer.address = parse_address("192.0.2.7");
    request.peer.client_certificate = true;
    return request;
}

std::optional<PassedQuestion> passed(const Request& request) {
    return decode_question(encode_question(request, "id-1", node));
}

Response a_response() {
    Response response;
    response.status = 201;
    response.content_type = "application/json";
    response.headers = "ETag: \"1\"\r\nX-Ledger-Seq: 7\r\n";
    response.body = std::string("{\"a\": \"\0\"}", 10);
    return response;
}

TEST_CASE("a request that is passed on says there what it said here") {
    const std::optional<PassedQuestion> question = passed(a_request());
    REQUIRE(question);
    const Request& there = *std::get<0>(*question)->request();
    const Request here = a_request();
    CHECK(there.method == Method::patch);
    CHECK(there.method_text == "PATCH");
    CHECK(there.target == here.target);
    CHECK(there.path == "/v1/keys/key_1");
    CHECK(there.query == "a=%2F");
    CHECK(there.body == here.body);
    CHECK_FALSE(there.body_discarded);
    CHECK(there.peer.address == here.peer.address);
    CHECK(there.peer.client_certificate);
    CHECK_FALSE(there.peer.unix_socket);
    CHECK(there.passed_by == node);
    CHECK(header(there, "Host") == "keys.example.com");
    CHECK(header(there, "Accept-Language") == "es, caf\xe9;q=0.1");
    // The answer is known by the id that this node gave it.
    CHECK(header(there, "X-Request-Id") == "id-1");
    CHECK(there.headers.size() == headers.size());
    // Who reads a body quickly reads beyond it.
    CHECK(std::string_view(there.body.data() + there.body.size(), body_slack).size() == body_slack);
}

TEST_CASE("a request without an address, a body or headers is passed on as such") {
    Request request;
    request.method_text = "POST";
    request.target = "/v1/cluster:transfer";
    request.peer.unix_socket = true;
    request.body_discarded = true;
    const std::optional<PassedQuestion> question = passed(request);
    REQUIRE(question);
    const Request& there = *std::get<0>(*question)->request();
    CHECK(there.method == Method::post);
    CHECK(there.peer.unix_socket);
    CHECK_FALSE(there.peer.address);
    CHECK(there.body.empty());
    CHECK(there.body_discarded);
    CHECK(there.headers.size() == 1);
}

TEST_CASE("what no client could have sent is no request") {
    const auto is_refused = [](auto change) {
        Request request = a_request();
        change(request);
        return !passed(request);
    };
    CHECK(is_refused([](Request& request) { request.method_text = ""; }));
    CHECK(is_refused([](Request& request) { request.method_text = "GET /"; }));
    CHECK(is_refused([](Request& request) { request.target = ""; }));
    CHECK(is_refused([](Request& request) { request.target = "v1/keys"; }));
    CHECK(is_refused([](Request& request) { request.target = "/a b"; }));
    for (const Header& wrong : {Header{"", "a"}, Header{"A b", "c"}, Header{"A:", "b"},
                                Header{"A", "b\r\nC: d"}, Header{"A", "b\n"}}) {
        CHECK(is_refused([&](Request& request) { request.headers = {&wrong, 1}; }));
    }
    const std::vector<Header> many(101, Header{"A", "b"});
    CHECK(is_refused([&](Request& request) { request.headers = many; }));
    CHECK_FALSE(is_refused([&](Request& request) { request.headers = {many.data(), 100}; }));
    // Who passes it on says who it is: else it could be passed on again.
    CHECK_FALSE(decode_question(encode_question(a_request(), "id-1", 0)));
}

TEST_CASE("an answer comes back as it was given") {
    for (const Unavailable why : {Unavailable::queue_full, Unavailable::stopping,
                                  Unavailable::not_leading, Unavailable::outcome_unknown}) {
        const std::optional<PassedAnswer> answer = decode_answer(encode_answer(why));
        REQUIRE(answer);
        CHECK(std::get<Unavailable>(*answer) == why);
    }
    const std::optional<PassedAnswer> answer = decode_answer(encode_answer(a_response()));
    REQUIRE(answer);
    const auto& response = std::get<Response>(*answer);
    CHECK(response.status == 201);
    CHECK(response.content_type.empty());
    CHECK(response.headers ==
          "Content-Type: application/json\r\nETag: \"1\"\r\nX-Ledger-Seq: 7\r\n");
    CHECK(response.body == a_response().body);
}

TEST_CASE("an answer that would break its connection is none") {
    const auto is_refused = [](auto change) {
        Response response = a_response();
        change(response);
        return !decode_answer(encode_answer(response));
    };
    for (const int status : {0, 100, 199, 600, 65'535}) {
        CHECK(is_refused([&](Response& response) { response.status = status; }));
    }
    for (const char* lines :
         {"A: b", "A: b\r\n\r\n", "\r\n", "A\r\n", "A b: c\r\n", "A: b\nC: d\r\n"}) {
        CHECK(is_refused([&](Response& response) { response.headers = lines; }));
    }
}

TEST_CASE("bytes that were cut are no message, and altered ones do no harm") {
    const std::string request = encode_question(a_request(), "id-1", node);
    const std::string batch = encode_question(PassedBatch{"checks"});
    const std::string answer = encode_answer(a_response());
    for (const std::string& whole : {request, batch, answer}) {
        for (std::size_t size = 0; size < whole.size(); ++size) {
            const std::string cut = whole.substr(0, size);
            CHECK_FALSE(decode_question(cut));
            CHECK_FALSE(decode_answer(cut));
        }
        for (std::size_t at = 0; at < whole.size(); ++at) {
            for (const char bit : {char(1), char(0x10), char(0x80)}) {
                std::string altered = whole;
                altered[at] = static_cast<char>(altered[at] ^ bit);
                const std::optional<PassedQuestion> question = decode_question(altered);
                const auto* passed_on =
                    question ? std::get_if<std::unique_ptr<const PassedRequest>>(&*question)
                             : nullptr;
                if (passed_on) CHECK((*passed_on)->request());
                decode_answer(altered);
            }
        }
    }
}

}  // namespace
}  // namespace keyledger
