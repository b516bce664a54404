#pragma once
// Where OpenSSL gets the secrets of TLS connections from.

#include "ledger/base/random.hpp"

namespace keyledger { inline namespace ledger {

// Replaces OpenSSL's own generator, whose state a restored virtual machine would use again. Call it
// before other threads start; `random` must outlive all use of OpenSSL.
void set_openssl_random(Random& random);

}}  // namespace keyledger::ledger
