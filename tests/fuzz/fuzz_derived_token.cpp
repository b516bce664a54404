// Feeds any text to the readers of derived tokens and of the token endpoint. Run by libFuzzer.

#include "http/api/oauth/token_form.hpp"
#include "ledger/values/derived_token.hpp"
#include "tests/fuzz/require.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { namespace {

// Claims survive signing, and a change of one bit spoils the token.
void check_signing(const DerivedClaims& claims, std::size_t place) {
    static const TokenSigner signer(Digest{1});
    std::string token = signer.sign(claims);
    if (token.size() > derived_token_bytes_max) return;
    require(verify_derived_token(token, signer.public_key()) == claims);
    require(find_derived_tokens("Bearer%20" + token + ".x") == std::vector{token});
    token[place % token.size()] ^= 1;
    require(!verify_derived_token(token, signer.public_key()));
}

void check(std::string_view input) {
    const std::size_t place = std::hash<std::string_view>()(input);
    if (const auto claims = parse_derived_claims(to_base64url(input)))
        check_signing(*claims, place);
    const std::string text = std::string(derived_token_lead).append(input);
    require(!verify_derived_token(text, Digest{1}));
    for (const std::string& token : find_derived_tokens(text)) require(!claims_part(token).empty());

    // The second line is the user name and password.
    const std::size_t end = input.find('\n');
    const std::string basic =
        end == std::string_view::npos ? "" : "Basic " + to_base64(input.substr(end + 1));
    const auto parsed = parse_token_form(input.substr(0, end), basic);
    const auto* form = std::get_if<TokenRequest>(&parsed);
    if (!form) return;
    require(form->expires_in.count() > 0 && form->origin.find('*') == std::string::npos);
    check_signing({.scopes = form->scopes,
                   .resource = form->resource ? form->resource->id : "",
                   .origin = form->origin},
                  place);
}

}}  // namespace keyledger

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    keyledger::check({reinterpret_cast<const char*>(data), size});
    return 0;
}
