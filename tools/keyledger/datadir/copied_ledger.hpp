#pragma once
// A ledger's files once more, where the original must not, or can't, be written to.
//
// RocksDB writes beside a ledger to take a backup of it, so a read-only disk is copied first.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"

#include <memory>
#include <string>

namespace keyledger { inline namespace tools {

// Copies the ledger of `data`, which no process uses, into the data directory `to`, which is made.
// On the same file system most of its files only get a second name.
Result<void, LogFault> copy_ledger(const std::string& data, const std::string& to);

// Such a copy, which is gone with this object.
class CopiedLedger {
public:
    // A fault if there is anything in `to`: another run may be at it.
    static Result<std::unique_ptr<CopiedLedger>, LogFault> make(const std::string& data,
                                                                const std::string& to);
    ~CopiedLedger();
    CopiedLedger(const CopiedLedger&) = delete;
    CopiedLedger& operator=(const CopiedLedger&) = delete;

    const std::string& data() const { return data_; }

private:
    explicit CopiedLedger(std::string data) : data_(std::move(data)) {}

    const std::string data_;
};

}}  // namespace keyledger::tools
