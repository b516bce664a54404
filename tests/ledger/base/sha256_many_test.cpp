#include "ledger/base/sha256_many.hpp"

#include "ledger/base/sha256.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <cstddef>
#include <string>
#include <vector>

namespace keyledger {
namespace {

void check_against_openssl(const std::vector<Sha256Message>& messages) {
    std::vector<Digest> expected;
    expected.reserve(messages.size());
    for (const auto& [head, tail] : messages) expected.push_back(sha256({head, tail}));
    for (const auto engine : {Sha256Engine::openssl, Sha256Engine::avx2, Sha256Engine::avx512}) {
        if (!is_supported(engine)) continue;
        CAPTURE(engine);
        std::vector<Digest> digests(messages.size());
        sha256_many(messages, digests, engine);
        REQUIRE((digests == expected));
    }
    std::vector<Digest> digests(messages.size());
    sha256_many(messages, digests);
    REQUIRE((digests == expected));
}

}  // namespace

TEST_CASE("sha256_many agrees with OpenSSL for every length of head and tail") {
    std::mt19937_64 engine(1);
    const std::string bytes = draw_bytes(engine, 1000);
    const std::string_view all = bytes;
    for (std::size_t head = 0; head <= 130; ++head) {
        CAPTURE(head);
        std::vector<Sha256Message> messages;
        for (std::size_t tail = 0; tail <= 260; ++tail) {
            messages.push_back({all.substr(tail, head), all.substr(all.size() - tail)});
        }
        check_against_openssl(messages);
    }
}

TEST_CASE("sha256_many agrees with OpenSSL for every batch size and mixed lengths") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const std::string bytes = draw_bytes(engine, 70'000);
    const std::string_view all = bytes;
    for (std::size_t count = 0; count <= 70; ++count) {
        std::vector<Sha256Message> messages(count);
        for (std::size_t i = 1; i < count; ++i) {  // the first has null views
            const std::size_t longest = i % 9 == 0 ? all.size() : 700;
            messages[i] = {all.substr(i, i % 40),
                           all.substr(all.size() - draw<std::size_t>(engine, 0, longest))};
        }
        check_against_openssl(messages);
    }
}

}  // namespace keyledger
