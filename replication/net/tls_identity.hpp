#pragma once
// Who a program is on connections with TLS, and whom it trusts, by files (tls_files.hpp).

#include <cstdint>
#include <memory>
#include <string>

struct ssl_ctx_st;     // OpenSSL's SSL_CTX
struct stack_st_X509;  // its STACK_OF(X509)
struct x509_st;        // its X509

namespace keyledger { inline namespace replication {

// Shared by whom makes connections and those that began with it, so that a reload does not disturb
// the ones that are open.
using TlsContext = std::shared_ptr<ssl_ctx_st>;

// One of the two is set.
struct [[nodiscard]] TlsLoaded {
    TlsContext context;
    std::string error;  // which file, and what is wrong with it
};

// What each of these returns is empty, or such an error.

// `certificate` has its chain with it, the own one first. A key that is locked by a passphrase is
// refused: nobody is there to be asked.
std::string use_identity(ssl_ctx_st& context, const std::string& certificate,
                         const std::string& key);

// Takes certificates of others that `authority` has signed; `what` names the file in the error.
std::string use_authority(ssl_ctx_st& context, const std::string& what,
                          const std::string& authority);

// Whether `context` accepts another's certificate, with what came beside it (may be null): by who
// signed it and what it is for, and whatever its dates.
enum class TlsRole : std::uint8_t { client, server };
bool is_trusted(const ssl_ctx_st& context, x509_st& certificate, stack_st_X509* chain,
                TlsRole shown_by);

// What OpenSSL said last, with `what` before it.
std::string tls_error(const std::string& what);

}}  // namespace keyledger::replication
