#include "tools/keyledger/backup/salvaged_ledger.hpp"

#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/log/file_owner.hpp"
#include "ledger/stored/event_codec.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/datadir/copied_ledger.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

namespace fs = std::filesystem;

std::string name_of_now() {
    std::string time = to_rfc3339(system_clock().now());
    std::ranges::replace(time, ':', '-');
    return "damaged-" + time;
}

Result<std::unique_ptr<RocksdbLog>, LogFault> open(const std::string& directory,
                                                   OpenOptions::Mode mode,
                                                   OpenOptions::Damage damage) {
    OpenOptions options;
    options.directory = directory;
    options.mode = mode;
    options.damage = damage;
    return RocksdbLog::open(std::move(options));
}

// In one step, where the file system can do that. Where it can't, a crash in between leaves a
// directory without a ledger, whose key keeps `init` from making another.
Result<void, LogFault> exchange(const std::string& one, const std::string& other) {
    if (::renameat2(AT_FDCWD, one.c_str(), AT_FDCWD, other.c_str(), RENAME_EXCHANGE) == 0)
        return {};
    if (errno != EINVAL && errno != ENOSYS) return errno_fault("exchange with " + one, other);
    const std::string between = one + ".old";
    for (const auto& [from, to] :
         {std::pair(one, between), std::pair(other, one), std::pair(between, other)})
        if (::rename(from.c_str(), to.c_str()) != 0) return errno_fault("rename to " + to, from);
    return {};
}

}  // namespace

SalvagedLedger::SalvagedLedger(std::string data)
    : data_(std::move(data)), aside_((fs::path(data_) / name_of_now()).string()) {}

SalvagedLedger::~SalvagedLedger() {
    log_.reset();
    std::error_code ignored;
    if (!has_taken_place_) fs::remove_all(aside_, ignored);
}

Result<std::unique_ptr<SalvagedLedger>, Failure> SalvagedLedger::make(const std::string& data) {
    std::unique_ptr<SalvagedLedger> made(new SalvagedLedger(data));
    TRY(or_failure(copy_ledger(data, made->aside_)));
    auto opened = open(ledger_path(made->aside_), OpenOptions::Mode::existing,
                       OpenOptions::Damage::stop_before);
    if (!opened)
        return Failure{"more than the end of the write-ahead log is damaged; restore a backup: " +
                           opened.error().what,
                       exit_code_of(opened.error())};
    made->log_ = std::move(*opened);
    return made;
}

std::vector<Event> SalvagedLedger::lost_events() const {
    std::vector<Event> lost;
    const auto opened =
        open(ledger_path(data_), OpenOptions::Mode::read_only, OpenOptions::Damage::leave_out);
    if (!opened) return lost;
    const RocksdbLog& damaged = **opened;
    for (std::uint64_t seq = log_->next_seq(); seq < damaged.next_seq(); ++seq) {
        const auto stored = damaged.read(seq);
        auto event = stored ? decode(stored->leaf, stored->personal) : std::nullopt;
        if (event) lost.push_back(std::move(*event));
    }
    return lost;
}

Result<void, Failure> SalvagedLedger::take_place(std::span<const VerifierKey> keys) {
    TRY(or_failure(log_->write_out()));
    log_.reset();
    std::error_code error;
    if (fs::exists(checkpoint_path(data_), error))
        fs::copy_file(checkpoint_path(data_), checkpoint_path(aside_), error);
    if (error) return Failure{checkpoint_path(aside_) + ": " + error.message()};
    keep_for_owner(checkpoint_path(aside_));
    if (!keys.empty())
        TRY(or_failure(replace_private_file(verifier_keys_path(aside_), verifier_key_lines(keys))));
    TRY(or_failure(exchange(ledger_path(aside_), ledger_path(data_))));
    has_taken_place_ = true;
    TRY(or_failure(sync_entry_of(ledger_path(aside_))));
    return or_failure(sync_entry_of(ledger_path(data_)));
}

}}  // namespace keyledger::tools
