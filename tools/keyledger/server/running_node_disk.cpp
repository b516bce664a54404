// What a running node does with its disk, and what it reports of itself (declared in
// running_node.hpp).

#include "ledger/base/version.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "projections/history/past_erasures.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/server/running_node.hpp"
#include "tools/keyledger/server/served_directory.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace tools {

// A log in quarantine is open for reading alone.
void RunningNode::watch_disk() {
    RocksdbLog* const log = member_ ? ledger_.opened.log.get() : nullptr;
    const std::uint64_t kept = settings_.disk.reserve / 2;
    disk_.start([log, kept](const DiskSpace& space) {
        if (log)
            log->set_room({.free_bytes = space.free_bytes,
                           .kept_bytes = kept,
                           .is_low = space.level != DiskLevel::ok});
    });
}

BackupSources RunningNode::backups(ServedLedger& ledger) {
    BackupSources sources =
        backup_sources(settings_, ledger, keys_, signer_, backup_thread_, logger_);
    sources.disk = [this] { return disk_.space(); };
    sources.on_sent = [this](Timestamp now) { newest_backup_.note(now); };
    return sources;
}

std::optional<Timestamp> RunningNode::oldest_details() const {
    const std::uint64_t removed_until =
        DetailsRemover::removed_until(*ledger_.opened.log, Details::uses);
    const auto first = history_.event(std::min(removed_until, tables_.applied()));
    return first ? std::optional(first->event.envelope.time) : std::nullopt;
}

// One that can't be written is tried again with the next erasure or start. Nothing is ever taken
// out: after a restore, the file may be all that is left of the later erasures.
void RunningNode::keep_erasure_list() {
    const std::uint64_t until = tables_.retention()->erased_until;
    if (settings_.checkpoint_copy.empty() || until == erasures_kept_) return;
    erasures_kept_ = until;
    const std::string file = settings_.checkpoint_copy + ".erasures";
    const std::string list = erasure_list(history_);
    const std::string saved = read_file(file, erasure_list_bytes_max).text;
    if (const auto fault = replace_file(file, merged_erasure_list(list, saved)))
        logger_.error("erasures_not_saved what=\"{}\"", fault->what);
}

void RunningNode::report_summary_mismatches() {
    const std::uint64_t mismatches = tables_.summary_mismatches();
    if (std::exchange(mismatches_reported_, mismatches) == mismatches) return;
    logger_.error(
        "summary_mismatch keys={} what=\"this node has counted other checks than a summary "
        "states, and removes no details; keep its data directory and report a bug\"",
        mismatches);
}

NodeReport RunningNode::report() const {
    NodeReport report{.disk = disk_.space(),
                      .version = program_version(),
                      .newest_backup = newest_backup_.time()};
    for (const CertificateInUse& certificate : certificates()) {
        const auto ends = std::chrono::time_point_cast<Duration>(certificate.ends);
        if (!is_authority(certificate.use))
            report.certificate_ends = std::min(report.certificate_ends.value_or(ends), ends);
    }
    return report;
}

}}  // namespace keyledger::tools
