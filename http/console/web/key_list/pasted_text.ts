// Finds the IDs and tokens in pasted text, whatever separates them.

import { hasOwnToken } from '../search';
import type { Key } from '../types';

export interface Missing {
  line: number;
  // Never a whole token: a mistyped one is still nearly the secret.
  shown: string;
}

export interface Matches<Item> {
  keys: Item[];
  missing: Missing[];
  repeated: number;
  ignored: number;
}

const longest = 8192;
const idForm = /^key_[0-9a-z]{26}$/i;
const ownForm = /^key_[0-9a-z]{26}$|_[0-9a-z]{32,}$/i;
const betweenWords = /\\[nrt]|[^!-~]|[,;"'`<>()[\]{}]/;
// Imported tokens may contain punctuation, as "12|abc" or Base64 do, so only the server's answer
// tells whether a sign separates two entries. The finest split comes first.
const withinWords = [/\W/, /[^\w-]/, /[^\w.+/=~-]/];

const split = (words: string, at: RegExp): string[] =>
  words
    .split(at)
    .filter((part) => /\w/.test(part))
    .map((part) => (idForm.test(part) ? `key_${part.slice(4)}` : part));

const readingsOf = (word: string): string[][] => [
  ...withinWords.map((at) => split(word, at)),
  [word],
];

const couldBeKey = (part: string): boolean =>
  /^key_\d/i.test(part) || (part.length >= 16 && !/^\d{4}-\d\d-\d\dT/.test(part));

function shortened(part: string): string {
  if (part.length < 8 || /^key_\w{0,27}$/i.test(part)) return part;
  return `${part.slice(0, Math.min(12, part.length / 3))}…`;
}

// Tells a list from a search for a name or for one token.
export function isList(entered: string): boolean {
  // Lists go to the server, so a stray character must not turn one of our tokens into two entries.
  if (hasOwnToken(entered) && /^([a-z\d]{1,16}_){2}.{47,48}$/.test(entered.trim())) return false;
  const isRandom = (part: string): boolean => part.length >= 20 && /\d/.test(part);
  return (
    /[\r\n]/.test(entered.trim()) ||
    split(entered, /\W/).filter((part) => ownForm.test(part)).length > 1 ||
    split(entered, betweenWords).filter(couldBeKey).filter(isRandom).length > 1
  );
}

// The texts that the server has to look up.
export function candidatesOf(pasted: string): string[] {
  const all = split(pasted, betweenWords).flatMap((word) => readingsOf(word).flat());
  return [...new Set(all)].filter((part) => part.length <= longest);
}

// The reading that finds the most keys.
function entriesOf(word: string, known: ReadonlyMap<string, unknown>): string[] {
  const readings = readingsOf(word);
  const hits = readings.map((parts) => parts.filter((part) => known.has(part)).length);
  const best = Math.max(...hits);
  const isSplit = best > 0 || readings[0].some((part) => ownForm.test(part));
  return isSplit ? readings[hits.indexOf(best)] : [word];
}

// A table of keys has these beside each ID, and some of them look like IDs or tokens.
function detailsOf(key: Partial<Key> | undefined): string[] {
  if (!key) return [];
  const { name, owner, environment, account, plan, scopes, health } = key;
  const own = [name, owner, environment, plan, scopes, key.allowedIps, key.allowedOrigins];
  return split([...own, account, health?.account?.name, health?.state].join(), betweenWords);
}

export function matchesOf<Item extends Partial<Key> & { id: string }>(
  pasted: string,
  known: ReadonlyMap<string, Item>,
): Matches<Item> {
  const keys = new Map<string, Item>();
  const missing: Missing[] = [];
  let [hits, ignored] = [0, 0];
  pasted.split(/\r\n?|\n/).forEach((line, index) => {
    const entries = split(line, betweenWords).flatMap((word) => entriesOf(word, known));
    // Short words beside a key are other columns. On a line without one, they may be a broken key.
    const hasKey = entries.some((entry) => known.has(entry) || couldBeKey(entry));
    const isHeading = index === 0 && /\b(id|key|token)s?\b/i.test(line) && !/\d/.test(line);
    if (!hasKey && !isHeading && entries.length > 0) {
      missing.push({ line: index + 1, shown: entries.map(shortened).join(' ') });
      return;
    }
    const details = new Set(entries.flatMap((entry) => detailsOf(known.get(entry))));
    for (const entry of entries) {
      const key = known.get(entry);
      if (key) {
        keys.set(key.id, key);
        hits += 1;
      } else if (!couldBeKey(entry) || details.has(entry)) ignored += 1;
      else missing.push({ line: index + 1, shown: shortened(entry) });
    }
  });
  return { keys: [...keys.values()], missing, repeated: hits - keys.size, ignored };
}
