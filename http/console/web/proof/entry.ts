// Reads an event from the bytes that the ledger has hashed: a Cap'n Proto message of one segment.
// docs/contributing/key-proofs.md explains the format; ledger/stored/event.capnp names all fields.

import { BODIES, shapeOf } from './layout';
import { Bytes, isSame, ensure } from './tree';

const FRAME = Uint8Array.of(0x4b, 0x4c, 0, 1);
const SCHEMA = 1;
const [STRUCT, LIST] = [0, 1];
const [OF_BYTES, OF_POINTERS, OF_STRUCTS] = [2, 6, 7];

/** A struct in the message. What it doesn't have is zero or empty. */
export class Struct {
  constructor(
    private readonly message: DataView,
    private readonly begin: number,
    private readonly words: number,
    private readonly pointers: number,
  ) {
    ensure(begin >= 1 && (begin + words + pointers) * 8 <= message.byteLength, 'format');
  }

  word(index: number): bigint {
    return index < this.words ? this.message.getBigUint64((this.begin + index) * 8, true) : 0n;
  }

  number(index: number): number {
    const value = this.word(index);
    ensure(value <= BigInt(Number.MAX_SAFE_INTEGER), 'format');
    return Number(value);
  }

  /** Some bits of a word: numbers of up to 32 bits share one. */
  bits(index: number, from: number, count: number): number {
    return Number(BigInt.asUintN(count, this.word(index) >> BigInt(from)));
  }

  /** Two words that hold the 16 bytes of a key's ID. */
  key(index: number): bigint {
    return (this.word(index) << 64n) | this.word(index + 1);
  }

  struct(index: number): Struct {
    const found = this.follow(index, STRUCT);
    if (!found) return new Struct(this.message, 1, 0, 0);
    return new Struct(this.message, found.begin, found.upper & 0xffff, found.upper >>> 16);
  }

  bytes(index: number): Bytes {
    const found = this.follow(index, LIST);
    if (!found) return new Uint8Array();
    const [begin, size] = [found.begin * 8, found.upper >>> 3];
    ensure((found.upper & 7) === OF_BYTES && begin >= 8, 'format');
    ensure(begin + size <= this.message.byteLength, 'format');
    return new Uint8Array(this.message.buffer, this.message.byteOffset + begin, size);
  }

  text(index: number): string {
    return new TextDecoder().decode(this.bytes(index)).replace(/\0$/, '');
  }

  structs(index: number): Struct[] {
    const found = this.follow(index, LIST);
    if (!found) return [];
    ensure((found.upper & 7) === OF_STRUCTS, 'format');
    const tag = new Struct(this.message, found.begin, 1, 0);
    const [count, words, pointers] = [tag.bits(0, 2, 30), tag.bits(0, 32, 16), tag.bits(0, 48, 16)];
    const size = words + pointers;
    ensure(size > 0 && count * size === found.upper >>> 3, 'format');
    return Array.from(
      { length: count },
      (_, i) => new Struct(this.message, found.begin + 1 + i * size, words, pointers),
    );
  }

  texts(index: number): string[] {
    const found = this.follow(index, LIST);
    if (!found) return [];
    const count = found.upper >>> 3;
    ensure((found.upper & 7) === OF_POINTERS, 'format');
    const list = new Struct(this.message, found.begin, 0, count);
    return Array.from({ length: count }, (_, i) => list.text(i));
  }

  /** Whether it has only the fields that this verifier knows of the struct `name`. */
  isKnown(name: string): boolean {
    const { words, targets } = shapeOf(name);
    if (this.words > words || this.pointers > targets.length) return false;
    return targets.every((target, i) => {
      if (target === '-') return true;
      if (!target.startsWith('[')) return this.struct(i).isKnown(target);
      return this.structs(i).every((row) => row.isKnown(target.slice(1, -1)));
    });
  }

  /** Where a pointer leads, and its upper half. Nothing if it is null. */
  private follow(index: number, kind: number): { begin: number; upper: number } | undefined {
    if (index >= this.pointers) return undefined;
    const at = this.begin + this.words + index;
    const lower = this.message.getInt32(at * 8, true);
    const upper = this.message.getUint32(at * 8 + 4, true);
    if (lower === 0 && upper === 0) return undefined;
    ensure((lower & 3) === kind, 'format');
    return { begin: at + 1 + (lower >> 2), upper };
  }
}

export const TYPES = {
  2: 'KeyCreated',
  3: 'KeyScoped',
  4: 'KeyChanged',
  5: 'KeyRotated',
  6: 'KeySuspended',
  7: 'KeyResumed',
  8: 'KeyRevoked',
  9: 'KeysUsed',
  14: 'StreamHeadsSealed',
  19: 'QuotaLeased',
  20: 'QuotaReturned',
  23: 'DetailsRemoved',
  30: 'KeyCredited',
  31: 'KeyRehashed',
  43: 'PlanSet',
  48: 'QuotaRecounted',
} as const;
export type EventType = (typeof TYPES)[keyof typeof TYPES];

export interface Entry {
  seq: number;
  time: number; // in milliseconds since 1970
  revision: number;
  type: EventType;
  /** The key that it changed; nothing for an event of another stream. */
  key?: bigint;
  /** The admin key that asked for it, if one did. */
  actor?: bigint;
  previous: Bytes;
  event: Struct;
  body: Struct;
}

const [KEY_STREAM, STREAMS] = [1, 4];

/** The fields that events of all types have. */
export function eventIn(bytes: Bytes): Struct {
  ensure(bytes.length >= 16 && bytes.length % 8 === 0, 'format');
  ensure(isSame(bytes.slice(0, 4), FRAME), 'format');
  const message = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const schema = message.getUint32(4);
  ensure(schema === SCHEMA, schema > SCHEMA ? 'newer' : 'format');
  // The frame takes the place of word 0, so the pointer to the event is word 1.
  return new Struct(message, 1, 0, 1).struct(0);
}

export function readEntry(bytes: Bytes): Entry {
  const event = eventIn(bytes);
  const [stream, kind] = [event.bits(5, 32, 8), event.bits(5, 48, 16)];
  ensure(stream < STREAMS && kind < BODIES.length, 'newer');
  ensure(event.isKnown('Event') && event.struct(6).isKnown(BODIES[kind]), 'newer');
  const type = TYPES[kind as keyof typeof TYPES];
  ensure(type, 'format');
  return {
    seq: event.number(0),
    time: event.number(3),
    revision: event.number(4),
    type,
    key: stream === KEY_STREAM ? event.key(6) : undefined,
    actor: event.key(8) || undefined,
    previous: event.bytes(1),
    event,
    body: event.struct(6),
  };
}

const SETTINGS = new Map([
  ['name', 0],
  ['owner', 1],
  ['metadata', 2],
]);

/** Where an event has the hash of a value that it doesn't contain itself. */
export function commitment(entry: Entry, name: string, row?: number): Bytes {
  const { event, body, type } = entry;
  const place = SETTINGS.get(name.replace(/Before$/, ''));
  if (name === 'actorAddress') return event.bytes(3);
  if (name === 'reason') return event.bytes(4);
  if (name === 'address' && type === 'KeysUsed' && row !== undefined) {
    return body.structs(0)[row]?.bytes(2) ?? new Uint8Array();
  }
  if (place === undefined) return new Uint8Array();
  if (type === 'KeyChanged') return body.struct(name.endsWith('Before') ? 0 : 1).bytes(place);
  if (type === 'KeyCreated' && !name.endsWith('Before')) return body.struct(0).bytes(place);
  return new Uint8Array();
}
