#include "ledger/rocksdb/rocksdb_order.hpp"

#include <rocksdb/db.h>
#include <rocksdb/listener.h>

#include <atomic>

namespace keyledger { inline namespace ledger {

class LogsInOrder::Listener final : public rocksdb::EventListener {
public:
    void watch(rocksdb::DB* database) { database_.store(database); }

    // Called by who is about to write, once the new log is there and before anything is in it.
    // RocksDB keeps a fault of the old one, and gives it again to who syncs next.
    void OnMemTableSealed(const rocksdb::MemTableInfo&) override {
        rocksdb::DB* const database = database_.load();
        if (database) (void)database->SyncWAL();
    }

private:
    std::atomic<rocksdb::DB*> database_{nullptr};
};

LogsInOrder::LogsInOrder() : listener_(std::make_shared<Listener>()) {}

LogsInOrder::~LogsInOrder() {
    listener_->watch(nullptr);
}

std::shared_ptr<rocksdb::EventListener> LogsInOrder::listener() const {
    return listener_;
}

void LogsInOrder::begin(rocksdb::DB& database) {
    listener_->watch(&database);
}

}}  // namespace keyledger::ledger
