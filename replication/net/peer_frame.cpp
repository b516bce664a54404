#include "replication/net/peer_frame.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/crc.hpp"

#include <algorithm>
#include <cassert>
#include <limits>
#include <utility>

namespace keyledger { inline namespace replication {

namespace {

constexpr std::size_t checked_header_bytes = 14;  // those before the checksum

bool keeps_the_rules(const PeerFrame& frame, std::size_t payload_bytes) {
    switch (frame.kind) {
        case PeerFrameKind::notice:
            return frame.number == 0;
        case PeerFrameKind::question:
        case PeerFrameKind::answer:
            return frame.number != 0;
        case PeerFrameKind::beat:
            return frame.number == 0 && frame.subject == PeerSubject{} && payload_bytes == 0;
    }
    return false;
}

}  // namespace

void append_frame_header(std::string& out, const PeerFrame& frame) {
    assert(frame.payload.size() <= std::numeric_limits<std::uint32_t>::max());
    const std::size_t begin = out.size();
    append_u32(out, static_cast<std::uint32_t>(frame.payload.size()));
    out.push_back(static_cast<char>(frame.kind));
    out.push_back(static_cast<char>(frame.subject));
    append_u64(out, frame.number);
    append_u32(out, crc32(frame.payload, crc32(std::string_view(out).substr(begin))));
}

std::optional<PeerFrame> PeerFrameReader::take(std::string_view& bytes) {
    if (broken_) return std::nullopt;
    if (header_bytes_ < header_.size()) {
        const std::size_t taken = std::min(bytes.size(), header_.size() - header_bytes_);
        std::copy_n(bytes.data(), taken, header_.data() + header_bytes_);
        header_bytes_ += taken;
        bytes.remove_prefix(taken);
        if (header_bytes_ < header_.size()) return std::nullopt;
        if (!read_header()) return std::nullopt;
    }
    const std::string_view piece = bytes.substr(0, payload_bytes_ - frame_.payload.size());
    frame_.payload.append(piece);
    crc_ = crc32(piece, crc_);
    bytes.remove_prefix(piece.size());
    if (frame_.payload.size() < payload_bytes_) return std::nullopt;
    broken_ = crc_ != announced_crc_;
    if (broken_) return std::nullopt;
    header_bytes_ = 0;
    return std::exchange(frame_, {});
}

bool PeerFrameReader::read_header() {
    const std::string_view header(header_.data(), header_.size());
    payload_bytes_ = load_u32(header);
    frame_.kind = static_cast<PeerFrameKind>(header[4]);
    frame_.subject = static_cast<PeerSubject>(header[5]);
    frame_.number = load_u64(header.substr(6));
    announced_crc_ = load_u32(header.substr(checked_header_bytes));
    crc_ = crc32(header.substr(0, checked_header_bytes));
    broken_ = payload_bytes_ > payload_bytes_max_ || !keeps_the_rules(frame_, payload_bytes_);
    return !broken_;
}

}}  // namespace keyledger::replication
