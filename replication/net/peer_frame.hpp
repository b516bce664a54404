#pragma once
// What peers send each other, as bytes. After the hellos (peer_hello.hpp) a link carries frames and
// nothing else:
//
//   frame := payload_bytes:u32 kind:u8 subject:u8 number:u64 crc:u32 payload
//
// Integers are big-endian. `crc` is the CRC-32 (ledger/base/crc.hpp) of the 14 bytes before it and
// of the payload. A question has a number that no other question on its link has, and its answer
// has the same; in notices and beats it is 0. A beat says that its sender is there, and has neither
// subject (0) nor payload.
//
// What breaks these rules ends the link, since nobody knows where the next frame would begin. A
// subject that is not known does not: a later program may have more of them.

#include "replication/net/peer_network.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {

enum class PeerFrameKind : std::uint8_t { notice = 1, question = 2, answer = 3, beat = 4 };

struct PeerFrame {
    PeerFrameKind kind = PeerFrameKind::beat;
    PeerSubject subject{};
    std::uint64_t number = 0;
    std::string payload;
    bool operator==(const PeerFrame&) const = default;
};

inline constexpr std::size_t peer_frame_header_bytes = 18;

// All of a frame that stands before its payload, which has less than 4 GiB.
void append_frame_header(std::string& out, const PeerFrame& frame);

// Makes frames of bytes, however they are cut.
class PeerFrameReader {
public:
    explicit PeerFrameReader(std::size_t payload_bytes_max)
        : payload_bytes_max_(payload_bytes_max) {}

    // Takes bytes off the front of `bytes`, and returns a frame as soon as one is whole; nothing
    // once all are taken. Whatever a header announces, no more memory is held than twice what came.
    std::optional<PeerFrame> take(std::string_view& bytes);

    // A frame was damaged or too big. Nothing is taken any more.
    bool is_broken() const { return broken_; }

private:
    bool read_header();

    const std::size_t payload_bytes_max_;
    std::array<char, peer_frame_header_bytes> header_{};
    std::size_t header_bytes_ = 0;   // that came
    std::size_t payload_bytes_ = 0;  // that are announced
    std::uint32_t announced_crc_ = 0, crc_ = 0;
    PeerFrame frame_;
    bool broken_ = false;
};

}}  // namespace keyledger::replication
