#include "replication/net/peer_frame.hpp"

#include "ledger/base/bytes.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace keyledger {

namespace {

constexpr std::size_t payload_bytes_max = 100'000;

std::string encoded(const PeerFrame& frame) {
    std::string bytes;
    append_frame_header(bytes, frame);
    return bytes + frame.payload;
}

std::vector<PeerFrame> read_all(PeerFrameReader& reader, std::string_view bytes) {
    std::vector<PeerFrame> frames;
    while (auto frame = reader.take(bytes)) frames.push_back(std::move(*frame));
    return frames;
}

std::vector<PeerFrame> some_frames() {
    return {
        {PeerFrameKind::notice, PeerSubject::raft, 0, "abc"},
        {PeerFrameKind::beat, {}, 0, ""},
        {PeerFrameKind::question, PeerSubject::request, 1, ""},
        {PeerFrameKind::answer, PeerSubject::events, ~std::uint64_t{0}, std::string(70'000, 'x')},
        {PeerFrameKind::notice, PeerSubject{200}, 0, std::string(3, '\0')}};
}

}  // namespace

TEST_CASE("frames are written as their header says") {
    // Put together by python3's struct and zlib.
    CHECK(to_hex(encoded({PeerFrameKind::notice, PeerSubject::raft, 0, "abc"})) ==
          "000000030101000000000000000039d8d95c616263");
    CHECK(to_hex(encoded({PeerFrameKind::question, PeerSubject::request, 0x0102030405060708,
                          ""})) == "0000000002050102030405060708c531bb19");
    CHECK(to_hex(encoded({})) == "0000000004000000000000000000d850d9bd");
}

TEST_CASE("frames are the same however their bytes are cut") {
    std::string bytes;
    for (const PeerFrame& frame : some_frames()) bytes += encoded(frame);
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const auto piece_bytes_max = GENERATE(std::size_t{1}, std::size_t{40}, std::size_t{200'000});
    PeerFrameReader reader(payload_bytes_max);
    std::vector<PeerFrame> frames;
    for (std::string_view rest = bytes; !rest.empty();) {
        const std::size_t piece = draw<std::size_t>(engine, 1, piece_bytes_max);
        for (PeerFrame& frame : read_all(reader, rest.substr(0, piece)))
            frames.push_back(std::move(frame));
        rest.remove_prefix(std::min(piece, rest.size()));
    }
    CHECK(frames == some_frames());
    CHECK_FALSE(reader.is_broken());
}

TEST_CASE("no flipped bit of a frame goes unnoticed") {
    const std::string bytes =
        encoded({PeerFrameKind::question, PeerSubject::events, 7, "a question"});
    for (std::size_t bit = 0; bit < bytes.size() * 8; ++bit) {
        std::string damaged = bytes;
        damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << bit % 8));
        PeerFrameReader reader(payload_bytes_max);
        // What follows is read as the rest of a frame that says that it is longer.
        const std::string whole = damaged + std::string(payload_bytes_max, 'x');
        CHECK(read_all(reader, whole).empty());
        CHECK(reader.is_broken());
    }
}

TEST_CASE("a frame that was cut off is none") {
    const std::string bytes = encoded({PeerFrameKind::notice, PeerSubject::raft, 0, "abc"});
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        PeerFrameReader reader(payload_bytes_max);
        CHECK(read_all(reader, std::string_view(bytes).substr(0, size)).empty());
        CHECK_FALSE(reader.is_broken());
    }
}

TEST_CASE("a frame is refused by its header if it is too big or against the rules") {
    const auto frame = GENERATE(PeerFrame{PeerFrameKind::notice, PeerSubject::raft, 0,
                                          std::string(payload_bytes_max + 1, 'x')},
                                PeerFrame{PeerFrameKind{0}, PeerSubject::raft, 0, ""},
                                PeerFrame{PeerFrameKind{5}, PeerSubject::raft, 0, ""},
                                PeerFrame{PeerFrameKind::notice, PeerSubject::raft, 1, ""},
                                PeerFrame{PeerFrameKind::question, PeerSubject::raft, 0, ""},
                                PeerFrame{PeerFrameKind::answer, PeerSubject::raft, 0, ""},
                                PeerFrame{PeerFrameKind::beat, PeerSubject::raft, 0, ""},
                                PeerFrame{PeerFrameKind::beat, {}, 1, ""},
                                PeerFrame{PeerFrameKind::beat, {}, 0, "x"});
    std::string header;
    append_frame_header(header, frame);
    PeerFrameReader reader(payload_bytes_max);
    CHECK(read_all(reader, header).empty());
    CHECK(reader.is_broken());
    CHECK(read_all(reader, encoded({})).empty());
}

TEST_CASE("nothing is allocated for bytes that are only announced") {
    // More than a process can address, if it were.
    constexpr std::size_t announced = 0xffffffff;
    constexpr std::size_t readers = 40'000;
    const std::string header = *from_hex(
        "ffffffff"
        "01"
        "01"
        "0000000000000000"
        "00000000");
    std::vector<PeerFrameReader> reading(readers, PeerFrameReader(announced));
    for (PeerFrameReader& reader : reading) {
        CHECK(read_all(reader, header + "the first bytes").empty());
        CHECK_FALSE(reader.is_broken());
    }
}

}  // namespace keyledger
