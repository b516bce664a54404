#pragma once
// The JSON body of a request to erase personal data. Pure.

#include "http/requests/bodies.hpp"
#include "ledger/rules/command.hpp"
#include "projections/history/erasure_search.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct ErasureBody {
    ErasureSubject subject;
    ErasedKeys living = ErasedKeys::refused;
    Remarks remarks;
};

Parsed<ErasureBody> parse_erasure(std::string_view body);

}}  // namespace keyledger::http
