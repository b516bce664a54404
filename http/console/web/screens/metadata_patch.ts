// Turns edited metadata into a JSON merge patch (RFC 7396). Untouched fields stay out of it, so the
// server keeps them exactly, even numbers that JavaScript can't represent.

type Fields = Record<string, unknown>;
export type MetadataFault = 'syntax' | 'inexact';

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function difference(before: unknown, after: unknown): unknown {
  if (!isObject(before) || !isObject(after)) return after ?? null;
  const [old, next] = [before, after].map((fields) => new Map(Object.entries(fields)));
  return Object.fromEntries(
    [...new Set([...old.keys(), ...next.keys()])]
      .filter((name) => JSON.stringify(old.get(name)) !== JSON.stringify(next.get(name)))
      .map((name) => [name, difference(old.get(name), next.get(name))]),
  );
}

// Undefined if nothing has changed, which keeps the member out of a request.
export const changesOf = (before: unknown, after: unknown): unknown =>
  JSON.stringify(before) === JSON.stringify(after) ? undefined : difference(before, after);

function isExact(value: unknown): boolean {
  if (typeof value === 'object') return Object.values(value ?? {}).every(isExact);
  if (typeof value !== 'number' || Number.isSafeInteger(value)) return true;
  return Math.abs(value) < 1e15 && Number(value.toPrecision(15)) === value;
}

export function metadataPatch(before: unknown, edited: string): { patch: unknown } | MetadataFault {
  let after: unknown;
  try {
    after = JSON.parse(edited.trim() || 'null');
  } catch {
    return 'syntax';
  }
  if (after !== null && !isObject(after)) return 'syntax';
  const patch = difference(before, after);
  return isExact(patch) ? { patch } : 'inexact';
}
