#include "tools/keyledger/doctor/doctor_certificates.hpp"

#include "http/client/client_tls.hpp"
#include "http/server/tls.hpp"
#include "replication/net/certificates.hpp"
#include "replication/net/tls_files.hpp"

#include <openssl/ssl.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

using std::chrono::sys_seconds;

constexpr std::string_view how_to_reload = "systemctl reload keyledger (SIGHUP)";

// A setting that names certificates.
struct CertificateSetting {
    std::string subject;  // of the finding
    std::string file;
    CertificateUse use;
};

std::vector<CertificateSetting> certificate_settings(const Settings& settings) {
    const ClusterSettings& cluster = settings.cluster;
    std::vector<CertificateSetting> all{
        {"certificate", settings.tls_cert, CertificateUse::api},
        {"tls_client_ca", settings.tls_client_ca, CertificateUse::client_authority},
        {"peer_cert", cluster.peer_cert, CertificateUse::peer},
        {"peer_ca", cluster.peer_ca, CertificateUse::peer_authority}};
    std::erase_if(all, [](const CertificateSetting& setting) { return setting.file.empty(); });
    return all;
}

Result<std::vector<CertificateInUse>, std::string> certificates_in(
    const CertificateSetting& setting) {
    const CertificateFile read = read_certificates(setting.file);
    if (read.certificates.empty()) return read.problem;
    std::vector<CertificateInUse> found;
    found.reserve(read.certificates.size());
    for (const Certificate& one : read.certificates) found.push_back(describe(*one, setting.use));
    return found;
}

sys_seconds now_in_seconds() {
    return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
}

Finding judge_setting(const CertificateSetting& setting) {
    const auto read = certificates_in(setting);
    if (!read) return {Health::fail, setting.subject, read.error(), "check the file"};
    const std::vector<CertificateInUse>& found = *read;
    const auto first = std::ranges::min_element(found, {}, &CertificateInUse::ends);
    const sys_seconds now = now_in_seconds();
    Finding finding = judge_certificate(setting.file, first->begins, first->ends, now);
    finding.subject = setting.subject;
    // What another authority has signed stays good.
    const bool is_one_left =
        std::ranges::any_of(found, [now](const CertificateInUse& one) { return one.ends > now; });
    if (first->ends <= now && is_authority(setting.use) && is_one_left) {
        finding.health = Health::warn;
        finding.what = first->subject + " " + finding.what;
        finding.advice = "remove it from " + setting.file + ", then " + std::string(how_to_reload);
    }
    return finding;
}

// Whether certificate, key and authority fit together, as a start would find out.
std::optional<Finding> judge_identity(std::string subject, const TlsFiles& files) {
    if (files.certificate.empty() || files.key.empty()) return {};
    const TlsLoaded loaded = load_tls(files);
    if (loaded.context) return {};
    return Finding{Health::fail, std::move(subject), loaded.error,
                   "use a certificate and its own private key, as PEM files"};
}

// No: the certificate, or all authorities, have ended or are not good yet. It is no wonder then
// that the one is not trusted, and the dates are told by themselves.
bool is_time_good(const ssl_ctx_st& context) {
    const sys_seconds now = now_in_seconds();
    bool is_own_good = true, is_authority_good = false;
    for (const CertificateInUse& one :
         certificates_of(context, CertificateUse::peer, CertificateUse::peer_authority)) {
        const bool is_good = one.begins <= now && now < one.ends;
        if (one.use == CertificateUse::peer)
            is_own_good = is_own_good && is_good;
        else
            is_authority_good = is_authority_good || is_good;
    }
    return is_own_good && is_authority_good;
}

// Others judge the node's certificate by the same authorities.
std::optional<Finding> judge_peer_authority(const ClusterSettings& cluster) {
    if (cluster.peer_cert.empty() || cluster.peer_key.empty() || cluster.peer_ca.empty()) return {};
    const TlsLoaded loaded = load_tls({cluster.peer_cert, cluster.peer_key, cluster.peer_ca});
    if (!loaded.context) return {};
    STACK_OF(X509)* chain = nullptr;
    SSL_CTX_get0_chain_certs(loaded.context.get(), &chain);
    X509* const own = SSL_CTX_get0_certificate(loaded.context.get());
    for (const TlsRole role : {TlsRole::client, TlsRole::server}) {
        if (is_trusted(*loaded.context, *own, chain, role) || !is_time_good(*loaded.context))
            continue;
        return Finding{
            Health::fail, "peer_cert",
            "no CA in " + cluster.peer_ca + " has signed it for use between nodes",
            "have it signed for client and server use, or add its CA to peer_ca on all nodes"};
    }
    return {};
}

// A page of metrics may round the end.
constexpr std::chrono::hours end_rounding{1};

// The value of a label in a line of metrics.
std::string label_in(std::string_view line, const std::string& name) {
    const std::string before = name + "=\"";
    const std::size_t at = line.find(before);
    std::string value;
    if (at == line.npos) return value;
    for (std::size_t i = at + before.size(); i < line.size() && line[i] != '"'; ++i) {
        if (line[i] == '\\' && i + 1 < line.size()) ++i;
        value += line[i];
    }
    return value;
}

// What a server uses, as its page of metrics says.
std::vector<CertificateInUse> certificates_in_metrics(std::string_view metrics,
                                                      CertificateUse use) {
    const std::string family =
        "\nkeyledger_certificate_end_timestamp_seconds{use=\"" + std::string(to_text(use)) + "\"";
    std::vector<CertificateInUse> found;
    for (std::size_t at = 0; (at = metrics.find(family, at)) != metrics.npos; ++at) {
        const std::string line(metrics.substr(at + 1, metrics.find('\n', at + 1) - at - 1));
        const double seconds = std::strtod(line.c_str() + line.rfind(' ') + 1, nullptr);
        found.push_back(
            {.use = use,
             .subject = label_in(line, "subject"),
             .serial = label_in(line, ",serial"),
             .begins = {},
             .ends = sys_seconds(std::chrono::seconds(static_cast<long long>(seconds)))});
    }
    return found;
}

// Whether the server that was asked can be the one whose file this is. All nodes trust the same
// authorities, while each has a certificate of its own.
bool is_of_same_server(const CertificateSetting& setting,
                       const std::vector<CertificateInUse>& in_file,
                       const std::vector<CertificateInUse>& in_use) {
    return is_authority(setting.use) ||
           std::ranges::find(in_use, in_file.front().subject, &CertificateInUse::subject) !=
               in_use.end();
}

// The first one that ends, of those that `others` lacks.
std::optional<CertificateInUse> first_lacking(const std::vector<CertificateInUse>& certificates,
                                              const std::vector<CertificateInUse>& others) {
    std::optional<CertificateInUse> first;
    for (const CertificateInUse& one : certificates) {
        const bool is_there = std::ranges::any_of(others, [&one](const CertificateInUse& other) {
            return other.serial == one.serial &&
                   std::chrono::abs(other.ends - one.ends) < end_rounding;
        });
        if (!is_there && (!first || one.ends < first->ends)) first = one;
    }
    return first;
}

}  // namespace

Finding judge_certificate(std::string file, sys_seconds not_before, sys_seconds not_after,
                          sys_seconds now) {
    Finding finding{Health::ok, "certificate", "valid until " + date_text(not_after, now), {}};
    if (now >= not_after) {
        finding = {Health::fail, "certificate", "expired on " + date_text(not_after, now), {}};
    } else if (now < not_before) {
        return {Health::fail, "certificate",
                "is not valid before " + date_text(not_before, now) +
                    ", according to this machine's clock",
                "if the clock is wrong, correct it (`chronyc makestep`); otherwise renew " + file +
                    ", then " + std::string(how_to_reload)};
    } else if (not_after - now < certificate_ends_soon) {
        finding.health = Health::warn;
    }
    if (finding.health != Health::ok)
        finding.advice = "renew " + std::move(file) + ", then " + std::string(how_to_reload);
    return finding;
}

std::vector<Finding> look_at_certificates(const Settings& settings) {
    const ClusterSettings& cluster = settings.cluster;
    std::vector<Finding> findings;
    const auto add = [&findings](std::optional<Finding> finding) {
        if (finding) findings.push_back(std::move(*finding));
        return finding.has_value();
    };
    const bool is_api_wrong = add(judge_identity(
        "certificate", {settings.tls_cert, settings.tls_key, settings.tls_client_ca}));
    const bool is_peer_wrong =
        add(judge_identity("peer_cert", {cluster.peer_cert, cluster.peer_key, cluster.peer_ca})) ||
        add(judge_peer_authority(cluster));
    for (const CertificateSetting& setting : certificate_settings(settings)) {
        const bool is_told = (setting.use == CertificateUse::api && is_api_wrong) ||
                             (setting.use == CertificateUse::peer && is_peer_wrong);
        if (!is_told) findings.push_back(judge_setting(setting));
    }
    if (!has_system_authorities()) {
        findings.push_back(
            {Health::warn, "public CAs",
             "none found, so HTTPS calls to webhooks, witnesses and object stores will fail",
             "install the package ca-certificates, or set SSL_CERT_FILE to a PEM file"});
    }
    return findings;
}

std::vector<Finding> look_at_loaded_certificates(const Settings& settings,
                                                 std::string_view metrics) {
    std::vector<Finding> findings;
    for (const CertificateSetting& setting : certificate_settings(settings)) {
        const auto read = certificates_in(setting);
        if (!read) continue;
        const std::vector<CertificateInUse>& in_file = *read;
        const std::vector<CertificateInUse> in_use = certificates_in_metrics(metrics, setting.use);
        if (in_use.empty() || !is_of_same_server(setting, in_file, in_use)) continue;
        if (const auto old = first_lacking(in_use, in_file)) {
            findings.push_back({old->ends <= now_in_seconds() ? Health::fail : Health::warn,
                                setting.subject,
                                "the server still uses one that expires on " +
                                    date_text(old->ends, now_in_seconds()) + ", but " +
                                    setting.file + " has another",
                                std::string(how_to_reload)});
        } else if (const auto added = first_lacking(in_file, in_use)) {
            findings.push_back(
                {Health::warn, setting.subject,
                 "the server does not use " + added->subject + " from " + setting.file + " yet",
                 std::string(how_to_reload)});
        }
    }
    return findings;
}

}}  // namespace keyledger::tools
