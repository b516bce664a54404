#include "ledger/log/file_owner.hpp"

#include "ledger/log/descriptor.hpp"
#include "ledger/log/directory.hpp"

#include <fcntl.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <system_error>
#include <tuple>

namespace keyledger { inline namespace ledger {
namespace {

namespace fs = std::filesystem;

constexpr mode_t owner_file_mode = 0600, owner_directory_mode = 0700;
constexpr mode_t access_bits = ACCESSPERMS, other_bits = S_ISUID | S_ISGID | S_ISVTX;

std::string above(const std::string& path) {
    const fs::path parent = fs::path(without_slash(path)).parent_path();
    return parent.empty() ? "." : parent.string();
}

// By what is open, so that nobody can put another file in its place. Of a regular file that has a
// second name it is not known whose it is.
void give_to_owner(const Descriptor& opened, const struct stat& status, const std::string& path) {
    struct stat directory {};
    if (::geteuid() != 0 || status.st_uid != 0) return;  // what is somebody's stays his
    if (::stat(above(path).c_str(), &directory) != 0 || directory.st_uid == 0) return;
    if (S_ISREG(status.st_mode) && status.st_nlink != 1) return;
    (void)!::fchownat(opened.number(), "", directory.st_uid, directory.st_gid, AT_EMPTY_PATH);
}

// Such a descriptor takes no lock away from RocksDB's lock file when it is closed.
constexpr int only_path = O_PATH | O_NOFOLLOW;

// Nothing for what is neither a file nor a directory.
std::optional<struct stat> status_of(const Descriptor& opened) {
    struct stat status {};
    if (!opened.is_open() || ::fstat(opened.number(), &status) != 0) return {};
    if (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode)) return {};
    return status;
}

class FilesOfOwner final : public rocksdb::FileSystemWrapper {
public:
    FilesOfOwner() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}

    const char* Name() const override { return "keyledger.FilesOfOwner"; }

    rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSWritableFile>* file,
                                      rocksdb::IODebugContext* context) override {
        return kept(name, FileSystemWrapper::NewWritableFile(name, options, file, context));
    }
    rocksdb::IOStatus CreateDir(const std::string& name, const rocksdb::IOOptions& options,
                                rocksdb::IODebugContext* context) override {
        return kept(name, FileSystemWrapper::CreateDir(name, options, context));
    }
    rocksdb::IOStatus CreateDirIfMissing(const std::string& name, const rocksdb::IOOptions& options,
                                         rocksdb::IODebugContext* context) override {
        return kept(name, FileSystemWrapper::CreateDirIfMissing(name, options, context));
    }
    rocksdb::IOStatus LockFile(const std::string& name, const rocksdb::IOOptions& options,
                               rocksdb::FileLock** lock,
                               rocksdb::IODebugContext* context) override {
        return kept(name, FileSystemWrapper::LockFile(name, options, lock, context));
    }

private:
    static rocksdb::IOStatus kept(const std::string& name, rocksdb::IOStatus status) {
        if (status.ok()) keep_for_owner(name);
        return status;
    }
};

}  // namespace

void give_to_owner(const std::string& path) {
    const Descriptor opened(path, only_path);
    if (const auto status = status_of(opened)) give_to_owner(opened, *status, path);
}

void keep_for_owner(const std::string& path) {
    const Descriptor opened(path, only_path);
    const auto status = status_of(opened);
    if (!status) return;
    const mode_t mode = S_ISDIR(status->st_mode) ? owner_directory_mode : owner_file_mode;
    const std::string file = "/proc/self/fd/" + std::to_string(opened.number());
    if ((status->st_mode & access_bits) != mode)
        (void)::chmod(file.c_str(), (status->st_mode & other_bits) | mode);
    give_to_owner(opened, *status, path);
}

Result<void, LogFault> make_private_directory(const std::string& path) {
    std::error_code error;
    if (fs::is_directory(path, error)) {
        // `mkdir` may just have made it. The directory above needn't be readable, though.
        std::ignore = sync_entry_of(path);
        return {};
    }
    const std::string parent = above(path);
    if (parent != path && !fs::exists(parent, error)) TRY(make_private_directory(parent));
    if (::mkdir(path.c_str(), owner_directory_mode) != 0) {
        LogFault fault = errno_fault("make", path);  // before another call changes errno
        if (!fs::is_directory(path, error)) return fault;
    }
    keep_for_owner(path);
    return sync_entry_of(path);
}

// Never destroyed, like RocksDB's default Env: its threads may outlive static objects.
rocksdb::Env& env_of_owner() {
    static rocksdb::Env* const env =
        rocksdb::NewCompositeEnv(std::make_shared<FilesOfOwner>()).release();
    return *env;
}

}}  // namespace keyledger::ledger
