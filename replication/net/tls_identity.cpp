#include "replication/net/tls_identity.hpp"

#include "replication/net/tls_files.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

namespace keyledger { inline namespace replication {

std::string tls_error(const std::string& what) {
    return what + ": " + last_tls_error();
}

std::string use_identity(ssl_ctx_st& context, const std::string& certificate,
                         const std::string& key) {
    const CertificateFile chain = read_certificates(certificate);
    if (!chain.problem.empty()) return "certificate " + chain.problem;
    const PrivateKeyFile own = read_private_key(key);
    if (!own.problem.empty()) return "key " + own.problem;
    X509* const first = chain.certificates.front().get();
    if (X509_check_private_key(first, own.key.get()) != 1)
        return tls_error("key " + key + " does not belong to the certificate " + certificate);
    if (SSL_CTX_use_certificate(&context, first) != 1)
        return tls_error("certificate " + certificate);
    SSL_CTX_clear_chain_certs(&context);
    for (std::size_t i = 1; i < chain.certificates.size(); ++i) {
        if (SSL_CTX_add1_chain_cert(&context, chain.certificates[i].get()) != 1)
            return tls_error("certificate " + certificate);
    }
    if (SSL_CTX_use_PrivateKey(&context, own.key.get()) != 1) return tls_error("key " + key);
    return {};
}

std::string use_authority(ssl_ctx_st& context, const std::string& what,
                          const std::string& authority) {
    const CertificateFile trusted = read_certificates(authority);
    if (!trusted.problem.empty()) return what + " " + trusted.problem;
    for (const Certificate& certificate : trusted.certificates) {
        if (X509_STORE_add_cert(SSL_CTX_get_cert_store(&context), certificate.get()) != 1 ||
            SSL_CTX_add_client_CA(&context, certificate.get()) != 1)
            return tls_error(what + " " + authority);
    }
    return {};
}

bool is_trusted(const ssl_ctx_st& context, x509_st& certificate, stack_st_X509* chain,
                TlsRole shown_by) {
    const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(
        X509_STORE_CTX_new(), X509_STORE_CTX_free);
    if (!check || X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(&context), &certificate,
                                      chain) != 1)
        return false;
    const char* const purpose = shown_by == TlsRole::client ? "ssl_client" : "ssl_server";
    X509_STORE_CTX_set_default(check.get(), purpose);
    X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_NO_CHECK_TIME);
    const bool is_trusted = X509_verify_cert(check.get()) == 1;
    ERR_clear_error();
    return is_trusted;
}

}}  // namespace keyledger::replication
