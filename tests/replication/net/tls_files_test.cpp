#include "replication/net/tls_files.hpp"

#include "tests/support/net/certificates.hpp"
#include "tests/support/savings.hpp"

#include <catch2/catch.hpp>
#include <openssl/pkcs12.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string>

namespace keyledger {
namespace {

std::string content_of(const std::string& file) {
    std::ifstream in(file, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

class Identity {
public:
    const TemporaryDirectory directory;
    TestAuthority authority{directory, "authority"};
    TestAuthority::Files files = authority.issue("node");
    Certificate certificate = read_certificates(files.certificate).certificates.at(0);
    PrivateKey key = read_private_key(files.key).key;

    bool is_certificate(const CertificateFile& read) const {
        return read.problem.empty() && read.certificates.size() == 1 &&
               X509_cmp(read.certificates.front().get(), certificate.get()) == 0;
    }
    bool is_key(const PrivateKeyFile& read) const {
        return read.problem.empty() && EVP_PKEY_eq(read.key.get(), key.get()) == 1;
    }

    // What `write` writes, in a file whose name needs quotation marks.
    template <class Write>
    std::string written(Write write) const {
        std::string file = directory.file("ada's node.bin");
        BIO* const out = BIO_new_file(file.c_str(), "w");
        REQUIRE(write(out) == 1);
        BIO_free(out);
        return file;
    }
};

// Does what a problem says; returns the file that comes of it.
std::string converted(const std::string& file, const std::string& problem) {
    const std::size_t command = problem.find("openssl ");
    REQUIRE(command != problem.npos);
    const std::string typed = problem.substr(command) + " -passin pass:secret 2>/dev/null";
    REQUIRE(std::system(typed.c_str()) == 0);
    return file + ".pem";
}

}  // namespace

TEST_CASE("certificates and keys are read however their files were saved") {
    const Identity identity;
    for (const auto& [how, bytes] : savings_of(content_of(identity.files.certificate))) {
        CAPTURE(how);
        CHECK(identity.is_certificate(read_certificates(identity.directory.write("saved", bytes))));
    }
    for (const auto& [how, bytes] : savings_of(content_of(identity.files.key))) {
        CAPTURE(how);
        CHECK(identity.is_key(read_private_key(identity.directory.write("saved", bytes))));
    }
    const std::string in_words = replaced(content_of(identity.files.key), "\n", "\\n");
    CHECK(identity.is_key(read_private_key(identity.directory.write("saved", in_words))));
}

TEST_CASE("certificates and keys in DER are read as they are") {
    const Identity identity;
    const std::string certificate =
        identity.written([&](BIO* out) { return i2d_X509_bio(out, identity.certificate.get()); });
    CHECK(identity.is_certificate(read_certificates(certificate)));
    const std::string key =
        identity.written([&](BIO* out) { return i2d_PrivateKey_bio(out, identity.key.get()); });
    CHECK(identity.is_key(read_private_key(key)));
}

TEST_CASE("a chain of certificates keeps its order") {
    const Identity identity;
    const std::string chain = identity.directory.write(
        "chain", content_of(identity.files.certificate) + "\nThe authority:\r\n" +
                     content_of(identity.authority.authority()));
    const CertificateFile read = read_certificates(chain);
    REQUIRE(read.certificates.size() == 2);
    CHECK(X509_cmp(read.certificates[0].get(), identity.certificate.get()) == 0);
}

TEST_CASE("what is neither PEM nor DER is named, with the command that converts it") {
    const Identity identity;
    const std::string file = identity.written([&](BIO* out) {
        PKCS12* const both = PKCS12_create("secret", "node", identity.key.get(),
                                           identity.certificate.get(), nullptr, 0, 0, 0, 0, 0);
        const int written = i2d_PKCS12_bio(out, both);
        PKCS12_free(both);
        return written;
    });
    const std::string certificate = read_certificates(file).problem;
    CHECK(certificate.starts_with(file + " is PKCS#12; convert it: openssl pkcs12 -in '"));
    CHECK(identity.is_certificate(read_certificates(converted(file, certificate))));
    const std::string key = read_private_key(file).problem;
    CHECK(key.starts_with(file + " is PKCS#12; convert it: openssl pkcs12 -in '"));
    CHECK(identity.is_key(read_private_key(converted(file, key))));
}

TEST_CASE("a key that is locked by a passphrase is named, with the command that unlocks it") {
    const Identity identity;
    const auto* const secret = reinterpret_cast<const unsigned char*>("secret");
    char* const password = const_cast<char*>("secret");
    EVP_PKEY* const key = identity.key.get();
    const std::string locked = " is protected by a passphrase; convert it: openssl pkey ";
    for (const int form : {0, 1, 2}) {
        CAPTURE(form);
        const std::string file = identity.written([&](BIO* out) {
            const EVP_CIPHER* const cipher = EVP_aes_256_cbc();
            if (form == 0)
                return PEM_write_bio_PKCS8PrivateKey(out, key, cipher, password, 6, nullptr,
                                                     nullptr);
            if (form == 1)
                return PEM_write_bio_PrivateKey_traditional(out, key, cipher, secret, 6, nullptr,
                                                            nullptr);
            return i2d_PKCS8PrivateKey_bio(out, key, cipher, password, 6, nullptr, nullptr);
        });
        const std::string problem = read_private_key(file).problem;
        CHECK(problem.starts_with(file + locked));
        CHECK(identity.is_key(read_private_key(converted(file, problem))));
    }
}

TEST_CASE("a file that belongs elsewhere is named") {
    const Identity identity;
    const auto& [certificate, key] = identity.files;
    CHECK(read_certificates(key).problem == key + " is a private key, but a certificate is needed");
    CHECK(read_private_key(certificate).problem ==
          certificate + " is a certificate, but a private key is needed");
    const std::string der =
        identity.written([&](BIO* out) { return i2d_PrivateKey_bio(out, identity.key.get()); });
    CHECK(read_certificates(der).problem == der + " is a private key, but a certificate is needed");
    for (const std::string& empty : {std::string(), std::string("\r\n")}) {
        const std::string file = identity.directory.write("empty", empty);
        CHECK(read_certificates(file).problem == file + " is empty");
        CHECK(read_private_key(file).problem == file + " is empty");
    }
    const std::string text = identity.directory.write("text", "to be done\n");
    CHECK(read_certificates(text).problem == text + " is not a certificate in PEM or DER format");
    const std::string cut = identity.directory.write("cut", content_of(certificate).substr(0, 300));
    CHECK(read_certificates(cut).problem.starts_with(cut + " is damaged: "));
    const std::string none = identity.directory.file("none");
    CHECK(read_private_key(none).problem.starts_with(none + " can't be read: "));
}

}  // namespace keyledger
