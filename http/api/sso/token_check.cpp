#include "http/api/sso/token_check.hpp"

namespace keyledger { inline namespace http {

TokenCheckText describe_check(TokenCheck check) {
    switch (check) {
        case TokenCheck::code:
            return {"code", "The code was used, has expired or belongs to another sign-in.",
                    "El código ya se usó, venció o pertenece a otro inicio de sesión."};
        case TokenCheck::size:
            return {"size", "The token's size is above 64 KiB.", "El token supera los 64 KiB."};
        case TokenCheck::format:
            return {"format", "The token's format is not a signed JWT without critical extensions.",
                    "El token no es un JWT firmado sin extensiones críticas."};
        case TokenCheck::algorithm:
            return {"algorithm", "The token's algorithm (alg) is not RS256, PS256 or ES256.",
                    "El algoritmo del token (alg) no es RS256, PS256 ni ES256."};
        case TokenCheck::issuer:
            return {"issuer", "The issuer (iss) is missing or is not exactly the configured one.",
                    "Falta el emisor (iss) o no es exactamente el configurado."};
        case TokenCheck::key:
            return {"key", "The issuer has no usable key for the token's kid and alg.",
                    "El emisor no tiene ninguna clave utilizable para el kid y el alg del token."};
        case TokenCheck::signature:
            return {"signature", "The token's signature is invalid.",
                    "La firma del token no es válida."};
        case TokenCheck::audience:
            return {"audience", "The token's audience (aud) is not the configured one.",
                    "El destinatario del token (aud) no es el configurado."};
        case TokenCheck::authorized_party:
            return {"authorized_party", "The token's authorized party (azp) is another client.",
                    "La parte autorizada del token (azp) es otro cliente."};
        case TokenCheck::times:
            return {"times", "One of the token's times (exp, iat, nbf) is missing or not a number.",
                    "Una de las fechas del token (exp, iat, nbf) falta o no es un número."};
        case TokenCheck::expired:
            return {"expired", "The token has expired (exp). If it is new, check the clocks.",
                    "El token venció (exp). Si es nuevo, revise los relojes."};
        case TokenCheck::not_yet_valid:
            return {"not_yet_valid", "The token is not yet valid (nbf, iat). Check the clocks.",
                    "El token todavía no es válido (nbf, iat). Revise los relojes."};
        case TokenCheck::nonce:
            return {"nonce", "The token's nonce does not belong to this sign-in.",
                    "El nonce del token no pertenece a este inicio de sesión."};
        case TokenCheck::subject:
            return {"subject", "The token has no subject (sub).",
                    "El token no tiene sujeto (sub)."};
        case TokenCheck::userinfo:
            return {"userinfo", "The userinfo endpoint names another subject than the token.",
                    "El servicio userinfo indica un sujeto distinto al del token."};
    }
    return {};
}

}}  // namespace keyledger::http
