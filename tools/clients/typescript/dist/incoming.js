// Reads the token, origin and address of a client's request. Whatever the client sends, the result
// is acceptable to /v1/verify, so bad input gets a denial and not an error.
const TOKEN_MAX = 4096;
const ORIGIN_MAX = 1024;
const NOT_A_TOKEN = "<malformed>";
const METHOD_OVERRIDES = ["x-http-method-override", "x-http-method", "x-method-override"];
const IPV4 = /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/;
export function tokenOf({ header }) {
    const bearer = /^bearer +(.+)$/i.exec(header("authorization") ?? "")?.[1];
    const plain = header("x-api-key");
    // As on /v1/authorize, two different tokens are malformed.
    return bearer && plain && bearer !== plain ? NOT_A_TOKEN : bearer || plain || "";
}
export function bounded(token) {
    return token.length > TOKEN_MAX ? NOT_A_TOKEN : token;
}
export function isPreflight({ method, header }) {
    // A request that names another method is no preflight: the application might obey that header.
    if (METHOD_OVERRIDES.some((name) => typeof header(name) === "string"))
        return false;
    return method === "OPTIONS" && Boolean(header("access-control-request-method"));
}
export function originOf({ header }) {
    // The path and query of a Referer aren't needed, and may be private.
    const origin = header("origin") || /^[^/]*\/\/[^/?#]*/.exec(header("referer") ?? "")?.[0];
    return origin && origin.length <= ORIGIN_MAX ? origin : null;
}
export function addressOf({ header, peer }, proxies) {
    const forwarded = header("x-forwarded-for");
    // Each proxy appends its peer; anything further left comes from the client.
    if (proxies > 0)
        return parseAddress(forwarded?.split(",").at(-proxies));
    // Behind an undeclared proxy the peer is that proxy, whose address must not satisfy allowedIps.
    return (forwarded ?? header("forwarded") ?? null) === null ? parseAddress(peer) : null;
}
function parseAddress(text = "") {
    const address = text.trim().replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, "$1$2");
    if (IPV4.test(address))
        return address;
    if (!/^[\da-f:.]+$/i.test(address))
        return null;
    try {
        return new URL(`http://[${address}]`).hostname.slice(1, -1);
    }
    catch {
        return null;
    }
}
