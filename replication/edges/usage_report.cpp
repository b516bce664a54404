#include "replication/edges/usage_report.hpp"

#include "ledger/base/fields.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/decide/decide_reports.hpp"
#include "ledger/decide/decide_uses.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <unordered_map>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::string_view report_frame = "KLU\1";
// The ledger keeps the rows' hash. Without a salt, an erased address could be guessed from it.
constexpr std::size_t report_salt_bytes = 16;
// A report ends with the row that reaches either size. The second is its size in the ledger, about
// 5,000 rows, so that a revocation waits only some milliseconds behind a report.
constexpr std::size_t report_packed_bytes = std::size_t{256} * 1024;
constexpr std::size_t report_stored_bytes = std::size_t{1024} * 1024;

// Which groups of fields a row states. It shares the others with the row before it.
enum RowPart : std::uint8_t { row_key = 1, row_kind = 2, row_counts = 4, row_address = 8 };
constexpr std::uint64_t all_row_parts = 15;
// Stated beside the parts, and never shared with the row before.
constexpr std::uint64_t row_overdrawn = 16, row_derived = 32, row_metered = 64;

// Unsigned, so that the sums of hostile numbers wrap instead of overflowing.
std::uint64_t report_milliseconds(Timestamp time) {
    return static_cast<std::uint64_t>(time.time_since_epoch().count());
}

Timestamp report_time(std::uint64_t milliseconds) {
    return Timestamp(Duration(static_cast<std::int64_t>(milliseconds)));
}

void report_meter_fields(auto& io, auto& meters, auto text) {
    io.list(meters.uses, [&](auto& use) {
        text(use.meter);
        io(use.units, use.places);
    });
    text(meters.exceeded);
}

// `parts` is only for the writer. The reader's `row` holds the previous row.
template <class Io>
void report_row_fields(Io& io, auto& row, std::uint64_t parts, std::uint64_t from, auto text) {
    if (row.overdrawn) parts |= row_overdrawn;
    if (row.derived) parts |= row_derived;
    if (row.meters) parts |= row_metered;
    io.up_to(parts, all_row_parts | row_overdrawn | row_derived | row_metered);
    io.derive(row.derived, (parts & row_derived) != 0);
    io.derive(row.overdrawn, (parts & row_overdrawn) != 0);
    if ((parts & row_key) != 0) io(row.key);
    if ((parts & row_kind) != 0) {
        io(row.secret_version);
        io.up_to(row.outcome, static_cast<Outcome>(outcomes_count - 1));
        text(row.scope);
        text(row.resource);
    }
    if ((parts & row_counts) != 0) io(row.count, row.spent, row.cost);
    if ((parts & row_address) != 0) text(row.address.value);
    if constexpr (Io::is_reading) {
        if ((parts & row_metered) == 0)
            row.meters = {};
        else
            report_meter_fields(io, row.meters.edit(), text);
    } else if (row.meters) {
        report_meter_fields(io, *row.meters, text);
    }
    std::uint64_t offset = zigzag(report_milliseconds(row.first) - from);
    std::uint64_t length = report_milliseconds(row.last) - report_milliseconds(row.first);
    io(offset, length);
    io.derive(row.first, report_time(from + unzigzag(offset)));
    io.derive(row.last, report_time(from + unzigzag(offset) + length));
}

void signed_report_fields(auto& io, ReportHeader& header, std::string_view& rows) {
    io.literal(report_frame);
    io(header.edge, header.boot, header.number);
    io.unsigned_time(header.from);
    io.unsigned_time(header.until);
    io(header.checks, header.rows, header.signature, rows);
}

void report_piece_fields(auto& io, ReportPiece& piece) {
    constexpr std::string_view frame = "KLP\1";
    io.literal(frame);
    io(piece.offset, piece.total, piece.bytes);
}

// The rows that it is given must outlive it.
class RowPacker {
public:
    RowPacker(Timestamp from, Random& salts) : from_(report_milliseconds(from)) {
        std::array<std::uint8_t, report_salt_bytes> salt{};
        salts.fill(salt);
        bytes_ = encode_fields(salt);
    }

    void add(const UseRow& row) {
        const unsigned parts = previous_ != nullptr ? differences(*previous_, row) : all_row_parts;
        FieldWriter out(bytes_);
        report_row_fields(out, row, parts, from_, [&](std::string_view text) {
            const auto [place, is_new] = texts_.try_emplace(text, texts_.size());
            out(place->second);
            if (is_new) out(text);
        });
        stored_ += stored_bytes(row) + row.address.value.size();
        previous_ = &row;
    }

    bool is_full() const {
        return bytes_.size() >= report_packed_bytes || stored_ >= report_stored_bytes;
    }
    const std::string& bytes() const { return bytes_; }

private:
    static unsigned differences(const UseRow& before, const UseRow& row) {
        unsigned parts = 0;
        if (row.key != before.key) parts |= row_key;
        if (row.secret_version != before.secret_version || row.outcome != before.outcome ||
            row.scope != before.scope || row.resource != before.resource)
            parts |= row_kind;
        if (row.count != before.count || row.spent != before.spent || row.cost != before.cost)
            parts |= row_counts;
        if (row.address != before.address) parts |= row_address;
        return parts;
    }

    std::uint64_t from_;
    std::string bytes_;
    std::size_t stored_ = 0;
    const UseRow* previous_ = nullptr;
    std::unordered_map<std::string_view, std::size_t> texts_;
};

void append_signed_report(std::string& out, ReportHeader header, std::string_view rows,
                          const SignerKey& key) {
    header.rows = sha256(rows);
    std::ranges::copy(key.sign(signed_text(header)).bytes, header.signature.begin());
    FieldWriter writer(out);
    signed_report_fields(writer, header, rows);
}

}  // namespace

std::string encode_report_piece(ReportPiece piece) {
    std::string body;
    FieldWriter out(body);
    report_piece_fields(out, piece);
    return body;
}

std::optional<ReportPiece> decode_report_piece(std::string_view body) {
    FieldReader in(body);
    ReportPiece piece;
    report_piece_fields(in, piece);
    if (in.failed() || !in.at_end() || piece.total > usage_request_bytes_max ||
        piece.offset >= piece.total || piece.bytes.size() > piece.total - piece.offset)
        return {};
    return piece;
}

bool PackedReport::has_its_rows() const {
    return sha256(rows) == header.rows;
}

std::string encode_reports(std::span<const UseRow> rows, ReportHeader& header, const SignerKey& key,
                           Random& salts) {
    std::string out;
    while (out.empty() || !rows.empty()) {
        ReportHeader part = header;
        part.checks = 0;
        RowPacker packer(header.from, salts);
        for (; !rows.empty() && !packer.is_full(); rows = rows.subspan(1)) {
            packer.add(rows.front());
            part.checks += rows.front().count;
        }
        // A later UsageGap begins at `until`, so only the last part may close the period.
        if (!rows.empty()) part.until = part.from;
        give_way();
        append_signed_report(out, part, packer.bytes(), key);
        header.number += 1;
    }
    return out;
}

std::optional<PackedReport> take_report(std::string_view& from) {
    FieldReader in(from);
    PackedReport report;
    signed_report_fields(in, report.header, report.rows);
    if (in.failed()) return {};
    report.bytes = {from.data(), report.rows.data() + report.rows.size()};
    from.remove_prefix(report.bytes.size());
    return report;
}

std::optional<std::vector<UseRow>> unpack_rows(const PackedReport& report) {
    FieldReader in(report.rows, {.items_max = meters_of_check_max + 1});  // and `cost`
    in.bytes(report_salt_bytes);
    std::vector<std::string_view> texts;
    const auto read_text = [&](std::string& text) {
        const std::uint64_t place = in.number(texts.size());
        if (place == texts.size()) texts.push_back(in.text());
        text = texts[place];
    };
    std::vector<UseRow> rows;
    UseRow row;
    std::size_t stored = 0;
    while (!in.at_end()) {
        if (stored >= report_stored_bytes) return {};
        report_row_fields(in, row, 0, report_milliseconds(report.header.from), read_text);
        stored += stored_bytes(row) + row.address.value.size();
        rows.push_back(row);
    }
    if (in.failed()) return {};
    return rows;
}

}}  // namespace keyledger::replication
