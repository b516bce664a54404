#include "ledger/rocksdb/rocksdb_notes.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/file_owner.hpp"
#include "ledger/rocksdb/rocksdb_check.hpp"

#include <fcntl.h>
#include <rocksdb/env.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdarg>
#include <cstdio>
#include <optional>
#include <system_error>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::size_t line_bytes_max = 1024;
constexpr off_t file_bytes_max = off_t{8} * 1024 * 1024;
// Repeated each second while the disk has no room for a compaction: it would fill the disk itself.
constexpr std::string_view no_room = "Compaction too large";

// The file LOG, and LOG.old with what was before it. RocksDB's own writer of it ends the process
// when it has more to say after the disk was full. Here a line that can't be written is left out.
class LogFile {
public:
    explicit LogFile(const std::string& directory) : path_(directory + "/LOG") {}

    void append(std::string_view text) {
        const std::string line = to_rfc3339(system_clock().now()).append(" ").append(text) + "\n";
        const std::lock_guard lock(mutex_);
        if (!file_ || !file_->is_open()) open();
        if (::lseek(file_->number(), 0, SEEK_END) > file_bytes_max) {
            (void)std::rename(path_.c_str(), (path_ + ".old").c_str());
            open();
        }
        (void)uninterrupted([&] { return ::write(file_->number(), line.data(), line.size()); });
    }

private:
    void open() {
        file_.emplace(path_, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
        keep_for_owner(path_);
    }

    const std::string path_;
    std::mutex mutex_;
    std::optional<Descriptor> file_;
};

class NotingLogger final : public rocksdb::Logger {
public:
    // Without a directory it takes notes alone.
    NotingLogger(const std::string& directory, std::shared_ptr<RecoveryNotes> notes)
        : rocksdb::Logger(rocksdb::InfoLogLevel::WARN_LEVEL), notes_(std::move(notes)) {
        if (!directory.empty()) file_.emplace(directory);
    }

    void Logv(const char* format, std::va_list arguments) override {
        Logv(rocksdb::InfoLogLevel::INFO_LEVEL, format, arguments);
    }

    void Logv(const rocksdb::InfoLogLevel level, const char* format,
              std::va_list arguments) override {
        std::array<char, line_bytes_max> line{};
        std::vsnprintf(line.data(), line.size(), format, arguments);
        notes_->note(line.data());
        const bool is_new = std::string_view(line.data()).find(no_room) == std::string_view::npos;
        if (file_ && level >= GetInfoLogLevel() && is_new) file_->append(line.data());
    }

    // A hundred kilobytes of settings at each start.
    void LogHeader(const char*, std::va_list) override {}

private:
    std::optional<LogFile> file_;
    std::shared_ptr<RecoveryNotes> notes_;
};

}  // namespace

void RecoveryNotes::note(std::string_view line) {
    if (line.find(".log: dropping ") == std::string_view::npos) return;
    // "[db/db_impl/db_impl_open.cc:982] /data/000004.log: dropping 7 bytes; ..."
    if (line.starts_with('['))
        if (const auto end = line.find("] "); end != std::string_view::npos)
            line.remove_prefix(end + 2);
    const std::lock_guard lock(mutex_);
    damage_ = line;
}

std::string RecoveryNotes::damage() const {
    const std::lock_guard lock(mutex_);
    return damage_;
}

std::shared_ptr<rocksdb::Logger> info_log(const OpenOptions& options,
                                          std::shared_ptr<RecoveryNotes> notes) {
    const bool writes = options.mode != OpenOptions::Mode::read_only;
    return std::make_shared<NotingLogger>(writes ? options.directory : std::string(),
                                          std::move(notes));
}

LogFault open_fault(const std::string& directory, const rocksdb::Status& status,
                    const RecoveryNotes& notes) {
    LogFault fault = fault_of("open", directory, status);
    const std::string words = status.ToString();
    const bool is_locked = words.ends_with(std::generic_category().message(EAGAIN)) ||
                           words.find("lock hold by") != std::string::npos;
    if (is_locked)
        fault.what = "open " + directory + ": another process has it open: " + words;
    else if (status.IsCorruption() && words.find(directory) == std::string::npos)
        if (const std::string damage = notes.damage(); !damage.empty())
            fault.what += " (" + damage + ")";
    return fault;
}

}}  // namespace keyledger::ledger
