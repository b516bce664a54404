#include "tools/keyledger/datadir/damaged_files.hpp"

#include "projections/indexes/index_rows.hpp"

#include <iterator>

namespace keyledger { inline namespace tools {

std::vector<Family> families_made_anew() {
    std::vector<Family> families(std::begin(derived_families), std::end(derived_families));
    families.push_back(Family::snapshots);
    families.push_back(Family::index);
    return families;
}

std::string wrong_with_files(const RocksdbLog& log, bool rebuilds) {
    const auto fault = rebuilds ? log.check_files(families_made_anew()) : log.check_files();
    if (!fault) return {};
    const bool can_be_rebuilt = !rebuilds && !log.check_files(families_made_anew());
    return fault->what +
           (can_be_rebuilt ? "; `keyledger serve --rebuild` recreates this file" : "");
}

}}  // namespace keyledger::tools
