// Verifies the history of a key as the server proves it (docs/contributing/key-proofs.md), step by
// step. It uses nothing but SHA-256 and Ed25519 of the browser, and trusts nothing but the ledger's
// verifier key.

import { Chain, Period, State } from './chain';
import { commitment, Entry, eventIn, readEntry } from './entry';
import { Checkpoint, openCheckpoint } from './note';
import {
  Bytes,
  ensure,
  Fault,
  fromBase64,
  isInTree,
  isSame,
  leafHash,
  ProofError,
  sha256,
} from './tree';

/** What the server sends. Every member is checked before it is used. */
export type ProofPage = ProofDocument | NumberedPage;
/** A proof that fits in one response. */
export type ProofDocument = Anchor & Events;
interface NumberedPage extends Events {
  page: number;
  size: number;
  anchor?: Anchor & { range?: Range };
  previous: string;
  nextCursor: string | null;
}
interface Events {
  keyId: string;
  items: ProofItem[];
  leases?: ProofItem[];
}
interface Anchor {
  checkpoint: string;
  withUses: boolean;
  /** The event that has removed the key's oldest checks. */
  removal?: ProofItem;
  seal: ProofItem & { heads: SealedHead[]; datedBy?: ProofItem };
  plans?: ProvedPlan[];
}
interface ProvedPlan {
  head: SealedHead;
  items: ProofItem[];
}
interface Range {
  since: string | null;
  until: string | null;
  horizon: ProofItem;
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
  /** The newest events, as many as the caller wants to keep. The oldest of them comes first. */
  events: ProvedEvent[];
  /** The sealed events of the key's plans. */
  planEvents: ProvedEvent[];
  /** The key is or was in these accounts. Only their own proofs show their suspensions. */
  accounts: string[];
  changes: number;
  /** The checks that the seal covers, within `period`. */
  checks: number;
  /** If it is set, the proof says nothing about checks outside this range. */
  period?: Period;
  /** The seal is proved to cover all events before this time, in milliseconds since 1970. */
  sealedAt: number;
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

const object = <T extends object>(value: T | undefined): T => objects(value && [value])[0];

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

/** Step 2: the event is in the signed tree. Returns its bytes and its leaf hash. */
async function verifyLeaf(item: ProofItem, { size, root }: Checkpoint): Promise<[Bytes, Bytes]> {
  const seq = count(item.seq);
  const bytes = fromBase64(item.entry);
  const leaf = await leafHash(bytes);
  ensure(await isInTree(seq, size, leaf, hashesOf(item), root), 'notInLog', seq);
  ensure(eventIn(bytes).number(0) === seq, 'notInLog', seq);
  return [bytes, leaf];
}

/** Step 6: the event contains the hashes of the disclosed values. */
async function verifyItem(item: ProofItem, checkpoint: Checkpoint): Promise<InLedger> {
  const [bytes, leaf] = await verifyLeaf(item, checkpoint);
  const entry = readEntry(bytes);
  const { seq } = entry;
  const disclosed = new Map<string, string>();
  for (const { name, value, salt, row } of objects(item.disclosed ?? [])) {
    ensure(typeof name === 'string' && typeof value === 'string', 'format', seq);
    const hash = await sha256(fromBase64(salt, 32), new TextEncoder().encode(value));
    ensure(isSame(hash, commitment(entry, name, row)), 'disclosed', seq);
    disclosed.set(row === undefined ? name : `${name} ${row}`, value);
  }
  return { entry, leaf, disclosed };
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

/** Step 10: names a plan of the event's workspace among the sealed keys. */
async function planId({ event }: Entry, slug: string): Promise<bigint> {
  const hash = await sha256(new TextEncoder().encode(`${event.text(0)}/${slug}`));
  return hash.slice(2, 16).reduce((id, byte) => (id << 8n) | BigInt(byte), 1n);
}

function planGivenBy({ type, body }: Entry): string {
  if (type !== 'KeyCreated' && type !== 'KeyChanged') return '';
  return body.struct(type === 'KeyCreated' ? 0 : 1).text(12);
}

function accountGivenBy({ type, body }: Entry): bigint {
  if (type !== 'KeyCreated' && type !== 'KeyChanged') return 0n;
  const settings = body.struct(type === 'KeyCreated' ? 0 : 1);
  return settings.struct(9).key(0);
}

/** Step 10: the plan's events add up to its sealed head. */
async function verifyPlan(
  { head, items }: ProvedPlan,
  id: bigint,
  checkpoint: Checkpoint,
): Promise<ProvedEvent[]> {
  const events: ProvedEvent[] = [];
  let lastSeq = 0;
  for await (const { entry, disclosed } of verifyItems(objects(items), checkpoint)) {
    const isIts = entry.type === 'PlanSet' && (await planId(entry, entry.body.text(0))) === id;
    const goesOn = isIts && entry.body.number(0) === events.length + 1 && entry.seq > lastSeq;
    ensure(goesOn, 'broken', entry.seq);
    events.push({ ...entry, isSealed: true, disclosed });
    lastSeq = entry.seq;
  }
  ensure(head.revision === events.length && head.lastSeq === lastSeq && !head.total, 'incomplete');
  return events;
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

function momentOf(text: string | null, open: number): number {
  if (text === null) return open;
  ensure(typeof text === 'string' && new Date(text).toJSON() === text, 'format');
  return Date.parse(text);
}

/** Step 9: the seal covers the range. `horizon` is the time up to which it covers everything. */
async function verifyRange(
  range: Range,
  checkpoint: Checkpoint,
  completeUpTo: number,
): Promise<Period & { horizon: number }> {
  const [since, until] = [momentOf(range.since, -Infinity), momentOf(range.until, Infinity)];
  ensure(since < until, 'format');
  const [bytes] = await verifyLeaf(object(range.horizon), checkpoint);
  const horizon = eventIn(bytes).number(3);
  ensure(range.horizon.seq === completeUpTo + 1, 'range');
  ensure(horizon >= (until === Infinity ? since : until), 'range');
  return { since, until, horizon };
}

/** Step 5: a seal may be written long after the state that it describes, so an event dates it. */
async function verifyDate(
  item: ProofItem,
  checkpoint: Checkpoint,
  completeUpTo: number,
): Promise<number> {
  const [bytes] = await verifyLeaf(item, checkpoint);
  ensure(item.seq <= completeUpTo + 1, 'seal', item.seq);
  return eventIn(bytes).number(3);
}

/** The verified anchor, which all pages rest on. */
interface Basis {
  checkpoint: Checkpoint;
  withChecks: boolean;
  completeUpTo: number;
  sealedAt: number;
  /** The key's sealed state. Without it, `isAbsent` says whether the seal rules the key out. */
  head?: State;
  isAbsent: boolean;
  plans: Map<bigint, ProvedEvent[]>;
  removedUntil?: number;
  range?: Period & { horizon: number };
}

async function verifyAnchor(first: ProofPage, key: bigint, verifierKey: string): Promise<Basis> {
  const anchor = 'page' in first ? object(first.anchor) : { ...first, range: undefined };
  const checkpoint = await openCheckpoint(anchor.checkpoint, verifierKey);
  const { entry: seal } = await verifyItem(object(anchor.seal), checkpoint);
  ensure(seal.type === 'StreamHeadsSealed', 'seal', seal.seq);
  const [keys, completeUpTo, root] = [seal.body.number(0), seal.body.number(1), seal.body.bytes(0)];
  ensure(completeUpTo < seal.seq, 'seal', seal.seq);

  const heads = objects(anchor.seal.heads);
  const found = await Promise.all(heads.map((head) => verifyHead(head, keys, root)));
  const basis: Basis = {
    checkpoint,
    withChecks: anchor.withUses === true,
    completeUpTo,
    sealedAt: seal.seq === completeUpTo + 1 ? seal.time : 0,
    head: found.length === 1 && found[0] === key ? heads[0] : undefined,
    isAbsent: isAbsent(key, found, heads, keys),
    plans: new Map(),
  };
  if (anchor.seal.datedBy !== undefined) {
    const time = await verifyDate(object(anchor.seal.datedBy), checkpoint, completeUpTo);
    basis.sealedAt = Math.max(basis.sealedAt, time);
  }
  for (const plan of objects(anchor.plans ?? [])) {
    const id = await verifyHead(object(plan.head), keys, root);
    ensure(!basis.plans.has(id), 'format');
    basis.plans.set(id, await verifyPlan(plan, id, checkpoint));
  }
  if (anchor.removal !== undefined) {
    basis.removedUntil = await verifyRemoval(object(anchor.removal), checkpoint);
    ensure(completeUpTo + 1 >= basis.removedUntil, 'incomplete');
  }
  if (anchor.range !== undefined) {
    ensure(basis.withChecks, 'format');
    basis.range = await verifyRange(object(anchor.range), checkpoint, completeUpTo);
    basis.sealedAt = basis.range.horizon;
  }
  return basis;
}

/** The request that a proof answers. Nobody signs which checks a proof claims to have. */
export interface Asked extends Partial<Period> {
  withChecks: boolean;
}

function isAsAsked({ withChecks, range }: Basis, asked: Asked): boolean {
  const { since = -Infinity, until = Infinity } = range ?? {};
  // The server leaves the end open if it is in the future. The verdict names the actual end.
  const endsAsAsked = until === Infinity || until === asked.until;
  return withChecks === asked.withChecks && since === (asked.since ?? -Infinity) && endsAsAsked;
}

export interface Progress {
  page: number;
  events: number;
}

export interface Options {
  asked?: Asked;
  /** How many of the newest events the result has. Memory doesn't grow with the others. */
  keep?: number;
  onProgress?: (progress: Progress) => void;
}

function ensurePage(holds: boolean, fault: Fault, page: number): void {
  if (!holds) throw new ProofError(fault, undefined, page);
}

/** Follows the events of all pages as one list. */
class Walk {
  private readonly chain: Chain;
  private readonly kept: ProvedEvent[] = [];
  private readonly namedPlans = new Set<bigint>();
  private readonly accounts = new Set<bigint>();
  private events = 0;
  private lastLease = -1;
  private digest: Bytes;
  private sealed?: State & { checks: number };

  constructor(
    private readonly key: bigint,
    private readonly basis: Basis,
    private readonly options: Options,
  ) {
    this.chain = new Chain(key, basis.removedUntil, basis.range);
    this.digest = basis.checkpoint.root;
  }

  async add(page: ProofPage, number: number): Promise<void> {
    const { checkpoint } = this.basis;
    const [items, leases] = [objects(page.items), objects(page.leases ?? [])];
    if ('page' in page) {
      const isLinked = isSame(fromBase64(page.previous, 32), this.digest);
      ensurePage(isLinked && page.size === checkpoint.size, 'pageOfOtherProof', number);
      ensure(number === 1 || page.anchor === undefined, 'format');
      const goesOn = typeof page.nextCursor === 'string' && items.length + leases.length > 0;
      ensure(goesOn || page.nextCursor === null, 'format');
    }
    const hashes = new Uint8Array(32 * (items.length + leases.length));
    let done = 0;
    for await (const item of verifyItems([...items, ...leases], checkpoint)) {
      if (done < items.length) this.addItem(item);
      else this.addLease(item);
      const plan = item.entry.seq <= this.basis.completeUpTo && planGivenBy(item.entry);
      if (plan) this.namedPlans.add(await planId(item.entry, plan));
      const account = accountGivenBy(item.entry);
      if (account) this.accounts.add(account);
      this.events++;
      if (done % 200 === 0) this.options.onProgress?.({ page: number, events: this.events });
      hashes.set(item.leaf, 32 * done++);
    }
    this.options.onProgress?.({ page: number, events: this.events });
    this.digest = await sha256(this.digest, hashes);
    this.kept.splice(0, this.kept.length - (this.options.keep ?? 0));
  }

  private addItem({ entry, leaf, disclosed }: InLedger): void {
    const isSealed = entry.seq <= this.basis.completeUpTo;
    ensure(isSealed || !this.basis.range, 'range', entry.seq);
    if (isSealed) this.basis.sealedAt = Math.max(this.basis.sealedAt, entry.time);
    else this.stateAtSeal();
    this.chain.add(entry, leaf);
    if (this.options.keep) this.kept.push({ ...entry, isSealed, disclosed });
  }

  private addLease({ entry }: InLedger): void {
    const { type } = entry;
    const isLease = type === 'QuotaLeased' || type === 'QuotaReturned' || type === 'QuotaRecounted';
    ensure(isLease && entry.body.key(0) === this.key, 'lease', entry.seq);
    ensure(entry.seq > this.lastLease, 'broken', entry.seq);
    this.lastLease = entry.seq;
  }

  private stateAtSeal(): State & { checks: number } {
    return (this.sealed ??= this.chain.seal(this.basis.withChecks ? this.basis.head : undefined));
  }

  /** Step 5: the events add up to the key's sealed state. */
  finish(): ProvedHistory {
    const { checkpoint, withChecks, completeUpTo, sealedAt, head, range, plans } = this.basis;
    const sealed = this.stateAtSeal();
    const existed = sealed.revision > 0;
    ensure(existed ? head?.revision === sealed.revision : this.basis.isAbsent, 'incomplete');
    if (head && withChecks && !this.chain.isPastPeriod) {
      ensure(head.lastSeq === sealed.lastSeq && head.total === sealed.total, 'incomplete');
    }
    const named = [...this.namedPlans];
    ensure(named.length === plans.size && named.every((id) => plans.has(id)), 'incomplete');
    return {
      completeUpTo,
      existed,
      events: this.kept,
      planEvents: [...plans.values()].flat(),
      accounts: [...this.accounts].map(formatKeyId),
      changes: this.chain.revision,
      checks: sealed.checks,
      period: range && { since: range.since, until: Math.min(range.until, range.horizon) },
      sealedAt,
      withChecks,
      removed: this.chain.removed,
      checkpoint,
    };
  }
}

/** Throws a ProofError if anything doesn't match. `keyId` is the key that was asked for. */
export async function verifyKeyProof(
  pages: AsyncIterable<ProofPage> | ProofPage[],
  keyId: string,
  verifierKey: string,
  options: Options = {},
): Promise<ProvedHistory> {
  const key = parseKeyId(keyId);
  let walk: Walk | undefined;
  let [expected, hasMore] = [1, true];
  for await (const page of pages) {
    // Step 8: it is the page that comes next.
    ensure(typeof object(page).keyId === 'string', 'format');
    const number = 'page' in page ? count(page.page) : 1;
    ensure(number > 0, 'format');
    ensurePage(page.keyId === keyId, walk ? 'pageOfOtherKey' : 'otherKey', number);
    ensurePage(number >= expected, 'pageRepeated', number);
    ensurePage(hasMore, 'pageAfterLast', number);
    ensurePage(number === expected, 'pageMissing', expected);
    if (!walk) {
      const basis = await verifyAnchor(page, key, verifierKey);
      ensure(!options.asked || isAsAsked(basis, options.asked), 'notAsAsked');
      walk = new Walk(key, basis, options);
    }
    await walk.add(page, number);
    [expected, hasMore] = [number + 1, 'page' in page && page.nextCursor !== null];
  }
  ensure(walk, 'format');
  ensurePage(!hasMore, 'lastPageMissing', expected);
  return walk.finish();
}
