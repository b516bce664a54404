// Verifies the history of a key as the server proves it (docs/key-proofs.md), step by step. It uses
// nothing but SHA-256 and Ed25519 of the browser, and trusts nothing but the ledger's verifier key.

import { commitment, Entry, readEntry, Struct } from './entry';
import { Checkpoint, openCheckpoint } from './note';
import { Bytes, ensure, fromBase64, isInTree, isSame, leafHash, sha256 } from './tree';

/** What the server sends. Every member is checked before it is used. */
export interface ProofDocument {
  keyId: string;
  checkpoint: string;
  withUses: boolean;
  items: ProofItem[];
  leases?: ProofItem[];
  /** The event that has removed the key's oldest checks. */
  removal?: ProofItem;
  seal: ProofItem & { heads: SealedHead[] };
}
interface ProofItem {
  seq: number;
  entry: string;
  hashes: string[];
  disclosed?: { name: string; value: string; salt: string; row?: number }[];
}
interface SealedHead {
  keyId: string;
  position: number;
  revision: number;
  lastSeq: number;
  total: number;
  hashes: string[];
}

/** An event of the key, as the ledger has it. */
export interface ProvedEvent extends Entry {
  /** Whether a seal covers it: later events are true, but others could be missing there. */
  isSealed: boolean;
  /** Names, owners, reasons and addresses, by their names. */
  disclosed: ReadonlyMap<string, string>;
}

export interface ProvedHistory {
  /** Up to this event, none is missing. */
  completeUpTo: number;
  /** Whether the key existed then. */
  existed: boolean;
  events: ProvedEvent[]; // oldest first
  sealedAt: number; // in milliseconds since 1970
  /** Without checks, the proof covers only changes. */
  withChecks: boolean;
  /** Checks before the event `until` that the proof doesn't show, since a rule has removed them. */
  removed?: { checks: number; until: number };
  checkpoint: Checkpoint;
}

const BASE32 = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

export function parseKeyId(text: unknown): bigint {
  ensure(typeof text === 'string' && /^key_[0-7][0-9A-HJKMNP-TV-Z]{25}$/.test(text), 'format');
  return [...text.slice(4)].reduce(
    (number, letter) => (number << 5n) | BigInt(BASE32.indexOf(letter)),
    0n,
  );
}

export function formatKeyId(key: bigint): string {
  const digit = (_: unknown, i: number): number => Number((key >> BigInt(125 - 5 * i)) & 31n);
  return `key_${Array.from({ length: 26 }, digit)
    .map((value) => BASE32[value])
    .join('')}`;
}

function objects<T extends object>(value: T[] | undefined): T[] {
  const isObject = (item: unknown): boolean => typeof item === 'object' && item !== null;
  ensure(Array.isArray(value) && value.every(isObject), 'format');
  return value;
}

function count(value: number): number {
  ensure(Number.isSafeInteger(value) && value >= 0, 'format');
  return value;
}

function hashesOf({ hashes }: { hashes: string[] }): Bytes[] {
  ensure(Array.isArray(hashes), 'format');
  return hashes.map((hash) => fromBase64(hash, 32));
}

interface InLedger {
  entry: Entry;
  leaf: Bytes;
  disclosed: Map<string, string>;
}

/** Steps 2 and 6: the event is in the signed tree, and contains the hashes of what is disclosed. */
async function verifyItem(item: ProofItem, { size, root }: Checkpoint): Promise<InLedger> {
  const seq = count(item.seq);
  const bytes = fromBase64(item.entry);
  const leaf = await leafHash(bytes);
  ensure(await isInTree(seq, size, leaf, hashesOf(item), root), 'notInLog', seq);
  const entry = readEntry(bytes);
  ensure(entry.seq === seq, 'notInLog', seq);
  const disclosed = new Map<string, string>();
  for (const { name, value, salt, row } of objects(item.disclosed ?? [])) {
    ensure(typeof name === 'string' && typeof value === 'string', 'format', seq);
    const hash = await sha256(fromBase64(salt, 32), new TextEncoder().encode(value));
    ensure(isSame(hash, commitment(entry, name, row)), 'disclosed', seq);
    disclosed.set(row === undefined ? name : `${name} ${row}`, value);
  }
  return { entry, leaf, disclosed };
}

type State = Pick<SealedHead, 'revision' | 'lastSeq' | 'total'>;

/** What a row adds to the total. A charge counts no check, and adds 1. */
const countOf = (row: Struct): number => Math.max(row.bits(2, 32, 32), 1);

/** Step 4: each event continues where the one before it ended. */
class History implements State {
  revision = 0;
  lastSeq = 0;
  total = 0;
  removed?: { checks: number; until: number };
  private lastChange: Bytes = new Uint8Array();

  /** As long as checks before the event `removedUntil` may be missing. */
  constructor(
    private readonly key: bigint,
    private removedUntil?: number,
  ) {}

  /**
   * What the key had come to at its last removed check. From there on, everything must follow.
   */
  private takeUp(total: number, lastSeq: number): void {
    const until = this.removedUntil;
    this.removedUntil = undefined;
    if (until === undefined || total <= this.total) return;
    if (lastSeq !== this.lastSeq && !(lastSeq > this.lastSeq && lastSeq < until)) return;
    this.removed = { checks: total - this.total, until: Math.max(until, lastSeq) };
    [this.total, this.lastSeq] = [total, lastSeq];
  }

  /** The state at the seal. If no check is left that tells it, the key's head there does. */
  seal(head?: SealedHead): State {
    if (head) this.takeUp(head.total, head.lastSeq);
    const { revision, lastSeq, total } = this;
    return { revision, lastSeq, total };
  }

  add({ entry, leaf }: InLedger): void {
    const { seq } = entry;
    ensure(seq > this.lastSeq || (seq === 0 && this.revision === 0), 'broken', seq);
    if (entry.key === this.key) {
      ensure(entry.revision === this.revision + 1, 'broken', seq);
      ensure(isSame(entry.previous, this.lastChange), 'broken', seq);
      [this.revision, this.lastChange] = [entry.revision, leaf];
    } else {
      const rows = entry.type === 'KeysUsed' ? entry.body.structs(0) : [];
      const own = rows.filter((row) => row.key(0) === this.key);
      ensure(own.length > 0, 'broken', seq);
      if (this.removedUntil !== undefined && seq >= this.removedUntil) {
        this.takeUp(own[0].number(5) - countOf(own[0]), own[0].number(6));
      }
      own.forEach((row) => this.addChecks(row, seq));
    }
    this.lastSeq = seq;
  }

  private addChecks(row: Struct, seq: number): void {
    this.total += countOf(row);
    ensure(row.number(5) === this.total && row.number(6) === this.lastSeq, 'broken', seq);
  }
}

/** Step 4: before which event a rule has removed all checks. */
async function verifyRemoval(item: ProofItem, checkpoint: Checkpoint): Promise<number> {
  const { entry } = await verifyItem(item, checkpoint);
  const [details, until] = [entry.body.number(0), entry.body.number(1)];
  const isOfChecks = entry.type === 'DetailsRemoved' && details === 0 && until <= entry.seq;
  ensure(isOfChecks, 'incomplete', entry.seq);
  return until;
}

/** Step 5: what the seal says about a key, as proved by the tree of all keys. */
async function verifyHead(head: SealedHead, keys: number, root: Bytes): Promise<bigint> {
  const key = parseKeyId(head.keyId);
  const entry = new DataView(new ArrayBuffer(40));
  [key >> 64n, key, head.revision, head.lastSeq, head.total].forEach((value, i) =>
    entry.setBigUint64(
      8 * i,
      typeof value === 'bigint' ? BigInt.asUintN(64, value) : BigInt(count(value)),
    ),
  );
  const leaf = await leafHash(new Uint8Array(entry.buffer));
  const isSealed = await isInTree(count(head.position), keys, leaf, hashesOf(head), root);
  ensure(isSealed, 'seal');
  return key;
}

/** Whether there is no room for the key between its neighbors in the tree of all keys. */
function isAbsent(key: bigint, found: bigint[], heads: SealedHead[], keys: number): boolean {
  if (heads.length === 0) return keys === 0;
  const [first, second] = heads;
  if (heads.length === 2) {
    return found[0] < key && key < found[1] && second.position === first.position + 1;
  }
  return (
    heads.length === 1 &&
    (key < found[0] ? first.position === 0 : key > found[0] && first.position === keys - 1)
  );
}

/** Lets the page respond. A short digest is ready at once, so waiting for it isn't enough. */
function pause(): Promise<void> {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      port1.close();
      resolve();
    };
    port2.postMessage(null);
  });
}

async function* verifyItems(
  items: ProofItem[],
  checkpoint: Checkpoint,
): AsyncGenerator<InLedger, void> {
  let started = performance.now();
  for (const item of items) {
    yield await verifyItem(item, checkpoint);
    if (performance.now() - started < 8) continue;
    await pause();
    started = performance.now();
  }
}

/** Throws a ProofError if anything doesn't match. `keyId` is the key that was asked for. */
export async function verifyKeyProof(
  document: ProofDocument,
  keyId: string,
  verifierKey: string,
): Promise<ProvedHistory> {
  ensure(document.keyId === keyId, 'otherKey');
  const key = parseKeyId(keyId);
  const withChecks = document.withUses === true;
  const checkpoint = await openCheckpoint(document.checkpoint, verifierKey);

  const [sealItem] = objects([document.seal]);
  const { entry: seal } = await verifyItem(sealItem, checkpoint);
  ensure(seal.type === 'StreamHeadsSealed', 'seal', seal.seq);
  const [keys, completeUpTo, root] = [seal.body.number(0), seal.body.number(1), seal.body.bytes(0)];
  ensure(completeUpTo < seal.seq, 'seal', seal.seq);

  const heads = objects(sealItem.heads);
  const found = await Promise.all(heads.map((head) => verifyHead(head, keys, root)));
  const removedUntil =
    document.removal && (await verifyRemoval(objects([document.removal])[0], checkpoint));
  ensure(completeUpTo + 1 >= (removedUntil ?? 0), 'incomplete');

  const history = new History(key, removedUntil);
  const ownHead = withChecks && found.length === 1 && found[0] === key ? heads[0] : undefined;
  let sealed: State | undefined;
  const events: ProvedEvent[] = [];
  for await (const item of verifyItems(objects(document.items), checkpoint)) {
    const isSealed = item.entry.seq <= completeUpTo;
    if (!isSealed) sealed ??= history.seal(ownHead);
    history.add(item);
    events.push({ ...item.entry, isSealed, disclosed: item.disclosed });
  }
  sealed ??= history.seal(ownHead);
  for await (const { entry } of verifyItems(objects(document.leases ?? []), checkpoint)) {
    const isLease = entry.type === 'QuotaLeased' || entry.type === 'QuotaReturned';
    ensure(isLease && entry.body.key(0) === key, 'lease', entry.seq);
  }

  const existed = sealed.revision > 0;
  if (existed) {
    ensure(found.length === 1 && found[0] === key, 'incomplete');
    const [head] = heads;
    ensure(head.revision === sealed.revision, 'incomplete');
    const isWhole = head.lastSeq === sealed.lastSeq && head.total === sealed.total;
    ensure(isWhole || !withChecks, 'incomplete');
  } else {
    ensure(isAbsent(key, found, heads, keys), 'incomplete');
  }
  return {
    completeUpTo,
    existed,
    events,
    sealedAt: seal.time,
    withChecks,
    removed: history.removed,
    checkpoint,
  };
}
