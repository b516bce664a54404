// Hashes and inclusion proofs of RFC 9162: whether an entry is in a tree with a known root.

export type Bytes = Uint8Array;

/** What is wrong with a proof, and in which event. The texts have a sentence for each fault. */
export type Fault =
  | 'format'
  | 'encoding'
  | 'newer'
  | 'signature'
  | 'otherLog'
  | 'notInLog'
  | 'disclosed'
  | 'broken'
  | 'otherKey'
  | 'seal'
  | 'incomplete'
  | 'lease'
  | 'range'
  | 'notAsAsked'
  | 'pageOfOtherKey'
  | 'pageRepeated'
  | 'pageAfterLast'
  | 'pageMissing'
  | 'pageOfOtherProof'
  | 'lastPageMissing'
  | 'verifierKey';

export class ProofError extends Error {
  constructor(
    readonly fault: Fault,
    readonly event?: number,
    readonly page?: number,
    readonly line?: number,
  ) {
    super(event === undefined ? fault : `${fault}, event ${event}`);
  }
}

export function ensure(holds: unknown, fault: Fault, event?: number): asserts holds {
  if (!holds) throw new ProofError(fault, event);
}

/** Base64 has several spellings for the same bytes; only the standard one counts. */
export function fromBase64(text: unknown, size?: number): Bytes {
  ensure(typeof text === 'string' && /^[A-Za-z0-9+/]*={0,2}$/.test(text), 'format');
  ensure(text.length % 4 === 0, 'format');
  const binary = atob(text);
  ensure(btoa(binary) === text && (size ?? binary.length) === binary.length, 'format');
  // Uint8Array.from() takes ten times as long, and a long proof has 20,000 hashes.
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; i++) bytes[i] = binary.charCodeAt(i);
  return bytes;
}

export function isSame(left: Bytes, right: Bytes): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) if (left[i] !== right[i]) return false;
  return true;
}

export function join(...parts: Bytes[]): Bytes {
  const all = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let end = 0;
  for (const part of parts) {
    all.set(part, end);
    end += part.length;
  }
  return all;
}

export async function sha256(...parts: Bytes[]): Promise<Bytes> {
  return new Uint8Array(await crypto.subtle.digest('SHA-256', join(...parts)));
}

export const leafHash = (entry: Bytes): Promise<Bytes> => sha256(Uint8Array.of(0), entry);

// The node that was last computed at each distance from the root. The paths of consecutive events
// share their upper nodes, so this saves most of the hashing of a long proof.
const recentNodes: { left: Bytes; right: Bytes; hash: Bytes }[] = [];

async function nodeHash(left: Bytes, right: Bytes, depth: number): Promise<Bytes> {
  const recent = recentNodes[depth];
  if (recent && isSame(recent.left, left) && isSame(recent.right, right)) return recent.hash;
  const hash = await sha256(Uint8Array.of(1), left, right);
  recentNodes[depth] = { left, right, hash };
  return hash;
}

/** Whether the hashes lead from leaf number `index` to the root of a tree with `size` leaves. */
export async function isInTree(
  index: number,
  size: number,
  leaf: Bytes,
  hashes: Bytes[],
  root: Bytes,
): Promise<boolean> {
  if (index >= size) return false;
  // Numbers can exceed 32 bits, so this divides instead of shifting.
  const half = (number: number): number => Math.floor(number / 2);
  let last = size - 1;
  let hash = leaf;
  let depth = hashes.length;
  for (const other of hashes) {
    depth--;
    if (last === 0) return false;
    if (index % 2 === 1 || index === last) {
      hash = await nodeHash(other, hash, depth);
      while (index !== 0 && index % 2 === 0) [index, last] = [half(index), half(last)];
    } else {
      hash = await nodeHash(hash, other, depth);
    }
    [index, last] = [half(index), half(last)];
  }
  return last === 0 && isSame(hash, root);
}
