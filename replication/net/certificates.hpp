#pragma once
// The certificates that a program shows and trusts, and when each of them ends.

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

struct ssl_ctx_st;  // OpenSSL's SSL_CTX
struct x509_st;     // its X509

namespace keyledger { inline namespace replication {

// From so long before its end a certificate is warned of.
inline constexpr std::chrono::days certificate_ends_soon{30};

enum class CertificateUse : std::uint8_t { api, client_authority, peer, peer_authority };

// As logs, metrics and `keyledger doctor` say it.
std::string_view to_text(CertificateUse use);

// Whether it signs the certificates of others, which are trusted for it.
constexpr bool is_authority(CertificateUse use) {
    return use == CertificateUse::client_authority || use == CertificateUse::peer_authority;
}

struct CertificateInUse {
    CertificateUse use = CertificateUse::api;
    std::string subject;  // "CN=node-1,O=Example"
    std::string serial;   // in hexadecimal
    std::chrono::sys_seconds begins, ends;

    bool operator==(const CertificateInUse&) const = default;
};

// `certificate` is one of OpenSSL's. Dates that are none are those of 1970.
CertificateInUse describe(const x509_st& certificate, CertificateUse use);

// What connections of this context show, with the chain, and whom they trust. Each once.
std::vector<CertificateInUse> certificates_of(const ssl_ctx_st& context, CertificateUse own,
                                              CertificateUse authority);

// "2027-01-31"; less than a day before or after `now`, "2027-01-31T08:15:00Z".
std::string date_text(std::chrono::sys_seconds moment, std::chrono::sys_seconds now);

}}  // namespace keyledger::replication
