// Bytes that are taken for a usage report give the same rows when they are written and read again.

#include "replication/edges/report_pieces.hpp"
#include "replication/edges/usage_report.hpp"
#include "tests/support/randomness.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace keyledger;
    static SeededRandom random(1);
    static const SignerKey key = SignerKey::generate("edge", random);
    std::string_view bytes(reinterpret_cast<const char*>(data), size);
    if (const auto piece = decode_report_piece(bytes)) {
        ReportPieces pieces;
        pieces.add(1, {.offset = 0, .total = 8, .bytes = "KLU"}, {});
        const auto whole = pieces.add(1, *piece, {});
        if (whole && !whole->empty() && whole->size() != piece->total) std::abort();
    }
    auto report = take_report(bytes);
    const auto rows = report ? unpack_rows(*report) : std::nullopt;
    if (!rows) return 0;

    const std::string written = encode_reports(*rows, report->header, key, random);
    std::string_view rest = written;
    std::vector<UseRow> again;
    while (const auto part = take_report(rest)) {
        const auto more = unpack_rows(*part);
        if (!more || !part->has_its_rows()) std::abort();
        again.insert(again.end(), more->begin(), more->end());
    }
    if (!rest.empty() || again != *rows) std::abort();
    return 0;
}
