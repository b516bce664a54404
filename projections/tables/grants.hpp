#pragma once
// What keys have alike, kept once for all of them: the environment that they are of and their
// scopes.

#include "projections/tables/growing_array.hpp"
#include "projections/tables/number_index.hpp"
#include "projections/tables/reclaimer.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {

// Grants as a key's record would hold them (key_record.hpp), by numbers from 1 on. None is ever
// taken out: so there are at most grants_max, the first that came, and a record that has another
// holds it itself. `keep` is for the writer, the rest for any thread.
class Grants {
public:
    static constexpr std::size_t grants_max = 16'383;  // two bytes of a record
    static constexpr std::size_t grant_bytes_max = 1024;

    explicit Grants(Reclaimer& reclaimer) : by_bytes_(reclaimer) {}

    // Its number; 0 if it is not kept.
    std::size_t keep(std::string_view grant);

    std::size_t size() const { return grants_.size(); }
    // `number` is one that keep() gave.
    std::string_view operator[](std::size_t number) const { return grants_[number - 1]; }

private:
    GrowingArray<std::string> grants_;
    NumberIndex by_bytes_;
};

}}  // namespace keyledger::projections
