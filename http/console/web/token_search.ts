// Finds the key of a token that somebody has entered.

import { useEffect, useRef, useState } from 'react';
import { call } from './api';
import { hasOwnToken, isToken } from './search';
import { typed } from './typed_filters';
import type { FoundTokens } from './types';

export type Found = Pick<FoundTokens['items'][number], 'key' | 'secretVersion' | 'tokenStatus'> & {
  // The text itself went to the server, and not only its digest.
  wasSent?: boolean;
};

async function digestOf(token: string): Promise<string> {
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(token));
  const hex = [...new Uint8Array(digest)].map((byte) => byte.toString(16).padStart(2, '0'));
  return `sha256:${hex.join('')}`;
}

// The whole text, and each part that may be a token by itself: people paste lines of logs. The
// coarser splits keep the punctuation of tokens such as Base64.
function candidates(entered: string): string[] {
  const parts = [/[\s"'`,;]+/, /[\s"'`,;&?]+|=(?=[\w+/])/, /[\s"'`=:,;<>()&?]+/]
    .flatMap((separator) => entered.split(separator))
    .filter((part) => part.length >= 8)
    .sort((one, other) => other.length - one.length);
  return [...new Set([entered, ...parts])].slice(0, 100);
}

// No digest finds a key that still has another system's hash. With `maySend`, the text then goes to
// the server in a body, unless it holds one of our tokens: those always have a digest.
export async function findToken(
  entered: string,
  signal: AbortSignal,
  maySend = false,
): Promise<Found> {
  const ask = async (body: unknown): Promise<FoundTokens> =>
    (await call<FoundTokens>('tokens:find', { method: 'POST', reads: true, body, signal })).body;
  const first = ({ items }: FoundTokens): Found => items.find(({ key }) => key) ?? { key: null };
  const tokens = candidates(entered);
  const byDigest = await ask({ digests: await Promise.all(tokens.map(digestOf)) });
  const sends = maySend && byDigest.needsTokens && !hasOwnToken(entered);
  if (first(byDigest).key || !sends) return first(byDigest);
  return { ...first(await ask({ tokens })), wasSent: true };
}

interface TokenSearch {
  // The entered text, if it is a token.
  token: string;
  search: (entered: string) => void;
  clear: () => void;
}

// For a field that takes names and tokens. Only the server can tell an imported token from a name,
// so each text is looked up first, and goes to `onName` if no key has it.
export function useTokenSearch(onName: (filter: { q: string }) => void): TokenSearch {
  const [token, setToken] = useState('');
  const running = useRef<AbortController>();
  // Other filters may change during the lookup.
  const latest = useRef(onName);
  latest.current = onName;
  useEffect(() => () => running.current?.abort(), []);

  const search = async (entered: string): Promise<void> => {
    running.current?.abort();
    if (isToken(entered)) return setToken(entered);
    running.current = new AbortController();
    const { signal } = running.current;
    // Names stay searchable if the lookup fails, since that search uses no URL either.
    const found = entered ? await findToken(entered, signal, true).catch(() => null) : null;
    if (signal.aborted) return;
    if (found?.key) return setToken(entered);
    latest.current(typed({ q: entered }));
    setToken('');
  };
  return { token, search, clear: () => setToken('') };
}
