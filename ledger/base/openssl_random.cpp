// OpenSSL 3.0 deprecates RAND_METHOD in favor of a provider, which takes far more code.
#define OPENSSL_SUPPRESS_DEPRECATED

#include "ledger/base/openssl_random.hpp"

#include <openssl/rand.h>

#include <cstdlib>

namespace keyledger { inline namespace ledger {

void set_openssl_random(Random& random) {
    static Random* source = nullptr;  // OpenSSL passes no context to its callbacks
    source = &random;
    constexpr auto fill = [](unsigned char* bytes, int count) {
        if (count < 0) return 0;
        source->fill({bytes, static_cast<std::size_t>(count)});
        return 1;
    };
    static constexpr RAND_METHOD method{.seed = nullptr,
                                        .bytes = fill,
                                        .cleanup = nullptr,
                                        .add = nullptr,
                                        .pseudorand = fill,
                                        .status = [] { return 1; }};
    if (RAND_set_rand_method(&method) != 1) std::abort();
}

}}  // namespace keyledger::ledger
