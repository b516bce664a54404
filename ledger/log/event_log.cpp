#include "ledger/log/event_log.hpp"

namespace keyledger { inline namespace ledger {
namespace {

class GatheredRows final : public Ingestion {
public:
    explicit GatheredRows(EventLog& log) : log_(log) {}

    void add(Family family, std::string_view key, std::string_view value) override {
        rows_.push_back({family, std::string(key), std::string(value)});
    }
    Result<void, LogFault> finish() override {
        return log_.ingest([this](const EventLog::RowSink& sink) {
            for (const Row& row : rows_) sink(row.family, row.key, row.value);
        });
    }

private:
    EventLog& log_;
    std::vector<Row> rows_;
};

}  // namespace

std::unique_ptr<Ingestion> EventLog::begin_ingestion() {
    return std::make_unique<GatheredRows>(*this);
}

}}  // namespace keyledger::ledger
