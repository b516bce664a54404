// Differential tests of the single-pass reader against the generic one.

#include "ledger/stored/frequent_events.hpp"

#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/event_reader.hpp"
#include "ledger/stored/event_writer.hpp"
#include "ledger/stored/words.hpp"
#include "tests/support/frequent_event.hpp"

#include <catch2/catch.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace keyledger {
namespace {

std::string message_bytes(Event event) {
    SeededRandom salts(1);
    return encode(event, salts).leaf.substr(leaf_frame_bytes);
}

// Keeps its event from message to message, so that anything left over from the last one shows.
class ReaderComparison {
public:
    // Whether the single-pass reader accepted the message.
    bool compare(const std::string& message) {
        // Of the exact size, so that AddressSanitizer sees any read beyond the end.
        const std::vector<char> exact(message.begin(), message.end());
        if (!read_frequent_event({exact.data(), exact.size()}, event_)) return false;
        // Writing it again also compares the commitments, which operator== ignores.
        std::string written;
        append_message(event_, written);
        if (read_message_generic(message) != event_ || written != message)
            FAIL("the readers differ on " << to_hex(message));
        return true;
    }

    Event& event() { return event_; }

private:
    Event event_;
};

// Zeroes, inserts or removes a word, or changes an offset or size that it may hold.
void mutate_word(std::mt19937_64& engine, std::string& message) {
    const std::size_t position = draw<std::size_t>(engine, 0, message.size() / 8 - 1) * 8;
    const std::uint64_t word = load_word(message, position);
    constexpr std::array units{2, 32, 35, 38, 48};
    const std::uint64_t unit = std::uint64_t{1}
                               << units.at(draw<std::size_t>(engine, 0, units.size() - 1));
    switch (draw(engine, 0, 5)) {
        case 0:
            return store_word(message, position, 0);
        case 1:
            return store_word(message, position, 0xffff'fffc);
        case 2:
            return store_word(message, position, word + unit);
        case 3:
            return store_word(message, position, word - unit);
        case 4:
            message.insert(position, 8, '\0');
            return;
        default:
            message.erase(position, 8);
    }
}

}  // namespace

TEST_CASE("the single-pass reader accepts frequent events and overwrites any earlier event") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    ReaderComparison readers;
    for (std::size_t round = 0; round < 3000; ++round) {
        const Event event = random_frequent_event(engine);
        readers.event() = random_event(engine, event.body.index());
        REQUIRE(readers.compare(message_bytes(event)));
        readers.compare(message_bytes(random_event(engine, round % stored_kinds)));
    }
}

TEST_CASE("the single-pass reader accepts no altered message that the generic one refuses") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    ReaderComparison readers;
    for (int round = 0; round < 40; ++round) {
        const std::string message = message_bytes(random_frequent_event(engine));
        for (std::size_t bit = 0; bit < message.size() * 8; ++bit) {
            std::string flipped = message;
            flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ 1 << bit % 8);
            readers.compare(flipped);
        }
        for (std::size_t size = 0; size < message.size(); ++size) {
            REQUIRE_FALSE(readers.compare(message.substr(0, size)));
        }
        REQUIRE_FALSE(readers.compare(message + std::string(8, '\0')));
    }
    for (int round = 0; round < 400; ++round) {
        const std::string message = message_bytes(random_frequent_event(engine));
        for (int attempt = 0; attempt < 300; ++attempt) {
            std::string mutated = message;
            for (int left = draw(engine, 1, 3); left > 0; --left) mutate_word(engine, mutated);
            readers.compare(mutated);
        }
    }
}

// Removing the last object this way leaves a valid message that is often not canonical.
TEST_CASE("the single-pass reader refuses structs that end in a null pointer") {
    std::mt19937_64 engine(1);
    ReaderComparison readers;
    for (int round = 0; round < 100; ++round) {
        const std::string message = message_bytes(random_frequent_event(engine));
        for (std::size_t cut = 0; cut <= 64 && cut < message.size(); cut += 8) {
            for (std::size_t position = 0; position < message.size() - cut; position += 8) {
                std::string mutated = message.substr(0, message.size() - cut);
                store_word(mutated, position, 0);
                readers.compare(mutated);
            }
        }
    }
}

}  // namespace keyledger
