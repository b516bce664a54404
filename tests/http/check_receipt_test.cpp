#include "http/verify/check_receipt.hpp"

#include "http/verify/check_headers.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/fields.hpp"
#include "ledger/base/sha256.hpp"
#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <string>
#include <vector>

namespace keyledger::check_receipt_test {
namespace {

using namespace std::chrono_literals;

SignerKey signer(std::uint64_t seed) {
    SeededRandom random(seed);
    return SignerKey::generate("example.test/log", random);
}

struct Sealed {
    SigningKeys keys{signer(1), std::nullopt};
    KeyId caller = key_id(9);
    CheckReceipt receipt{.time = noon, .key = key_id(1), .cost = 25, .nonce = {1, 2, 3}};
    ReceiptKey key = ReceiptKey::derived(keys.current, noon);
    std::string text = key.seal(receipt, caller);
};

std::string_view refused_header(const std::vector<Header>& headers, CheckRequest& out) {
    Request request;
    request.headers = headers;
    return read_check_headers(request, out);
}

}  // namespace

TEST_CASE("a receipt opens for its own caller only") {
    const Sealed one;
    CHECK(ReceiptKey::open(one.text, one.caller, one.keys, noon) == one.receipt);
    CHECK_FALSE(ReceiptKey::open(one.text, key_id(8), one.keys, noon));
    CheckReceipt keyed{noon, key_id(1), cost_max, KeyedCheck{digest_of(4), UINT64_MAX}};
    keyed.meters.assign(meters_of_check_max, {std::string(meter_name_bytes_max, 'm'), cost_max});
    keyed.is_further = true;
    CHECK(ReceiptKey::open(one.key.seal(keyed, one.caller), one.caller, one.keys, noon) == keyed);
}

TEST_CASE("no receipt opens that was changed or cut") {
    const Sealed one;
    const std::string bytes = from_base64url(one.text).value_or("");
    REQUIRE_FALSE(bytes.empty());
    for (std::size_t at = 0; at < bytes.size(); ++at) {
        const std::string cut = to_base64url(bytes.substr(0, at));
        CHECK_FALSE(ReceiptKey::open(cut, one.caller, one.keys, noon));
        for (unsigned bit = 0; bit < 8; ++bit) {
            std::string changed = bytes;
            changed[at] = static_cast<char>(static_cast<unsigned char>(changed[at]) ^ (1U << bit));
            CHECK_FALSE(ReceiptKey::open(to_base64url(changed), one.caller, one.keys, noon));
        }
    }
    CHECK_FALSE(ReceiptKey::open(to_base64url(bytes + "x"), one.caller, one.keys, noon));
}

TEST_CASE("a receipt's tag is the HMAC of its caller and content") {
    const Sealed one;
    const std::string bytes = from_base64url(one.text).value_or("");
    const std::string secret = from_base64url(one.key.text()).value_or("");
    const std::string content = bytes.substr(0, bytes.size() - 16);
    const Digest mac =
        hmac_sha256(secret.substr(secret.size() - 32), encode_fields(one.caller) + content);
    CHECK(bytes.substr(content.size()) == view_of(mac).substr(0, 16));
}

TEST_CASE("an edge's copy of the key makes the same receipts, but only until the next day ends") {
    const Sealed one;
    const std::optional<ReceiptKey> copy = ReceiptKey::parse(one.key.text());
    CHECK((copy && copy->seal(one.receipt, one.caller) == one.text));
    CHECK_FALSE(ReceiptKey::parse(""));
    CHECK(ReceiptKey::open(one.text, one.caller, one.keys, noon + 24h));
    CHECK_FALSE(ReceiptKey::open(one.text, one.caller, one.keys, noon + 48h));
    CHECK_FALSE(one.key.is_accepted(noon + 48h));
}

TEST_CASE("a light edge's receipts name its group, whatever it states") {
    const Sealed one;
    const EdgeGroupId group{key_id(5).uuid};
    const ReceiptKey key = ReceiptKey::derived(one.keys.current, noon, group);
    const auto opened =
        ReceiptKey::open(key.seal(one.receipt, one.caller), one.caller, one.keys, noon);
    CHECK((opened && opened->group == group));
}

TEST_CASE("receipts of a replaced signing key last as long as that key does") {
    const Sealed one;
    const SigningKeys rotated{signer(2), PreviousKey{signer(1), noon + 1min}};
    CHECK(ReceiptKey::open(one.text, one.caller, rotated, noon));
    CHECK_FALSE(ReceiptKey::open(one.text, one.caller, rotated, noon + 1min));
}

TEST_CASE("a check's headers are read exactly, or refused") {
    const std::string id = to_text(key_id(1)), paid = id + " 5";
    CheckRequest asked;
    CHECK(refused_header({{"x-keyledger-paid", paid}, {receipt_header, "true"}}, asked).empty());
    CHECK((asked.wants_receipt && asked.paid && asked.paid->key == key_id(1) &&
           asked.paid->units == 5));
    for (const std::string& bad : {id, id + " ", id + " -1", id + " 1 ", id + "  1", id + " 1.0",
                                   id + " 1000000001", std::string("key_x 1"), std::string()}) {
        CheckRequest fresh;
        CHECK(refused_header({{paid_header, bad}}, fresh) == paid_header);
    }
    CheckRequest twice, unclear;
    CHECK(refused_header({{paid_header, paid}, {paid_header, paid}}, twice) == paid_header);
    CHECK(refused_header({{receipt_header, "yes"}}, unclear) == receipt_header);
}

}  // namespace keyledger::check_receipt_test
