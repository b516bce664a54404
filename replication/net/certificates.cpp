#include "replication/net/certificates.hpp"

#include "ledger/base/time.hpp"

#include <openssl/asn1.h>
#include <openssl/bio.h>
#include <openssl/bn.h>
#include <openssl/crypto.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <algorithm>
#include <ctime>
#include <memory>

namespace keyledger { inline namespace replication {

namespace {

// UTF-8 is kept as it is; control characters are escaped on output.
constexpr unsigned long name_flags =
    XN_FLAG_RFC2253 & ~static_cast<unsigned long>(ASN1_STRFLGS_ESC_MSB);

std::string subject_of(const X509& certificate) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> text(BIO_new(BIO_s_mem()), BIO_free);
    X509_NAME_print_ex(text.get(), X509_get_subject_name(&certificate), 0, name_flags);
    char* bytes = nullptr;
    const long length = BIO_get_mem_data(text.get(), &bytes);
    return length > 0 ? std::string(bytes, static_cast<std::size_t>(length)) : std::string();
}

std::string serial_of(const X509& certificate) {
    const std::unique_ptr<BIGNUM, decltype(&BN_free)> number(
        ASN1_INTEGER_to_BN(X509_get0_serialNumber(&certificate), nullptr), BN_free);
    char* const digits = number ? BN_bn2hex(number.get()) : nullptr;
    std::string text = digits ? digits : "";
    OPENSSL_free(digits);
    return text;
}

std::chrono::sys_seconds moment_of(const ASN1_TIME* time) {
    std::tm broken{};
    if (ASN1_TIME_to_tm(time, &broken) != 1) return {};
    return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&broken)));
}

}  // namespace

std::string_view to_text(CertificateUse use) {
    switch (use) {
        case CertificateUse::api:
            return "api";
        case CertificateUse::client_authority:
            return "client_authority";
        case CertificateUse::peer:
            return "peer";
        case CertificateUse::peer_authority:
            return "peer_authority";
    }
    return "";
}

CertificateInUse describe(const x509_st& certificate, CertificateUse use) {
    return {.use = use,
            .subject = subject_of(certificate),
            .serial = serial_of(certificate),
            .begins = moment_of(X509_get0_notBefore(&certificate)),
            .ends = moment_of(X509_get0_notAfter(&certificate))};
}

std::vector<CertificateInUse> certificates_of(const ssl_ctx_st& context, CertificateUse own,
                                              CertificateUse authority) {
    std::vector<CertificateInUse> found;
    const auto add = [&found](const X509* certificate, CertificateUse use) {
        if (certificate == nullptr) return;
        CertificateInUse described = describe(*certificate, use);
        if (std::ranges::find(found, described) == found.end())
            found.push_back(std::move(described));
    };
    add(SSL_CTX_get0_certificate(&context), own);
    STACK_OF(X509)* chain = nullptr;
    // A macro that wants no const, and changes nothing.
    SSL_CTX_get0_chain_certs(const_cast<SSL_CTX*>(&context), &chain);
    for (int i = 0; i < sk_X509_num(chain); ++i) add(sk_X509_value(chain, i), own);
    const STACK_OF(X509_OBJECT)* const trusted =
        X509_STORE_get0_objects(SSL_CTX_get_cert_store(&context));
    for (int i = 0; i < sk_X509_OBJECT_num(trusted); ++i)
        add(X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, i)), authority);
    return found;
}

std::string date_text(std::chrono::sys_seconds moment, std::chrono::sys_seconds now) {
    const bool is_near = std::chrono::abs(moment - now) < std::chrono::days(1);
    const std::string date = to_rfc3339(std::chrono::time_point_cast<Duration>(moment));
    return is_near ? date.substr(0, 19) + "Z" : date.substr(0, 10);
}

}}  // namespace keyledger::replication
