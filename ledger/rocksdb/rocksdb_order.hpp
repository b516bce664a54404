#pragma once
// Write-ahead logs that become durable in the order in which they were written.

#include <memory>

namespace rocksdb {
class DB;
class EventListener;
}  // namespace rocksdb

namespace keyledger { inline namespace ledger {

// RocksDB begins a new write-ahead log when it has enough in memory, and syncs the one before only
// with the next write that is to be durable. Until then a loss of power may take the end of the old
// one and leave what was written behind it. With this, the old one is durable before anything
// stands in the new one: so what is there after a crash is always all up to some write.
class LogsInOrder {
public:
    LogsInOrder();
    // Before the database is closed.
    ~LogsInOrder();
    LogsInOrder(const LogsInOrder&) = delete;
    LogsInOrder& operator=(const LogsInOrder&) = delete;

    // To be opened with; it does nothing before `begin`.
    std::shared_ptr<rocksdb::EventListener> listener() const;
    void begin(rocksdb::DB& database);

private:
    class Listener;
    const std::shared_ptr<Listener> listener_;
};

}}  // namespace keyledger::ledger
