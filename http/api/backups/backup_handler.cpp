#include "http/api/backups/backup_handler.hpp"

#include "http/requests/query.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::string_view archive_type = "application/x-tar";
// A reader that takes less on average holds on to room on the disk, and keeps others from a backup.
constexpr std::uint64_t bytes_per_second_min = 16 * 1024;
constexpr std::chrono::seconds slow_start{60};

}  // namespace

RunningBackup::Held::~Held() {
    writer.reset();  // and with it the copy: the next one may use its name
    busy->store(false);
}

std::unique_ptr<RunningBackup> RunningBackup::begin(
    const BackupSources& sources, const std::shared_ptr<std::atomic<bool>>& busy) {
    if (busy->exchange(true)) return nullptr;
    return std::unique_ptr<RunningBackup>(
        new RunningBackup(sources, std::make_shared<Held>(busy)));
}

RunningBackup::~RunningBackup() {
    if (held_) sources_.thread.destroy_there(std::move(held_));
}

bool RunningBackup::make_copy(BackupBody asked, bool verifies, Timestamp now,
                              BackupCheckSchedule& checks) {
    auto made =
        BackupCopy::make({.log = *sources_.log,
                          .directory = sources_.directory,
                          .checkpoint = [this] { return sources_.signer.published()->note; },
                          .keys = sources_.keys.load()->verifiers,
                          .signing_key = {},
                          .base = std::move(asked.base)});
    if (!made) {
        sources_.on_fault(made.error());
        return false;
    }
    auto& copy = *made;
    const auto give_up = [this](std::string_view reason) {
        held_->writer->note_unverified();
        sources_.on_unverified(reason);
    };
    BackupCheck check;
    if (!verifies) {
        why_unverified_ = verification_is_off;
    } else if (!asked.is_incremental || checks.is_due(std::chrono::steady_clock::now())) {
        if (has_memory_to_verify(sources_.keys_count()))
            check = checks.begin(*copy, give_up);
        else
            why_unverified_ = verification_lacks_memory;
    }
    if (!why_unverified_.empty()) sources_.on_unverified(why_unverified_);
    held_->writer = std::make_unique<BackupWriter>(std::move(copy), now, std::move(check));
    return true;
}

bool RunningBackup::read_on(std::string& piece) {
    auto next = held_->writer->next();
    piece = next ? std::move(*next) : std::string();
    const std::string flaw = held_->writer->flaw();
    if (!flaw.empty() && !std::exchange(has_flaw_, true))
        sources_.on_fault({"the backup can't be restored: " + flaw});
    if (!next) sources_.on_fault(next.error());
    // Before the response ends, so that a client's next backup doesn't find this one running.
    if (piece.empty()) held_.reset();
    return next && !(piece.empty() && has_flaw_);
}

bool BackupStream::is_too_slow() const {
    const std::chrono::seconds allowed(sent_ / bytes_per_second_min);
    return std::chrono::steady_clock::now() - began_ > slow_start + allowed;
}

asio::awaitable<std::string> BackupStream::next() {
    std::string piece;
    is_cut_ = is_too_slow() || !door_.authenticator().still_holds(reader_, backup_scope);
    if (is_cut_) co_return piece;
    const auto read = [&] { is_cut_ = !backup_->read_on(piece); };
    const auto asked = std::chrono::steady_clock::now();
    co_await thread_.once(read);
    began_ += std::chrono::steady_clock::now() - asked;  // verification isn't the reader's delay
    sent_ += piece.size();
    co_return piece;
}

asio::awaitable<Handled> BackupHandler::make(Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query, {"verify"});
    const bool verifies = query.boolean("verify").value_or(true);
    if (query.has_faults()) co_return query.faults();
    Parsed<BackupBody> body = parse_backup_body(exchange.request.body);
    if (!body) co_return body.faults();
    const bool has_ignored_parts = (*body).has_ignored_parts;
    if (!sources_.is_whole) co_return ApiError::unavailable;
    if (const DiskSpace disk = sources_.disk(); disk.level != DiskLevel::ok)
        co_return disk_refusal(disk);
    std::unique_ptr<RunningBackup> backup = RunningBackup::begin(sources_, busy_);
    if (!backup) co_return ApiError::backup_running;
    bool is_made = false;
    const auto copy = [&] {
        is_made = backup->make_copy(std::move(*body), verifies, door_.now(), checks_);
    };
    co_await sources_.thread.once(copy);
    if (!is_made) co_return ApiError::internal;
    if (header(exchange.request, "X-Backup-Verdict") == "true") backup->state_verdict();
    door_.note_read(
        caller, query,
        {.route = "/v1/backups", .until = backup->events() - 1, .events = backup->events()});
    exchange.response.content_type = archive_type;
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    append_header(exchange.response.headers, "Content-Disposition",
                  "attachment; filename=\"keyledger-backup.tar\"");
    if (has_ignored_parts) {
        append_header(exchange.response.headers, "X-Backup-Notice",
                      "The body was ignored, except for the members have and after.");
    }
    if (!backup->why_unverified().empty())
        append_header(exchange.response.headers, "X-Backup-Unverified", backup->why_unverified());
    const BackupLineage& lineage = backup->lineage();
    append_header(exchange.response.headers, "X-Backup-Root", to_hex(view_of(lineage.root)));
    append_header(exchange.response.headers, "X-Backup-Continues",
                  lineage.continues ? "true" : "false");
    exchange.response.stream =
        std::make_shared<BackupStream>(door_, sources_.thread, std::move(backup), caller.authority);
    co_return Responded{};
}

asio::awaitable<Handled> BackupHandler::confirm(Exchange& exchange) {
    Parsed<BackupConfirmation> body = parse_backup_confirmation(exchange.request.body);
    if (!body) co_return body.faults();
    const auto note = [&] { sources_.on_done((*body).interval); };
    co_await sources_.thread.once(note);
    exchange.response.status = 204;
    co_return Responded{};
}

}}  // namespace keyledger::http
