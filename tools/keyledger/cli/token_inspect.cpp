#include "tools/keyledger/cli/token_inspect.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/base62.hpp"
#include "ledger/base/crc.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/values/derived_token.hpp"
#include "ledger/values/secret.hpp"

#include <optional>

namespace keyledger { inline namespace tools {

namespace {

std::string_view trimmed(std::string_view text) {
    constexpr std::string_view white = " \t\r\n";
    const std::size_t begin = text.find_first_not_of(white);
    if (begin == std::string_view::npos) return {};
    return text.substr(begin, text.find_last_not_of(white) - begin + 1);
}

TokenReport report(const TokenParts& parts, bool is_whole) {
    TokenReport out{.text = {}, .is_whole = is_whole, .json = json_object()};
    const auto add = [&out](std::string_view name, std::string_view value, const char* note = "") {
        constexpr std::size_t name_width = 10;
        out.text.append(name).append(name_width - name.size(), ' ');
        out.text.append(value).append(note).append("\n");
        add_member(out.json, name, json_text(std::string(value)));
    };
    add("prefix", parts.prefix);
    add("tag", parts.tag);
    add("hint", parts.hint);
    if (is_whole) {
        add("checksum", "correct");
    } else {
        add("checksum", "wrong", ": the token was mistyped or changed");
    }
    if (parts.prefix == "kl" && parts.tag == "edge") add("kind", "edge group token");
    return out;
}

TokenReport report(const DerivedClaims& claims) {
    TokenReport out{.text = {}, .is_whole = true, .json = json_object()};
    const auto add = [&out](std::string_view name, const std::string& value) {
        constexpr std::size_t name_width = 11;
        if (value.empty()) return;
        out.text.append(name).append(name_width - name.size(), ' ');
        out.text.append(escape_controls(value)).append("\n");
        add_member(out.json, name, json_text(value));
    };
    add("kind", "derived token");
    add("id", claims.id);
    add("keyId", to_text(claims.key));
    add("workspace", claims.workspace);
    add("scope", claims.scope());
    add("resource", claims.resource);
    add("origin", claims.origin);
    add("issuer", claims.issuer);
    add("issuedAt", to_rfc3339(claims.issued_at));
    add("expiresAt", to_rfc3339(claims.expires_at));
    add("signature", "not checked");
    return out;
}

}  // namespace

TokenReport inspect(std::string_view text) {
    const std::string_view token = trimmed(text);
    if (const std::optional<TokenParts> parts = inspect_token(token)) {
        return report(*parts, true);
    }
    if (const auto claims = parse_derived_claims(claims_part(token))) return report(*claims);
    if (token.size() <= checksum_characters) return {};
    // With the right checksum, a token that was mistyped is one; anything else still is none.
    std::string mended(token.substr(0, token.size() - checksum_characters));
    mended += base62_of_u32(crc32(mended));
    const std::optional<TokenParts> parts = inspect_token(mended);
    if (!parts || !is_base62(token.substr(token.size() - checksum_characters))) return {};
    return report(*parts, false);
}

}}  // namespace keyledger::tools
