#include "tools/keyledger/datadir/directory_access.hpp"

#include "http/edge/edge_identity.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/log/file_owner.hpp"

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

namespace fs = std::filesystem;

std::string ledger_in(const std::string& data) {
    return (fs::path(data) / "ledger").string();
}

std::string name_of_user(uid_t user) {
    const passwd* const known = ::getpwuid(user);
    return known ? known->pw_name : "uid " + std::to_string(user);
}

// With the rights that the process acts with. 0, or why not.
int refused(const std::string& path, int wanted) {
    return ::faccessat(AT_FDCWD, path.c_str(), wanted, AT_EACCESS) == 0 ? 0 : errno;
}

// Where a directory above it can't be looked into, that one.
std::string seen_of(fs::path path) {
    struct stat status {};
    while (::stat(path.c_str(), &status) != 0 && path.has_relative_path())
        path = path.parent_path();
    return path.string();
}

std::string text_of(int why, const std::string& data, const std::string& path) {
    if (why == EROFS) return data + " is on a read-only file system";
    const std::string seen = seen_of(fs::absolute(path));
    struct stat of_file {};
    struct stat of_data {};
    (void)::stat(seen.c_str(), &of_file);
    const std::string owner = name_of_user(of_file.st_uid), self = name_of_user(::geteuid());
    if (owner == self) return seen + ": " + std::generic_category().message(why);
    const std::string text =
        seen + " belongs to the user " + owner + ", but this command runs as " + self + ": ";
    // Left by a command that root has run, perhaps.
    if (::stat(data.c_str(), &of_data) == 0 && of_data.st_uid == ::geteuid())
        return text + "run `chown -R " + self + " " + data + "` as root";
    return text + "run it as " + owner;
}

constexpr const char* small_files[] = {"log.key", "log.key.pub", "log.vkey", "cosigner.key",
                                       "checkpoint"};

struct Account {
    uid_t user;
    gid_t group;
};

Account account_of_service(const struct stat& directory) {
    if (::geteuid() != 0) return {::geteuid(), ::getegid()};
    return {directory.st_uid, directory.st_gid};
}

// `wanted` is the last digit of a mode. Root can only go by that, where the service is another
// user; that one can ask.
bool may_use(const Account& account, const std::string& path, const struct stat& file,
             mode_t wanted) {
    if (account.user == 0) return true;
    // What is only read may be root's too, but no third user's: see read_signing_key_file.
    if (wanted == S_IROTH && file.st_uid != account.user && file.st_uid != 0) return false;
    if (account.user == ::geteuid()) return refused(path, static_cast<int>(wanted)) == 0;
    const unsigned shift = file.st_uid == account.user ? 6 : file.st_gid == account.group ? 3 : 0;
    return ((file.st_mode >> shift) & wanted) == wanted;
}

std::optional<std::string> why_not_usable(const std::string& data, const std::string& path,
                                          mode_t wanted) {
    struct stat of_data {};
    struct stat of_file {};
    if (::stat(data.c_str(), &of_data) != 0 || ::stat(path.c_str(), &of_file) != 0) return {};
    const Account account = account_of_service(of_data);
    if (may_use(account, path, of_file, wanted)) return {};
    const std::string service = name_of_user(account.user);
    if (of_file.st_uid == account.user)
        return path + " is not accessible to its owner: run `chmod -R u+rwX " + data + "`";
    return path + " belongs to the user " + name_of_user(of_file.st_uid) + ", but " + service +
           ", which runs the server, can't access it: run `chown -R " + service + " " + data +
           "` as root";
}

}  // namespace

std::optional<std::string> why_not_readable(const std::string& data, const std::string& file) {
    return why_not_usable(data, file, S_IROTH);
}

std::optional<std::string> why_not_for_owner(const std::string& data) {
    if (auto why = why_not_usable(data, ledger_in(data), S_IRWXO)) return why;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(ledger_in(data), error))
        if (auto why = why_not_usable(data, entry.path().string(), S_IROTH | S_IWOTH)) return why;
    for (const char* file : small_files)
        if (auto why = why_not_readable(data, (fs::path(data) / file).string())) return why;
    return {};
}

std::optional<std::string> why_no_access(const std::string& data, Access wanted) {
    const int directory = R_OK | X_OK | (wanted == Access::write ? W_OK : 0);
    const int file = R_OK | (wanted == Access::write ? W_OK : 0);
    for (const std::string& path : {data, ledger_in(data)}) {
        const int why = refused(path, directory);
        if (why == ENOENT) return {};
        if (why != 0) return text_of(why, data, path);
    }
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(ledger_in(data), error))
        // One may go meanwhile.
        if (const int why = refused(entry.path().string(), file); why == EACCES || why == EROFS)
            return text_of(why, data, entry.path().string());
    return {};
}

bool is_mounted_read_only(const std::string& data) {
    return refused(data, W_OK) == EROFS;
}

void keep_all_for_owner(const std::string& data) {
    keep_for_owner(ledger_in(data));
    std::error_code error;
    for (const auto& file : fs::directory_iterator(ledger_in(data), error))
        keep_for_owner(file.path().string());
    for (const char* file : small_files) give_to_owner((fs::path(data) / file).string());
}

bool holds_ledger(const std::string& data) {
    std::error_code error;
    return fs::exists(ledger_in(data), error);
}

Result<void, Failure> require_ledger(const std::string& data, Access wanted) {
    if (auto problem = why_no_access(data, wanted))
        return Failure{std::move(*problem), ExitCode::error};
    if (holds_ledger(data)) return {};
    return Failure{why_not_for_ledger(data).value_or(data + " contains no ledger"),
                   ExitCode::not_found};
}

std::optional<std::string> why_inside_ledger(const std::string& data) {
    std::error_code error;
    const fs::path path = fs::absolute(without_slash(data), error).lexically_normal();
    const std::string above = path.parent_path().string();
    // Every database has such a file.
    if (path != ledger_in(above) || !fs::exists(path / "CURRENT", error)) return {};
    return data + " is the ledger itself; use the directory that contains it: --data " + above;
}

std::optional<std::string> why_not_for_ledger(const std::string& data) {
    if (is_edge_directory(data)) return data + " belongs to a light edge, which has no ledger";
    return why_inside_ledger(data);
}

bool is_ledger_missing(const std::string& data) {
    return !why_no_access(data, Access::read) && !holds_ledger(data) && !why_not_for_ledger(data);
}

std::string how_to_begin(const Settings& settings) {
    const std::string init = "`keyledger init --data " + settings.data + "`";
    if (settings.cluster.peer_listen.empty()) return "create one with " + init;
    return "to join an existing cluster, start the server with --join https://ANOTHER-NODE:PORT "
           "--join-token-file FILE; " +
           init + " creates a new cluster, without the keys of the existing one";
}

}}  // namespace keyledger::tools
