// Searches a list that the page holds, without regard to case or accents.

const plain = (words: string): string =>
  words.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

export function hasWords(search: string, fields: (string | null | undefined)[]): boolean {
  if (!search) return true;
  const all = plain(fields.join(' '));
  return plain(search).split(/\s+/).every((word) => all.includes(word));
}

// The same rule as on the server: such a long run is a secret, not a name, and must not be logged.
// Imported tokens may have no such run, so a false result doesn't make a text safe for a URL.
export function isToken(entered: string): boolean {
  return /[A-Za-z0-9_]{32}/.test(entered);
}
