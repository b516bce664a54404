#pragma once
// What RocksDB writes into its own log (the file LOG), and what a fault needs from it.

#include "ledger/rocksdb/rocksdb_log.hpp"

#include <memory>
#include <mutex>
#include <string>
#include <string_view>

namespace rocksdb {
class Logger;
class Status;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// A write-ahead log that can't be recovered fails to open with words that name no file; only a line
// in the LOG does. Any thread.
class RecoveryNotes {
public:
    void note(std::string_view line);
    // The last line that names a damaged write-ahead log; empty if there was none.
    std::string damage() const;

private:
    mutable std::mutex mutex_;
    std::string damage_;
};

// Why the directory could not be opened, with the two things that RocksDB's own words leave out.
LogFault open_fault(const std::string& directory, const rocksdb::Status& status,
                    const RecoveryNotes& notes);

// Takes notes, and passes warnings and worse on to the LOG in the directory, which a read-only log
// does not have.
std::shared_ptr<rocksdb::Logger> info_log(const OpenOptions& options,
                                          std::shared_ptr<RecoveryNotes> notes);

}}  // namespace keyledger::ledger
