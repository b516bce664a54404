#include "ledger/stored/erased_value.hpp"

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::string_view administrator_address_name = "actorAddress", before_suffix = "Before";

}  // namespace

std::optional<ErasableValue> erasable_value(const LeafLinks& links, std::string_view name,
                                            std::uint32_t row) {
    if (name == administrator_address_name) return {};
    if (links.stream.kind == StreamKind::key)
        return ErasableValue{links.stream.key, name.ends_with(before_suffix) ? StatedValue::before
                                                                             : StatedValue::now};
    if (row >= links.uses.size()) return {};
    return ErasableValue{links.uses[row].key};
}

}}  // namespace keyledger::ledger
