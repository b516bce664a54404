#pragma once
// Finds out which details a partial export lacks, from all of its events in order.

#include "http/reports/report_options.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/retention.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

class ExportGap {
public:
    void add(const Event& event) {
        const Envelope& envelope = event.envelope;
        Stream& stream = envelope.stream.kind == StreamKind::uses ? uses_ : reads_;
        if (holds_alternative<EventRemoved>(event.body)) {
            stream.hashes_end = envelope.seq + 1;
            ++hashes_;
            return;
        }
        if (envelope.stream.kind == StreamKind::uses || envelope.stream.kind == StreamKind::audit)
            stream.first_kept = std::min(stream.first_kept, envelope.seq);
        // Nothing signs the time or the stream of a hash, so only real events count here.
        if (hashes_ > 0) return;
        whole_.end = envelope.seq + 1;
        if (!has_late_reporters_) whole_.until = envelope.time - recording_delay_max;
        if (holds_alternative<EdgeStarted>(event.body) || holds_alternative<NodeAdded>(event.body))
            has_late_reporters_ = true;
    }

    // One past the last event of which the export has only the hash.
    std::uint64_t end(Details details) const {
        return (details == Details::uses ? uses_ : reads_).hashes_end;
    }
    std::uint64_t hashes() const { return hashes_; }

    // Nothing unless the export has details that `replayed` counts as removed.
    std::optional<ArchivedPart> archived(const RetentionState& replayed) const {
        if (uses_.first_kept < replayed.removal(Details::uses).until ||
            reads_.first_kept < replayed.removal(Details::reads).until)
            return whole_;
        return {};
    }

private:
    // Repeated requests are recorded after an hour.
    static constexpr std::chrono::hours recording_delay_max{2};

    struct Stream {
        std::uint64_t first_kept = UINT64_MAX, hashes_end = 0;
    };
    Stream uses_, reads_;
    std::uint64_t hashes_ = 0;
    ArchivedPart whole_;
    bool has_late_reporters_ = false;  // an edge or node that was cut off reports checks of any age
};

}}  // namespace keyledger::tools
