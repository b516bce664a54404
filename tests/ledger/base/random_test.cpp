// A copy of a process, such as a restored virtual machine, must not draw what the original draws.

#define OPENSSL_SUPPRESS_DEPRECATED

#include "ledger/base/random.hpp"

#include "ledger/base/openssl_random.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/secret.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <functional>
#include <memory>
#include <string>

namespace keyledger::random_test {
namespace {

// Like a snapshot, a fork has all the memory of the original, but not the kernel's next bytes.
std::string drawn_in_fork(const std::function<std::string()>& draw_value) {
    std::array<int, 2> ends{};
    REQUIRE(pipe(ends.data()) == 0);
    const pid_t child = fork();
    if (child == 0) {
        const std::string value = draw_value();
        _exit(write(ends[1], value.data(), value.size()) == std::ssize(value) ? 0 : 1);
    }
    REQUIRE(child > 0);
    close(ends[1]);
    int status = 0;
    REQUIRE(waitpid(child, &status, 0) == child);
    REQUIRE(status == 0);
    std::string value(PIPE_BUF, '\0');
    const ssize_t size = ::read(ends[0], value.data(), value.size());
    close(ends[0]);
    REQUIRE(size > 0);
    value.resize(static_cast<std::size_t>(size));
    return value;
}

bool repeats_in_fork(const std::function<std::string()>& draw_value) {
    // Several times, since a pool would be empty at first, and again now and then.
    for (int attempt = 0; attempt < 3; ++attempt) {
        const std::string forked = drawn_in_fork(draw_value);
        if (forked == draw_value()) return true;
    }
    return false;
}

// The kind of key that a TLS handshake makes.
std::array<unsigned char, 32> handshake_key_from(std::uint64_t seed) {
    SeededRandom random(seed);
    set_openssl_random(random);
    const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
        EVP_PKEY_Q_keygen(nullptr, nullptr, "X25519"), EVP_PKEY_free);
    RAND_set_rand_method(nullptr);
    REQUIRE(key);
    std::array<unsigned char, 32> bytes{};
    std::size_t size = bytes.size();
    REQUIRE(EVP_PKEY_get_raw_private_key(key.get(), bytes.data(), &size) == 1);
    return bytes;
}

}  // namespace

TEST_CASE("a copy of the process mints other tokens") {
    CHECK_FALSE(repeats_in_fork(
        [] { return std::string(mint_secret("hr", "live", system_random()).token.text()); }));
}

TEST_CASE("a copy of the process mints other IDs in the same millisecond") {
    CHECK_FALSE(repeats_in_fork([] { return to_text(mint_uuid7({}, system_random())); }));
    CHECK_FALSE(
        repeats_in_fork([] { return to_text(mint_uuid7s({}, system_random(), 64).back()); }));
}

TEST_CASE("a copy of the process draws other bytes, however many") {
    const std::size_t count = GENERATE(8U, 32U, 256U, 257U, 4000U);
    CAPTURE(count);
    CHECK_FALSE(repeats_in_fork([count] {
        std::string bytes(count, '\0');
        system_random().fill({reinterpret_cast<std::uint8_t*>(bytes.data()), count});
        return bytes.substr(count - 8);
    }));
}

TEST_CASE("OpenSSL makes its keys from the randomness that it is given, and no other") {
    CHECK(handshake_key_from(1) == handshake_key_from(1));
    CHECK(handshake_key_from(1) != handshake_key_from(2));
}

}  // namespace keyledger::random_test
