// Searches a list that the page holds, without regard to case or accents.

const plain = (words: string): string =>
  words.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

export function hasWords(search: string, fields: (string | null | undefined)[]): boolean {
  if (!search) return true;
  const all = plain(fields.join(' '));
  return plain(search).split(/\s+/).every((word) => all.includes(word));
}

// Our tokens are `prefix_tag_hint_secret`, with a hint of 8 characters and a secret of 38.
const ownShapes = [
  /_[a-z\d]+_[a-z\d]{8}_([a-z\d]{0,15}.)?[a-z\d]{16}/i, // the secret may be mistyped or cut off
  /_.{7,26}_[a-z\d]{38}\b/i, // a mistake before the secret
  /_[a-z\d]+_[a-z\d]{8}.?[a-z\d]{38}\b/i, // a mistake in the last underscore
];

// Also true for a token with a typing error, which is still nearly the secret.
export function hasOwnToken(entered: string): boolean {
  return ownShapes.some((shape) => shape.test(entered));
}

// The same rule as on the server: such a long run is a secret, not a name, and must not be logged.
// Imported tokens may have no such run, so a false result doesn't make a text safe for a URL.
export function isToken(entered: string): boolean {
  return /[A-Za-z0-9_]{32}/.test(entered) || hasOwnToken(entered);
}
