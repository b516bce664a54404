#include "ledger/rocksdb/rocksdb_wal.hpp"

#include "ledger/base/thread_pace.hpp"

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

constexpr std::size_t queued_log_bytes_max = std::size_t{64} * 1024 * 1024;
// Most bytes are written by the sync that follows them, which then needs no second thread.
constexpr std::chrono::milliseconds log_written_after{10};

struct WalFile {
    std::string name;
    rocksdb::FileOptions options;
    std::unique_ptr<rocksdb::FSWritableFile> real{};  // once it has been created
    std::atomic<std::size_t> preallocated_bytes{0};
    std::atomic<std::uint64_t> written_bytes{0};
    std::uint64_t last_job = 0;  // guarded by the queue's mutex

    // Linux reports a failed write-back to only one sync, so they take turns, and the fault stays.
    std::mutex syncing;  // guards the next two
    std::uint64_t synced_bytes = 0;
    IOStatus sync_status;
};

// The work that the logs still need. Jobs are numbered from 1, and done one at a time: by whoever
// waits for them, or else by a thread of the queue's own.
class LogQueue {
public:
    explicit LogQueue(rocksdb::FileSystem& disk) : disk_(disk), thread_([this] { run(); }) {}
    LogQueue(const LogQueue&) = delete;
    LogQueue& operator=(const LogQueue&) = delete;
    ~LogQueue() {
        std::unique_lock lock(mutex_);
        is_closed_ = true;
        added_.notify_one();
        lock.unlock();
        thread_.join();
    }

    // A file's first job creates it, even without bytes.
    IOStatus add(const std::shared_ptr<WalFile>& file, std::string_view bytes) {
        std::unique_lock lock(mutex_);
        while (queued_bytes_ >= queued_log_bytes_max) work_through(jobs_done_ + 1, lock);
        if (jobs_.empty() || jobs_.back().file != file) {
            jobs_.push_back({file, {}});
            file->last_job = ++jobs_added_;
        }
        jobs_.back().bytes += bytes;
        queued_bytes_ += bytes.size();
        if (std::exchange(is_idle_, false)) added_.notify_one();
        return status_;
    }

    // Returns when the file, and each older one, has all that was added to it.
    IOStatus flush(const WalFile& file) {
        std::unique_lock lock(mutex_);
        work_through(file.last_job, lock);
        return status_;
    }

    IOStatus flush_all() {
        std::unique_lock lock(mutex_);
        work_through(jobs_added_, lock);
        return status_;
    }

    IOStatus sync(WalFile& file) {
        if (IOStatus flushed = flush(file); !flushed.ok()) return flushed;
        const IOStatus synced = sync_written(file);
        const std::scoped_lock lock(mutex_);
        if (status_.ok()) status_ = synced;
        return status_;
    }

private:
    struct Job {
        std::shared_ptr<WalFile> file;
        std::string bytes;
    };

    // RocksDB syncs an old log once more, which needn't cost a commit another wait.
    static IOStatus sync_written(WalFile& file) {
        const std::scoped_lock lock(file.syncing);
        const std::uint64_t bytes = file.written_bytes;
        if (file.sync_status.ok() && std::exchange(file.synced_bytes, bytes) != bytes)
            file.sync_status = file.real->Sync({}, nullptr);
        return file.sync_status;
    }

    IOStatus perform(const Job& job) {
        WalFile& file = *job.file;
        IOStatus status;
        if (job.file != newest_) {
            if (newest_) status = sync_written(*newest_);
            if (status.ok())
                status = disk_.NewWritableFile(file.name, file.options, &file.real, nullptr);
            newest_ = job.file;
        }
        if (!status.ok() || job.bytes.empty()) return status;
        file.real->SetPreallocationBlockSize(file.preallocated_bytes);
        file.real->PrepareWrite(file.written_bytes, job.bytes.size(), {}, nullptr);
        status = file.real->Append(job.bytes, {}, nullptr);
        if (status.ok()) file.written_bytes += job.bytes.size();
        return status;
    }

    // After a fault nothing more is written, or the logs could have a hole.
    void work_through(std::uint64_t last_job, std::unique_lock<std::mutex>& lock) {
        while (jobs_done_ < last_job) {
            if (is_working_) {
                done_.wait(lock);
                continue;
            }
            const Job job = std::move(jobs_.front());
            jobs_.pop_front();
            is_working_ = true;
            IOStatus status = status_;
            lock.unlock();
            if (status.ok()) status = perform(job);
            lock.lock();
            is_working_ = false;
            if (status_.ok()) status_ = status;
            queued_bytes_ -= job.bytes.size();
            ++jobs_done_;
            done_.notify_all();
        }
    }

    void run() {
        begin_thread("log behind", Pace::busy);
        std::unique_lock lock(mutex_);
        while (!is_closed_) {
            is_idle_ = jobs_.empty();
            added_.wait(lock, [this] { return !is_idle_ || is_closed_; });
            added_.wait_for(lock, log_written_after, [this] { return is_closed_; });
            work_through(jobs_added_, lock);
        }
    }

    rocksdb::FileSystem& disk_;
    std::shared_ptr<WalFile> newest_;  // belongs to whoever is working

    std::mutex mutex_;  // guards all that follows
    std::condition_variable added_, done_;
    std::deque<Job> jobs_;
    std::uint64_t jobs_added_ = 0, jobs_done_ = 0;
    std::size_t queued_bytes_ = 0;
    bool is_working_ = false, is_idle_ = false, is_closed_ = false;
    IOStatus status_;
    std::thread thread_;
};

// The real file is closed with its last reference, which the queue keeps until it has synced it.
class QueuedLog final : public rocksdb::FSWritableFile {
public:
    QueuedLog(LogQueue& queue, std::shared_ptr<WalFile> file)
        : queue_(queue), file_(std::move(file)) {}

    using FSWritableFile::Append;
    IOStatus Append(const rocksdb::Slice& data, const IOOptions& /*options*/,
                    IODebugContext* /*context*/) override {
        appended_bytes_ += data.size();
        return queue_.add(file_, data.ToStringView());
    }
    std::uint64_t GetFileSize(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return appended_bytes_;
    }
    IOStatus Flush(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return IOStatus::OK();
    }
    IOStatus Sync(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return queue_.sync(*file_);
    }
    IOStatus Close(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return queue_.flush(*file_);
    }
    bool IsSyncThreadSafe() const override { return true; }
    void SetPreallocationBlockSize(std::size_t bytes) override {
        file_->preallocated_bytes = bytes;
    }

private:
    LogQueue& queue_;
    const std::shared_ptr<WalFile> file_;
    std::atomic<std::uint64_t> appended_bytes_{0};  // also those that are still queued
};

// RocksDB deletes a log only after it has synced it, so nothing of it is queued then. A
// checkpoint's copy of a log is also named "*.log", but is in another directory, and is written
// directly.
class LogsBehind final : public rocksdb::FileSystemWrapper {
public:
    LogsBehind(const std::shared_ptr<rocksdb::FileSystem>& disk, const std::string& directory)
        : FileSystemWrapper(disk),
          directory_(std::filesystem::path(directory + "/").lexically_normal()),
          queue_(*disk) {}

    const char* Name() const override { return "keyledger.LogsBehind"; }

    IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                             std::unique_ptr<rocksdb::FSWritableFile>* file,
                             IODebugContext* context) override {
        if (!is_log(name)) return target()->NewWritableFile(name, options, file, context);
        const auto log = std::make_shared<WalFile>();
        log->name = name;
        log->options = options;
        *file = std::make_unique<QueuedLog>(queue_, log);
        return queue_.add(log, {});
    }

    // A checkpoint of RocksDB 9 copies as many bytes as it has appended, and fails if the file has
    // fewer.
    IOStatus NewSequentialFile(const std::string& name, const rocksdb::FileOptions& options,
                               std::unique_ptr<rocksdb::FSSequentialFile>* file,
                               IODebugContext* context) override {
        if (is_log(name))
            if (IOStatus flushed = queue_.flush_all(); !flushed.ok()) return flushed;
        return target()->NewSequentialFile(name, options, file, context);
    }

private:
    bool is_log(const std::string& name) const {
        return name.ends_with(".log") &&
               std::filesystem::path(name).remove_filename().lexically_normal() == directory_;
    }

    const std::filesystem::path directory_;
    LogQueue queue_;
};

}  // namespace

std::unique_ptr<rocksdb::Env> writing_logs_behind(const rocksdb::Env& base,
                                                  const std::string& directory) {
    return rocksdb::NewCompositeEnv(std::make_shared<LogsBehind>(base.GetFileSystem(), directory));
}

}}  // namespace keyledger::ledger
