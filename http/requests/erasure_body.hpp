#pragma once
// The JSON body of a request to erase an owner's personal data. Pure.

#include "http/requests/bodies.hpp"

#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct ErasureBody {
    std::string owner;  // as tidied() spells it
    ErasedKeys living = ErasedKeys::refused;
    Remarks remarks;
};

Parsed<ErasureBody> parse_erasure(std::string_view body);

}}  // namespace keyledger::http
