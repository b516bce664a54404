// Reads the token from the usual headers, and from the further places that `tokenFrom` names.
import type { Incoming } from "./incoming.js";

/** As in a workspace's `tokenFrom`. `Authorization` needs a `scheme`. */
export type TokenPlace = { header: string; scheme?: string | undefined } | { query: string };

type Found = string | null | undefined;

const TOKEN_MAX = 4096;
const PLACES_MAX = 8;
const NOT_A_TOKEN = "<malformed>";
const HTTP_NAME = /^[\w!#$%&'*+.^`|~-]+$/;

/** @internal */
export class TokenPlaces {
  /** The further headers, as the application spelled them. */
  readonly headerNames: string[] = [];
  readonly #headers: { name: string; hasScheme: boolean; read: (value: string) => Found }[] = [];
  readonly #parameters: string[] = [];

  constructor(places: readonly TokenPlace[]) {
    if (!Array.isArray(places) || places.length > PLACES_MAX) {
      throw new TypeError(`tokenFrom must be a list of at most ${PLACES_MAX} places`);
    }
    for (const place of places) this.#add(place);
  }

  // As on /v1/authorize, a token may be repeated, but two different ones are malformed.
  inHeaders({ header }: Incoming): string {
    let token = sole(inList(header("authorization"), bearerIn), inList(header("x-api-key"), whole));
    for (const { name, read } of this.#headers) token = sole(token, inList(header(name), read));
    return token;
  }

  /** Adds the query's tokens to that of the headers. */
  withQuery(token: string, { request }: Incoming): string {
    if (this.#parameters.length === 0) return token;
    // URLSearchParams would read the + of a base64 key as a space, and hide bad escapes.
    for (const pair of /^[^?#]*\?([^#]*)/.exec(request.url ?? "")?.[1]!.split("&") ?? []) {
      const at = pair.indexOf("=");
      if (at < 0 || !this.#parameters.includes(decoded(pair.slice(0, at)) ?? "")) continue;
      token = sole(token, decoded(pair.slice(at + 1)) ?? NOT_A_TOKEN);
    }
    return token;
  }

  #add(place: Record<string, unknown> | undefined): void {
    const { header, scheme, query, ...others } = place ?? {};
    const given = [header, scheme, query].filter((value) => value !== undefined && value !== null);
    const isKnown = Object.keys(others).length === 0;
    if (isKnown && given.length === 1 && query && typeof query === "string") {
      this.#parameters.push(query);
      return;
    }
    if (!isKnown || !isName(header) || given.length !== (isName(scheme) ? 2 : 1)) {
      throw new TypeError("a place in tokenFrom must be {header}, {header, scheme} or {query}");
    }
    const name = header.toLowerCase();
    if (name === "authorization" && !scheme) {
      throw new TypeError("Authorization needs a scheme in tokenFrom");
    }
    if (name === "origin" || name === "referer") {
      throw new TypeError(`${header} can't be in tokenFrom, because it is sent as the origin`);
    }
    // Such a header would always hold two different tokens.
    const hasScheme = isName(scheme);
    const known = [{ name: "x-api-key", hasScheme: false }, ...this.#headers];
    if (known.some((other) => other.name === name && other.hasScheme !== hasScheme)) {
      throw new TypeError(`tokenFrom reads ${header} both with and without a scheme`);
    }
    if (hasScheme && scheme.toLowerCase() === "basic") {
      console.warn("keyledger: tokenFrom doesn't decode Basic credentials: use the option token");
    }
    this.headerNames.push(header);
    this.#headers.push({ name, hasScheme, read: hasScheme ? after(scheme) : whole });
  }
}

/** @internal */
export function bounded(token: string): string {
  return token.length > TOKEN_MAX ? NOT_A_TOKEN : token;
}

function isName(value: unknown): value is string {
  return typeof value === "string" && HTTP_NAME.test(value);
}

function whole(value: string): string {
  return value;
}

function bearerIn(value: string): Found {
  return /^bearer +(.+)$/i.exec(value)?.[1];
}

function after(scheme: string): (value: string) => Found {
  const pattern = new RegExp(`^${scheme.replace(/\W/g, "\\$&")} +(.+)$`, "i");
  return (value) => pattern.exec(value)?.[1];
}

function sole(one: Found, other: Found): string {
  return one && other && one !== other ? NOT_A_TOKEN : one || other || "";
}

// Runtimes join repeated headers with a comma and a space.
function inList(joined: Found, read: (value: string) => Found): Found {
  if (!joined?.includes(", ")) return joined && read(joined);
  return joined.split(", ").map(read).reduce(sole);
}

function decoded(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}
