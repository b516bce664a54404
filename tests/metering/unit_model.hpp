#pragma once
// The rules of docs/contributing/metering.md, on a plain list of every unit. It includes nothing of
// the server.

#include "tests/metering/steps.hpp"

#include <memory>

namespace keyledger::metering {

class UnitModel {
public:
    UnitModel();
    UnitModel(const UnitModel&) = delete;
    UnitModel& operator=(const UnitModel&) = delete;
    ~UnitModel();

    // Returns the answer. It adds to the step what only the checking node would know: the contents
    // of a receipt, and the price of a reported check and whether an overdraft paid it.
    Facts take(Step& step);
    void round_before(Time midnight);

    // Ends the batch. All balances, and either all statements or the running ones.
    Facts facts(bool with_past);

private:
    class Shop;
    std::unique_ptr<Shop> shop_;
};

}  // namespace keyledger::metering
