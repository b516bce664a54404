#include "http/client/client_tls.hpp"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace keyledger { inline namespace http {

TlsLoaded client_tls(const std::string& authority, bool trusts_system) {
    const TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
    if (!context || (trusts_system && SSL_CTX_set_default_verify_paths(context.get()) != 1))
        return {nullptr, tls_error("can't set up TLS")};
    SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
    const std::string error =
        authority.empty() ? "" : use_authority(*context, "authority", authority);
    return {error.empty() ? context : nullptr, error};
}

bool expect_host(SSL& tls, const std::string& host) {
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(&tls), host.c_str()) == 1) return true;
    SSL_set_hostflags(&tls, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
    return SSL_set_tlsext_host_name(&tls, host.c_str()) == 1 &&
           SSL_set1_host(&tls, host.c_str()) == 1;
}

std::string why_distrusted(const SSL& tls, const std::string& host, std::string_view ca_option) {
    switch (const long found = SSL_get_verify_result(&tls)) {
        case X509_V_OK:
            return {};
        case X509_V_ERR_HOSTNAME_MISMATCH:
        case X509_V_ERR_IP_ADDRESS_MISMATCH:
            return "its certificate is not valid for " + host;
        case X509_V_ERR_CERT_HAS_EXPIRED:
            return "its certificate has expired, or this machine's clock is ahead";
        case X509_V_ERR_CERT_NOT_YET_VALID:
            return "its certificate is not valid yet, or this machine's clock is behind";
        default:
            return std::string("its certificate is not trusted: ") +
                   X509_verify_cert_error_string(found) + "; if a private CA signed it, use " +
                   std::string(ca_option);
    }
}

}}  // namespace keyledger::http
