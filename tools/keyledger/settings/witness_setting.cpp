#include "tools/keyledger/settings/witness_setting.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t url_bytes_max = 1024;

// False where it is no URL of a server, with a path or without one.
bool read_url(std::string_view text, WitnessSetting& witness) {
    while (text.ends_with('/')) text.remove_suffix(1);
    auto server = parse_prefixed_url(text);
    if (text.size() > url_bytes_max || !server || server->scheme == UrlScheme::unix_socket)
        return false;
    witness.server = std::move(*server);
    witness.url = text;
    return true;
}

}  // namespace

Result<WitnessSetting, std::string_view> parse_witness(std::string_view text) {
    const std::size_t space = text.find(' ');
    if (space == text.npos) return "must be a verifier key, a space and a URL";
    const auto key = parse_verifier_key(text.substr(0, space));
    if (!key)
        return "has no valid verifier key: the witness's operator publishes it, as NAME+ID+KEY";
    if (key->type != SignatureType::cosignature_v1)
        return "has the verifier key of a log, not of a witness";
    WitnessSetting witness{*key, {}, {}};
    if (!read_url(text.substr(space + 1), witness))
        return "must end in an http:// or https:// URL, without a query";
    return witness;
}

std::string_view witness_problem(std::string_view text) {
    const auto witness = parse_witness(text);
    return witness ? "" : witness.error();
}

}}  // namespace keyledger::tools
