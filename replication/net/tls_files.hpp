#pragma once
// Certificates and private keys from files as people have them: PEM, in whatever encoding and with
// whatever line ends, or DER.

#include <memory>
#include <string>
#include <vector>

struct evp_pkey_st;  // OpenSSL's EVP_PKEY
struct x509_st;      // its X509

namespace keyledger { inline namespace replication {

using Certificate = std::shared_ptr<x509_st>;
using PrivateKey = std::shared_ptr<evp_pkey_st>;

// In the order of the file; none where there is a problem, which begins with the file's name and
// says what the file is, and how it becomes one that can be read.
struct CertificateFile {
    std::vector<Certificate> certificates;
    std::string problem;
};
CertificateFile read_certificates(const std::string& file);

// The same of a key. One that is locked by a passphrase is refused: nobody is there to be asked.
struct PrivateKeyFile {
    PrivateKey key;
    std::string problem;
};
PrivateKeyFile read_private_key(const std::string& file);

// The last error of OpenSSL in words, which is forgotten.
std::string last_tls_error();

}}  // namespace keyledger::replication
