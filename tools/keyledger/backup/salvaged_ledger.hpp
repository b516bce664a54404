#pragma once
// What a ledger held before its write-ahead log was damaged. It is taken out of a copy, so that the
// damaged files stay as they are.
//
// A cluster node must not be salvaged: it may have forgotten a vote, and the other nodes still
// have what it lost.

#include "ledger/base/result.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"
#include "ledger/rules/event.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

class SalvagedLedger {
public:
    // Copies the ledger of `data`, which no process uses, into DIR/damaged-TIME, and opens the copy
    // with all that was written before the damage. A failure if more than the write-ahead log is
    // damaged.
    static Result<std::unique_ptr<SalvagedLedger>, Failure> make(const std::string& data);
    // Without `take_place` nothing is left of it.
    ~SalvagedLedger();
    SalvagedLedger(const SalvagedLedger&) = delete;
    SalvagedLedger& operator=(const SalvagedLedger&) = delete;

    EventLog& log() { return *log_; }
    // Those behind the damage that can still be read, though not in one piece.
    std::vector<Event> lost_events() const;

    // The ledger and the copy change places. The damaged one is then in `aside`, which is a data
    // directory of its own, with its checkpoint and the keys that this was signed by.
    Result<void, Failure> take_place(std::span<const VerifierKey> keys);
    const std::string& aside() const { return aside_; }

private:
    explicit SalvagedLedger(std::string data);

    const std::string data_, aside_;
    std::unique_ptr<RocksdbLog> log_;
    bool has_taken_place_ = false;
};

}}  // namespace keyledger::tools
