#include "tools/keyledger/doctor/doctor_safeguards.hpp"

#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/newest_backup.hpp"
#include "tools/keyledger/datadir/safeguards.hpp"
#include "tools/keyledger/doctor/doctor_probe.hpp"

#include <filesystem>
#include <system_error>

namespace keyledger { inline namespace tools {
namespace {

Finding judge_newest_backup(Timestamp made, Duration interval, Timestamp now) {
    if (made == Timestamp{}) {
        return {Health::warn, "last backup", "no backup is recorded",
                "run `keyledger backups create --to DIR` regularly, each time with a new DIR, or "
                "set up backups to a bucket (deb: /etc/keyledger/backup.env and the service "
                "keyledger-backup; Helm chart: the "
                "values under `backup`)"};
    }
    // The same periods as in the alert of docs/keyledger.rules.yml.
    const Duration allowed =
        interval > Duration{} ? 3 * interval : Duration(std::chrono::hours(27));
    const std::string what = "made at " + to_rfc3339(made);
    if (now - made <= allowed) return {Health::ok, "last backup", what, {}};
    return {Health::warn, "last backup", what + ", so the next one is overdue",
            "check the job that runs `keyledger backups create`"};
}

Finding judge_checkpoint_copy(bool is_copied, bool is_from_server) {
    if (is_copied)
        return {Health::ok, "rollback", "checkpoints are copied out of the data directory", {}};
    return {Health::warn, "rollback",
            std::string(is_from_server ? "the server has" : "the settings given to doctor have") +
                " no working checkpoint_copy outside the data directory, so a start can't detect "
                "that an older copy has replaced it",
            "restart with --checkpoint-copy FILE, on another disk that the server may write "
            "(systemd: ReadWritePaths); with only one disk, as in the Helm chart, run "
            "`keyledger audit watch --state FILE` on another machine instead"};
}

Finding judge_signing_key_place(bool is_inside) {
    if (!is_inside) return {Health::ok, "signing key", "is not in the data directory", {}};
    return {
        Health::warn, "signing key",
        "is in the data directory, so anyone with a copy of that can sign a forged history",
        "move log.key elsewhere, name it in signing_key (--signing-key FILE) for the server and "
        "for doctor (deb: move it to /etc/keyledger, owned by root), and restart; the Helm chart "
        "keeps it there, so this warning stays: restrict its volumes and snapshots"};
}

}  // namespace

void Safeguards::read_directory(const Settings& settings) {
    if (!require_ledger(settings.data, Access::read)) return;
    const NewestBackup noted(settings.data);
    newest_backup = noted.time().value_or(Timestamp{});
    backup_interval = noted.interval();
    const bool is_served = process_using(ledger_path(settings.data)).has_value();
    // A service may be barred from a directory that this process can write.
    std::error_code error;
    copies_checkpoints = can_copy_checkpoints(settings) &&
                         (!is_served || std::filesystem::exists(settings.checkpoint_copy, error));
    has_signing_key_inside = tools::has_signing_key_inside(settings);
    is_temporary = is_served && is_temporary_ledger(settings.data);
}

void Safeguards::read_metrics(std::string_view page) {
    const auto duration_of = [](double seconds) {
        return std::chrono::round<Duration>(std::chrono::duration<double>(seconds));
    };
    if (const auto made = gauge_of(page, "keyledger_backup_last_seconds")) {
        newest_backup = Timestamp(duration_of(*made));
        backup_interval =
            duration_of(gauge_of(page, "keyledger_backup_interval_seconds").value_or(0));
    }
    const auto copies = gauge_of(page, "keyledger_checkpoint_copy_enabled");
    if (!copies) return;  // a light edge
    is_from_server = true;
    copies_checkpoints = *copies > 0;
    has_signing_key_inside = gauge_of(page, "keyledger_signing_key_in_data_directory") > 0;
    is_temporary = gauge_of(page, "keyledger_ledger_temporary") > 0;
}

std::vector<Finding> judge_safeguards(const Safeguards& safeguards, Timestamp now) {
    if (safeguards.is_temporary) {
        return {
            {Health::warn, "temporary", "this ledger is deleted when the server stops",
             "for keys that you want to keep, create a ledger with `keyledger init`, which then "
             "needs backups, a checkpoint_copy and a safe place for its signing key"}};
    }
    std::vector<Finding> findings;
    if (const auto& made = safeguards.newest_backup)
        findings.push_back(judge_newest_backup(*made, safeguards.backup_interval, now));
    if (const auto& is_copied = safeguards.copies_checkpoints; is_copied.has_value())
        findings.push_back(judge_checkpoint_copy(*is_copied, safeguards.is_from_server));
    if (const auto& is_inside = safeguards.has_signing_key_inside; is_inside.has_value())
        findings.push_back(judge_signing_key_place(*is_inside));
    return findings;
}

}}  // namespace keyledger::tools
