// A small ledger that tests fill with events, true or forged, and that proves them.

import { formatKeyId } from '../../http/console/web/proof/key_proof';
import { Bytes, join, leafHash, sha256 } from '../../http/console/web/proof/tree';

/** A Cap'n Proto struct: its numbers, and what its pointers lead to. */
export interface Fields {
  words: bigint[];
  pointers?: Value[];
}
type Value = Fields | Fields[] | Bytes | undefined;

/** The entry of an event. As in the ledger, a struct is followed by what it points to. */
export function writeEntry(event: Fields): Bytes {
  const words: bigint[] = [0x01000000_01004c4bn, 0n];
  const point = (at: number, kind: number, upper: number): void => {
    words[at] = (BigInt(words.length - at - 1) << 2n) | BigInt(kind) | (BigInt(upper) << 32n);
  };
  const fill = ({ words: numbers, pointers = [] }: Fields): (() => void) => {
    words.push(...numbers);
    const first = words.length;
    words.push(...pointers.map(() => 0n));
    return () => pointers.forEach((value, i) => write(first + i, value));
  };
  const sizes = (of: Fields): number => of.words.length | ((of.pointers?.length ?? 0) << 16);
  const write = (at: number, value: Value): void => {
    if (value instanceof Uint8Array) {
      point(at, 1, (value.length << 3) | 2);
      const padded = join(value, new Uint8Array(-value.length & 7));
      const view = new DataView(padded.buffer);
      for (let i = 0; i < padded.length; i += 8) words.push(view.getBigUint64(i, true));
    } else if (Array.isArray(value)) {
      const size = value[0].words.length + (value[0].pointers?.length ?? 0);
      point(at, 1, ((value.length * size) << 3) | 7);
      words.push((BigInt(value.length) << 2n) | (BigInt(sizes(value[0])) << 32n));
      value.map(fill).forEach((writeRest) => writeRest());
    } else if (value) {
      point(at, 0, sizes(value));
      fill(value)();
    }
  };
  write(1, event);
  const bytes = new DataView(new ArrayBuffer(8 * words.length));
  words.forEach((word, i) => bytes.setBigUint64(8 * i, word, true));
  return new Uint8Array(bytes.buffer);
}

export function toBase64(bytes: Bytes): string {
  return btoa(String.fromCharCode(...bytes));
}

const split = (size: number): number => 2 ** Math.floor(Math.log2(size - 1));

async function rootOf(leaves: Bytes[]): Promise<Bytes> {
  if (leaves.length < 2) return leaves[0] ?? sha256();
  const middle = split(leaves.length);
  const halves = [rootOf(leaves.slice(0, middle)), rootOf(leaves.slice(middle))];
  return sha256(Uint8Array.of(1), ...(await Promise.all(halves)));
}

/** The hashes that lead from a leaf to the root (RFC 9162, section 2.1.3.1). */
async function pathOf(index: number, leaves: Bytes[]): Promise<string[]> {
  if (leaves.length === 1) return [];
  const middle = split(leaves.length);
  const [left, right] = [leaves.slice(0, middle), leaves.slice(middle)];
  return index < middle
    ? [...(await pathOf(index, left)), toBase64(await rootOf(right))]
    : [...(await pathOf(index - middle, right)), toBase64(await rootOf(left))];
}

export interface Head {
  key: bigint;
  revision: number;
  lastSeq: number;
  total: number;
}

export class TestLedger {
  readonly leaves: Bytes[] = [];
  private readonly entries: Bytes[] = [];
  private heads: Head[] = [];

  private constructor(
    private readonly keys: CryptoKeyPair,
    readonly verifierKey: string,
  ) {}

  static async create(name = 'keys.test/ledger'): Promise<TestLedger> {
    const keys = await crypto.subtle.generateKey('Ed25519', true, ['sign', 'verify']);
    const raw = await crypto.subtle.exportKey('raw', (keys as CryptoKeyPair).publicKey);
    const key = join(Uint8Array.of(1), new Uint8Array(raw));
    const id = (await sha256(new TextEncoder().encode(`${name}\n`), key)).slice(0, 4);
    const hex = Array.from(id, (byte) => byte.toString(16).padStart(2, '0')).join('');
    return new TestLedger(keys as CryptoKeyPair, `${name}+${hex}+${toBase64(key)}`);
  }

  async add(
    type: number,
    revision: number,
    key: bigint | undefined,
    pointers: Value[],
    body: Fields,
  ): Promise<number> {
    const seq = this.entries.length;
    const kinds = (BigInt(type) << 48n) | (BigInt(key === undefined ? 0 : 1) << 32n);
    const id = key ?? 0n;
    const words = [
      BigInt(seq),
      0n,
      0n,
      BigInt(1_800_000_000_000 + seq),
      BigInt(revision),
      kinds,
      id >> 64n,
      BigInt.asUintN(64, id),
      0n,
      0n,
    ];
    const entry = writeEntry({ words, pointers: [undefined, ...pointers, body] });
    this.entries.push(entry);
    this.leaves.push(await leafHash(entry));
    return seq;
  }

  /** Seals these heads, which must be sorted by key, as the state after the event `atSeq`. */
  async seal(heads: Head[], atSeq = this.entries.length - 1): Promise<number> {
    this.heads = heads;
    const body = {
      words: [BigInt(heads.length), BigInt(atSeq)],
      pointers: [await rootOf(await this.headLeaves())],
    };
    return this.add(
      14,
      1,
      undefined,
      Array.from({ length: 5 }, () => undefined),
      body,
    );
  }

  async prove(seq: number): Promise<{ seq: number; entry: string; hashes: string[] }> {
    const hashes = await pathOf(seq, this.leaves);
    return { seq, entry: toBase64(this.entries[seq]), hashes };
  }

  async proveHead(position: number): Promise<object> {
    const { key, ...head } = this.heads[position];
    const hashes = await pathOf(position, await this.headLeaves());
    return { ...head, keyId: formatKeyId(key), position, hashes };
  }

  async checkpoint(): Promise<string> {
    const [name, id] = this.verifierKey.split('+');
    const text = `${name}\n${this.leaves.length}\n${toBase64(await rootOf(this.leaves))}\n`;
    const signed = new TextEncoder().encode(text);
    const signature = await crypto.subtle.sign('Ed25519', this.keys.privateKey, signed);
    const idBytes = Uint8Array.from(id.match(/../g) ?? [], (digits) => parseInt(digits, 16));
    const line = toBase64(join(idBytes, new Uint8Array(signature)));
    return `${text}\n\u2014 ${name} ${line}\n`;
  }

  private headLeaves(): Promise<Bytes[]> {
    return Promise.all(
      this.heads.map(({ key, revision, lastSeq, total }) => {
        const entry = new DataView(new ArrayBuffer(40));
        [key >> 64n, BigInt.asUintN(64, key), revision, lastSeq, total].forEach((value, i) =>
          entry.setBigUint64(8 * i, BigInt(value)),
        );
        return leafHash(new Uint8Array(entry.buffer));
      }),
    );
  }
}
