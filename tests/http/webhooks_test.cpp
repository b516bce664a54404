// A webhook's URL, secret and signatures, the bodies that set it, and its receiver's answers.

#include "http/api/webhooks/webhook_body.hpp"
#include "http/client/client_messages.hpp"
#include "http/client/reply_reader.hpp"
#include "http/client/webhook_url.hpp"
#include "http/notices/signature.hpp"
#include "tests/http/faults.hpp"
#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

TEST_CASE("signatures are those of the Standard Webhooks libraries") {
    const std::string secret = from_base64("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").value();
    const std::string id = "msg_p5jXN8AQM9LWM0D4loKWxJek";
    const std::vector<HttpHeader> expected{
        {"webhook-id", id},
        {"webhook-timestamp", "1614265330"},
        {"webhook-signature", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="}};
    const Timestamp time(Duration(1'614'265'330'999));
    CHECK((signature_headers({secret}, id, time, R"({"test": 2432232314})") == expected));
}

TEST_CASE("each webhook has its own secret, as long as its key of the log is held") {
    const auto log_key = [](std::uint64_t seed) {
        SeededRandom random(seed);
        return SignerKey::generate("log", random);
    };
    const auto holding = [&](std::uint64_t seed, std::optional<PreviousKey> previous) {
        return held_keys(
            std::make_shared<const SigningKeys>(SigningKeys{log_key(seed), std::move(previous)}));
    };
    Webhook webhook;
    webhook.log_key = log_key(1).verifier().key_id();
    const WebhookSecret secret = secret_of(webhook, *holding(1, {}), dawn).value();
    CHECK(from_base64(to_text(secret).substr(6)) == view_of(secret.bytes));
    CHECK_FALSE(secret.expires_at);

    const auto rotated = holding(2, PreviousKey{log_key(1), noon});
    CHECK(secret_of(webhook, *rotated, dawn).value().bytes == secret.bytes);
    CHECK(secret_of(webhook, *rotated, dawn).value().expires_at == noon);
    CHECK_FALSE(secret_of(webhook, *rotated, noon));
    CHECK_FALSE(secret_of(webhook, *holding(2, {}), dawn));
    CHECK_FALSE(secret_of(webhook, HeldKeys{}, dawn));
    webhook.id.uuid[0] = 1;
    CHECK(secret_of(webhook, *rotated, dawn).value().bytes != secret.bytes);
}

TEST_CASE("a webhook's URL is taken apart, and its origin shows neither path nor query") {
    const auto parts = [](const char* text) {
        const WebhookUrl url = parse_webhook_url(text).value();
        return url.server.host + " " + std::to_string(url.port) + " " + url.target;
    };
    CHECK(parts("HTTPS://A.example") == "a.example 443 /");
    CHECK(parts("http://a.example?Key=a@b/c") == "a.example 80 /?Key=a@b/c");
    CHECK(parts("https://[2001:db8::1]:8443/In") == "2001:db8::1 8443 /In");
    CHECK(origin_of_url("https://a.example?key=a/b") == "https://a.example");
    for (const char* text : {"", "a.example", "https://", "https:///a", "ftp://a", "unix:/a://b",
                             "https://u:p@a/", "https://a\\@b/", "https://a/#b", "https://a/b c",
                             "https://a/\r\nb", "https://a/é", "https://a:0", "https://a:65536"}) {
        CAPTURE(text);
        CHECK_FALSE(parse_webhook_url(text));
    }
}

TEST_CASE("a new webhook needs an https URL on a port for the web, and known types") {
    const auto blamed = [](const char* body, PlainHttp plain = PlainHttp::refused) {
        return blames_of(parse_new_webhook(body, plain));
    };
    const auto of_url = [](FieldProblem problem) { return std::vector{Blame("/url", problem)}; };
    CHECK(blamed(R"({"url":"a"})") == of_url(FieldProblem::not_a_webhook_url));
    CHECK(blamed(R"({"url":"http://a"})") == of_url(FieldProblem::webhook_needs_https));
    CHECK(blamed(R"({"url":"https://a:80"})") == of_url(FieldProblem::webhook_port_refused));
    CHECK(blamed(R"({"url":"http://a"})", PlainHttp::allowed).empty());
    CHECK(blamed("{}").at(0).first == "/url");
    CHECK(blamed(R"({"url":"https://a","types":[]})").at(0).first == "/types");
    CHECK(blamed(R"({"url":"https://a","types":["ping"]})").at(0).first == "/types/0");

    const auto body = parse_new_webhook(
        R"({"url":"https://a:1024/b","workspace":"acme","types":["api_key.revoked"]})", {});
    REQUIRE(body);
    CHECK(body->url == "https://a:1024/b");
    CHECK(body->workspace == "acme");
    CHECK(body->types == bit_of(NoticeType::revoked));
}

TEST_CASE("a webhook that is sent back as it was shown keeps its whole URL") {
    Webhook current;
    current.url = "https://a.example/secret";
    const auto patch = [&](const char* body) { return parse_webhook_patch(body, current, 9, {}); };
    const auto same = patch(R"({"url":"https://a.example","workspace":null,"types":null,)"
                            R"("state":"ok","cursor":3,"revision":2,"after":9})");
    REQUIRE(same);
    CHECK_FALSE(same->url);
    CHECK(same->types == key_notice_types);
    CHECK(same->after == 9U);
    CHECK(same->revision == 2U);
    CHECK(patch(R"({"url":"https://a.example/"})")->url == "https://a.example/");
    CHECK(blames_of(patch(R"({"url":null,"workspace":"acme"})")) ==
          sorted({{"/url", FieldProblem::cannot_be_null},
                  {"/workspace", FieldProblem::fixed_at_creation}}));
    CHECK(blames_of(patch(R"({"after":10})")).at(0).first == "/after");
}

TEST_CASE("Retry-After is read as seconds, and in each form of date") {
    const auto wait = [](const char* field) {
        HttpAnswer head;
        head.headers = {{"retry-after", field}};
        return retry_after_of(head, parse_rfc3339("2026-11-06T08:00:00Z").value());
    };
    for (const char* field : {"120", "120.0", "120, 120", "Fri, 06 Nov 2026 08:02:00 GMT",
                              "Friday, 06-Nov-26 08:02:00 GMT", "Fri Nov  6 08:02:00 2026",
                              "Fri, 6 Nov 2026 09:02:00 +0100", "2026-11-06T08:02:00Z"}) {
        CAPTURE(field);
        CHECK((wait(field) == std::chrono::minutes(2)));
    }
    CHECK((wait("Thu, 01 Jan 1970 00:00:00 GMT") == Duration::zero()));
    for (const char* field : {"", "soon", "-1", "nan", "2 minutes"}) CHECK_FALSE(wait(field));
}

TEST_CASE("a connection is kept only if the response ends where it says") {
    const auto is_kept = [](std::string_view text) {
        ReplyReader reader;
        for (const char c : text) reader.put({&c, 1});
        return reader.keeps_connection();
    };
    CHECK(is_kept("HTTP/1.1 204\n\n"));
    CHECK(is_kept("HTTP/1.1 500\ncontent-length : 2\n\nno"));
    CHECK(is_kept("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"));
    CHECK_FALSE(is_kept("HTTP/1.0 204\n\n"));
    CHECK_FALSE(is_kept("HTTP/1.1 204\nConnection: close\n\n"));
    CHECK_FALSE(is_kept("HTTP/1.1 200\n\n"));
    CHECK_FALSE(is_kept("HTTP/1.1 200\nContent-Length: 1\n\nok"));
}

TEST_CASE("interim answers are skipped, however the bytes are cut") {
    const std::string_view bytes =
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: a\r\n\r\n"
        "HTTP/1.1 202 Accepted\r\nContent-Length: 2\r\n\r\nok";
    for (std::size_t cut = 0; cut < bytes.size(); ++cut) {
        CAPTURE(cut);
        AnswerReader reader({}, 100);
        REQUIRE(reader.put(bytes.substr(0, cut)));
        CHECK_FALSE(reader.done());
        CHECK(reader.answer().status / 100 != 1);
        REQUIRE(reader.put(bytes.substr(cut)));
        CHECK(reader.done());
        CHECK(reader.answer().status == 202);
        CHECK(reader.answer().headers.size() == 1);
        CHECK(reader.answer().body == "ok");
    }
}

TEST_CASE("an answer whose body has no end is cut off, and keeps its status") {
    AnswerReader reader({}, 100);
    CHECK_FALSE(reader.put("HTTP/1.1 200 OK\r\n\r\n" + std::string(101, 'a')));
    CHECK(reader.answer().status == 200);
    CHECK_FALSE(AnswerReader({}, 100).put("220 mail.example ESMTP\r\n\r\n"));
}

}}  // namespace keyledger
