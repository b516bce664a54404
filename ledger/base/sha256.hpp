#pragma once
// SHA-256 by OpenSSL.

#include "ledger/base/bytes.hpp"

#include <initializer_list>
#include <memory>
#include <string_view>

namespace keyledger { inline namespace ledger {

// May be called on any thread.
Digest sha256(std::string_view bytes);

// Of the parts one after the other.
Digest sha256(std::initializer_list<std::string_view> parts);

// RFC 2104. Any thread.
Digest hmac_sha256(std::string_view key, std::string_view message);

// Of bytes that come piece by piece. A resource of one thread at a time.
class Sha256 {
public:
    Sha256();
    ~Sha256();
    Sha256(const Sha256&) = delete;
    Sha256& operator=(const Sha256&) = delete;

    void add(std::string_view bytes);
    // Returns the digest of all that was added. More can be added afterwards.
    Digest so_far() const;
    // Of all that was added; begins anew.
    Digest take();

private:
    struct Context;
    std::unique_ptr<Context> context_;
};

}}  // namespace keyledger::ledger
