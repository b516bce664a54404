#include "http/server/tls.hpp"

#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

// Takes "http/1.1" where the client offers it; else goes on without a choice.
int choose_protocol(SSL*, const unsigned char** chosen, unsigned char* chosen_bytes,
                    const unsigned char* offered, unsigned offered_bytes, void*) {
    static constexpr unsigned char ours[] = "\x08http/1.1";
    unsigned char* found = nullptr;
    const int outcome =
        SSL_select_next_proto(&found, chosen_bytes, ours, sizeof ours - 1, offered, offered_bytes);
    *chosen = found;
    return outcome == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

void set_policy(SSL_CTX* context) {
    SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
    SSL_CTX_set_options(
        context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
    // Idle connections give their buffers back.
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_alpn_select_cb(context, choose_protocol, nullptr);
    // Resumed sessions of clients with certificates need a name for who resumes them.
    static constexpr unsigned char session_name[] = "keyledger";
    SSL_CTX_set_session_id_context(context, session_name, sizeof session_name - 1);
}

}  // namespace

TlsLoaded load_tls(const TlsFiles& files) {
    TlsContext context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
    if (context == nullptr) return {nullptr, tls_error("TLS")};
    set_policy(context.get());
    std::string error = use_identity(*context, files.certificate, files.key);
    if (error.empty() && !files.client_authority.empty()) {
        error = use_authority(*context, "client authority", files.client_authority);
        SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
    }
    if (!error.empty()) return {nullptr, std::move(error)};
    return {std::move(context), {}};
}

bool client_verified(const ssl_st* connection) {
    return SSL_get0_peer_certificate(connection) != nullptr &&
           SSL_get_verify_result(connection) == X509_V_OK;
}

bool is_client_accepted(ssl_st& connection, std::span<const TlsContext> contexts) {
    X509* const shown = SSL_get0_peer_certificate(&connection);
    if (shown == nullptr) return true;
    return std::ranges::any_of(contexts, [&](const TlsContext& context) {
        return context &&
               is_trusted(*context, *shown, SSL_get_peer_cert_chain(&connection), TlsRole::client);
    });
}

}}  // namespace keyledger::http
