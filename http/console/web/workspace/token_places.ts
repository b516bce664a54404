// A workspace's `tokenFrom` as one line, in the spelling of the flag --token-from.

import type { TokenLocation } from '../schema';

const wordsOf = (line: string): string[] => line.split(/[\s,]+/).filter(Boolean);

function placeOf(word: string): TokenLocation | null {
  const [, header, scheme, query] =
    /^(?:header:([^:]+)(?::([^:]+))?|query:([^:]+))$/.exec(word) ?? [];
  return header || query ? { header, scheme, query } : null;
}

export const lineOf = (places: TokenLocation[]): string =>
  places
    .map(({ header, scheme, query }) =>
      query ? `query:${query}` : ['header', header, scheme].filter(Boolean).join(':'),
    )
    .join(', ');

export const arePlaces = (line: string): boolean => wordsOf(line).every(placeOf);

export const placesOf = (line: string): TokenLocation[] =>
  wordsOf(line).flatMap((word) => placeOf(word) ?? []);
