// What a browser accepts as the proof of a key's history, and which forgeries it finds.

import example from '../../docs/key-proof-example.json';
import { toLedgerEvent } from '../../http/console/web/proof/facts';
import {
  parseKeyId,
  ProofDocument,
  ProvedHistory,
  verifyKeyProof,
} from '../../http/console/web/proof/key_proof';
import { pagesIn } from '../../http/console/web/proof/saved';
import { Bytes, Fault, ProofError, sha256 } from '../../http/console/web/proof/tree';
import { TestLedger, toBase64 } from './test_ledger';
import { isEqual, run } from './testing';

const EXAMPLE_KEY = 'keys.example.com/ledger+1c507ab4+AUkseZhU3mfU3ET2hzAbEvODFOAbQ/a+1jFZLk44JKhB';
const KEY = 'key_01MAG8AEV2F9YAN7J5Y83F7GWC';
const [OTHER, ABSENT] = ['key_01MAG8AEV2F9YAN7J5Y83F7GWD', 'key_01MAG8AEV2F9YAN7J5Y83F7GWE'];
const LAST = 'key_01MAG8AEV2F9YAN7J5Y83F7GWF';
const NOTHING = Array.from({ length: 4 }, () => undefined);

async function faultOf(document: unknown, vkey: string, id = KEY): Promise<Fault | 'none'> {
  try {
    await verifyKeyProof([document as ProofDocument], id, vkey);
    return 'none';
  } catch (error) {
    if (error instanceof ProofError) return error.fault;
    throw error;
  }
}

const copy = (): typeof example => structuredClone(example);

const halves = (key: bigint): bigint[] => [key >> 64n, BigInt.asUintN(64, key)];

interface Removal {
  until: number;
  shown: number[];
  details?: number;
  count?: number;
}

/**
 * A key is created, checked with events 1 to `checks`, and then those before `until` are removed.
 * `shown` are the events that the proof has. Each has `count` checks; 0 makes it a charge.
 */
async function proofAfterRemoval(
  checks: number,
  { until, shown, details = 0, count = 2 }: Removal,
): Promise<{ proof: ProofDocument; verifierKey: string }> {
  const ledger = await TestLedger.create();
  const key = parseKeyId(KEY);
  await ledger.add(2, 1, key, [undefined, ...NOTHING], { words: [0n], pointers: [] });
  const step = Math.max(count, 1);
  for (let seq = 1; seq <= checks; seq++) {
    const numbers = [BigInt(count) << 32n, 0n, 0n, BigInt(step * seq), BigInt(seq - 1)];
    const rows = [{ words: [...halves(key), ...numbers] }];
    await ledger.add(9, seq, undefined, [undefined, ...NOTHING], {
      words: [0n],
      pointers: [rows],
    });
  }
  const body = { words: [BigInt(details), BigInt(until), 1_800_000_000_000n] };
  const removal = await ledger.add(23, 1, undefined, [undefined, ...NOTHING], body);
  const seal = await ledger.seal([{ key, revision: 1, lastSeq: checks, total: step * checks }]);
  const proof = {
    keyId: KEY,
    checkpoint: await ledger.checkpoint(),
    withUses: true,
    items: await Promise.all(shown.map((seq) => ledger.prove(seq))),
    removal: await ledger.prove(removal),
    seal: { ...(await ledger.prove(seal)), heads: [await ledger.proveHead(0)] },
  } as ProofDocument;
  return { proof, verifierKey: ledger.verifierKey };
}

/** A ledger in which a key is created with an owner, used twice, and revoked after the seal. */
async function ledgerWithHistory(): Promise<{ ledger: TestLedger; proof: ProofDocument }> {
  const ledger = await TestLedger.create();
  const [key, other, last] = [KEY, OTHER, LAST].map(parseKeyId);
  const salt = new Uint8Array(32).fill(7);
  const owner: Bytes = await sha256(salt, new TextEncoder().encode('José'));
  const settings = { words: [], pointers: [undefined, owner] };
  const row = (of: bigint, count: number, total: number, previous: number) => ({
    words: [
      of >> 64n,
      BigInt.asUintN(64, of),
      BigInt(count) << 32n,
      0n,
      0n,
      BigInt(total),
      BigInt(previous),
    ],
  });
  await ledger.add(2, 1, other, [undefined, ...NOTHING], { words: [0n], pointers: [] });
  await ledger.add(2, 1, key, [undefined, ...NOTHING], { words: [0n], pointers: [settings] });
  const rows = [row(key, 2, 2, 1), row(other, 9, 9, 0), row(key, 1, 3, 1)];
  await ledger.add(9, 1, undefined, [undefined, ...NOTHING], { words: [0n], pointers: [rows] });
  const seal = await ledger.seal([
    { key, revision: 1, lastSeq: 2, total: 3 },
    { key: other, revision: 1, lastSeq: 2, total: 9 },
    { key: last, revision: 1, lastSeq: 0, total: 0 },
  ]);
  await ledger.add(8, 2, key, [ledger.leaves[1], ...NOTHING], { words: [] });
  const items = await Promise.all([1, 2, 4].map((seq) => ledger.prove(seq)));
  const disclosed = [{ name: 'owner', value: 'José', salt: toBase64(salt) }];
  const proof = {
    keyId: KEY,
    checkpoint: await ledger.checkpoint(),
    withUses: true,
    items: [{ ...items[0], disclosed }, ...items.slice(1)],
    seal: { ...(await ledger.prove(seal)), heads: [await ledger.proveHead(0)] },
  } as ProofDocument;
  return { ledger, proof };
}

/** The proof as the only page of a range. In a test ledger, event N happens at millisecond N. */
function asRange(proof: ProofDocument, since: number, until: number): object {
  const { keyId, items, ...anchor } = proof;
  const time = (seq: number): string => new Date(1_800_000_000_000 + seq).toJSON();
  const range = { since: time(since), until: time(until), horizon: proof.seal };
  const [, size, previous] = proof.checkpoint.split('\n');
  const place = { page: 1, size: Number(size), previous, nextCursor: null };
  return { keyId, items, anchor: { ...anchor, range }, ...place };
}

async function pagesOfText(text: string, step: number): Promise<unknown[] | Fault> {
  const pages = [];
  try {
    for await (const page of pagesIn(new Blob([text]), 'utf-8', step)) pages.push(page);
  } catch (error) {
    if (error instanceof ProofError) return error.fault;
    throw error;
  }
  return pages;
}

const summary = ({ existed, completeUpTo, events }: ProvedHistory): unknown => [
  existed,
  completeUpTo,
  events.map(({ type, isSealed }) => `${type} ${isSealed}`),
];

export default run({
  'no event of a plan can be left out': async () => {
    const [ledger, key] = [await TestLedger.create(), parseKeyId(KEY)];
    const [envelope, slug] = [[undefined, ...NOTHING], new TextEncoder().encode('pro\0')];
    await ledger.seal([]);
    for (const n of [1, 2]) {
      await ledger.add(43, n, undefined, envelope, { words: [BigInt(n)], pointers: [slug] });
    }
    const settings = { words: [], pointers: [...NOTHING, ...NOTHING, ...NOTHING, slug] };
    const created = await ledger.add(2, 1, key, envelope, { words: [0n], pointers: [settings] });
    const seal = await ledger.seal([
      // The events of this ledger have no workspace, so the ID is that of "/pro".
      { key: 0x000112790f7ffd07ffa9accfb8daa697n, revision: 2, lastSeq: 2, total: 0 },
      { key, revision: 1, lastSeq: created, total: 0 },
    ]);
    const faultWith = async (seqs: number[]): Promise<string> => {
      const items = await Promise.all(seqs.map((seq) => ledger.prove(seq)));
      const proof = {
        keyId: KEY,
        checkpoint: await ledger.checkpoint(),
        items: [await ledger.prove(created)],
        seal: { ...(await ledger.prove(seal)), heads: [await ledger.proveHead(1)] },
        plans: seqs.length ? [{ head: await ledger.proveHead(0), items }] : undefined,
      };
      return faultOf(proof, ledger.verifierKey);
    };
    const faults = await Promise.all([[1, 2], [1], [2], []].map(faultWith));
    isEqual(faults, ['none', 'incomplete', 'broken', 'incomplete']);
  },
  'a proof names the account of its key': async () => {
    const [ledger, key] = [await TestLedger.create(), parseKeyId(KEY)];
    await ledger.seal([]);
    const account = { words: [0n, 7n], pointers: [] };
    const settings = { words: [], pointers: [...NOTHING, ...NOTHING, undefined, account] };
    const body = { words: [0n], pointers: [settings] };
    const created = await ledger.add(2, 1, key, [undefined, ...NOTHING], body);
    const seal = await ledger.seal([{ key, revision: 1, lastSeq: created, total: 0 }]);
    const proof = {
      keyId: KEY,
      checkpoint: await ledger.checkpoint(),
      items: [await ledger.prove(created)],
      seal: { ...(await ledger.prove(seal)), heads: [await ledger.proveHead(0)] },
    };
    const pages = [proof as ProofDocument];
    const { accounts } = await verifyKeyProof(pages, KEY, ledger.verifierKey, { keep: 0 });
    isEqual(accounts, [`key_${'7'.padStart(26, '0')}`]);
  },
  'the documented example is complete': async () => {
    const history = await verifyKeyProof([example], KEY, EXAMPLE_KEY, { keep: 9 });
    isEqual([history.existed, history.completeUpTo, history.withChecks], [true, 14, true]);
    isEqual(
      history.events.map(({ type }) => type),
      ['KeyCreated', 'KeysUsed', 'KeyRevoked'],
    );
  },

  'what an event did is read from its bytes': async () => {
    const history = await verifyKeyProof([example], KEY, EXAMPLE_KEY, { keep: 9 });
    const [created, , revoked] = history.events.map(toLedgerEvent);
    isEqual([created?.seq, created?.workspace, created?.stream], [8, 'acme', KEY]);
    const { owner, environment, scopes } = created?.data ?? {};
    isEqual([owner, environment, scopes], ['initech', 'live', ['leads:read']]);
    isEqual([revoked?.type, revoked?.reason], ['KeyRevoked', 'contract ended']);
  },

  'a signed event with an unknown type or field is newer, not forged': async () => {
    const settings = { words: [1n] };
    for (const [type, body] of [
      [999, { words: [] }],
      [7, { words: [1n] }],
      [4, { words: [1n], pointers: [settings] }],
    ] as [number, Parameters<TestLedger['add']>[4]][]) {
      const { ledger, proof } = await ledgerWithHistory();
      const seq = await ledger.add(type, 3, parseKeyId(KEY), [ledger.leaves[4], ...NOTHING], body);
      const items = await Promise.all([1, 2, 4, seq].map((one) => ledger.prove(one)));
      const seal = { ...proof.seal, ...(await ledger.prove(proof.seal.seq)) };
      const signed = { ...proof, checkpoint: await ledger.checkpoint(), items, seal };
      isEqual(await faultOf(signed, ledger.verifierKey), 'newer');
      const unsigned = { ...proof, items: [...proof.items, items[3]] };
      isEqual(await faultOf(unsigned, ledger.verifierKey), 'notInLog');
    }
  },

  'no item can be changed, removed, repeated or moved': async () => {
    for (const i of example.items.keys()) {
      const [changed, removed, repeated, moved] = [copy(), copy(), copy(), copy()];
      const bytes = atob(changed.items[i].entry);
      changed.items[i].entry = btoa(`${bytes.slice(0, -1)}\x01`);
      isEqual(await faultOf(changed, EXAMPLE_KEY), 'notInLog', `changed ${i}`);
      removed.items.splice(i, 1);
      isEqual(await faultOf(removed, EXAMPLE_KEY), i === 0 ? 'broken' : 'incomplete', `no ${i}`);
      repeated.items.splice(i, 0, repeated.items[i]);
      isEqual(await faultOf(repeated, EXAMPLE_KEY), 'broken', `repeated ${i}`);
      moved.items.push(...moved.items.splice(i, 1));
      const isSame = i === example.items.length - 1;
      isEqual(await faultOf(moved, EXAMPLE_KEY), isSame ? 'none' : 'broken', `moved ${i}`);
    }
  },

  'a value that is shown must be the one in the event': async () => {
    const document = copy();
    document.items[0].disclosed[0].value += ' ';
    isEqual(await faultOf(document, EXAMPLE_KEY), 'disclosed');
  },

  'the checkpoint must be signed by the key that the reader has': async () => {
    const document = copy();
    document.checkpoint = document.checkpoint.replace('\n23\n', '\n24\n');
    isEqual(await faultOf(document, EXAMPLE_KEY), 'signature');
    const { verifierKey } = await TestLedger.create('keys.example.com/ledger');
    isEqual(await faultOf(copy(), verifierKey), 'otherLog');
    isEqual(await faultOf(copy(), EXAMPLE_KEY, OTHER), 'otherKey');
  },

  'events after the seal are true, but not sealed': async () => {
    const { ledger, proof } = await ledgerWithHistory();
    const history = await verifyKeyProof([proof], KEY, ledger.verifierKey, { keep: 9 });
    isEqual(summary(history), [true, 2, ['KeyCreated true', 'KeysUsed true', 'KeyRevoked false']]);
    isEqual(history.events[0].disclosed.get('owner'), 'José');
  },

  'checks can be left out, but not passed off as none': async () => {
    const { ledger, proof } = await ledgerWithHistory();
    proof.items.splice(1, 1);
    isEqual(await faultOf(proof, ledger.verifierKey), 'incomplete');
    proof.withUses = false;
    isEqual(await faultOf(proof, ledger.verifierKey), 'none');
  },

  'removed checks are counted, whether any are left or not': async () => {
    for (const shown of [[0, 3, 4, 5], [0]]) {
      const checks = shown.at(-1) || 2;
      const { proof, verifierKey } = await proofAfterRemoval(checks, { until: 3, shown });
      const { removed } = await verifyKeyProof([proof], KEY, verifierKey);
      isEqual(removed, { checks: 4, until: 3 });
    }
  },

  'checks that no rule has removed are missed': async () => {
    const faultWith = async (
      checks: number,
      how: Parameters<typeof proofAfterRemoval>[1],
      change: Partial<ProofDocument> = {},
    ): Promise<Fault | 'none'> => {
      const { proof, verifierKey } = await proofAfterRemoval(checks, how);
      return faultOf({ ...proof, ...change }, verifierKey);
    };
    isEqual(await faultWith(5, { until: 3, shown: [0, 4, 5] }), 'broken');
    isEqual(await faultWith(5, { until: 3, shown: [0, 3, 5] }), 'broken');
    isEqual(await faultWith(5, { until: 3, shown: [0, 3, 4] }), 'incomplete');
    isEqual(await faultWith(5, { until: 3, shown: [0] }), 'incomplete');
    isEqual(await faultWith(5, { until: 2, shown: [0, 3, 4, 5] }), 'broken');
    const left = { until: 3, shown: [0, 3, 4, 5] };
    isEqual(await faultWith(5, { ...left, details: 1 }), 'incomplete');
    isEqual(await faultWith(5, left, { removal: undefined }), 'broken');
    isEqual(await faultWith(2, { until: 3, shown: [0] }, { removal: undefined }), 'incomplete');
    // Nothing was removed of a key whose checks are all shown.
    isEqual(await faultWith(5, { until: 1, shown: [0, 1, 2, 3, 4, 5] }), 'none');
  },

  'charges are links of the chain, though they count no checks': async () => {
    const faultWith = async (until: number, shown: number[]): Promise<Fault | 'none'> => {
      const { proof, verifierKey } = await proofAfterRemoval(3, { until, shown, count: 0 });
      return faultOf(proof, verifierKey);
    };
    isEqual(await faultWith(1, [0, 1, 2, 3]), 'none');
    isEqual(await faultWith(3, [0, 3]), 'none');
    isEqual(await faultWith(4, [0]), 'none');
    isEqual(await faultWith(1, [0, 1, 3]), 'broken');
    isEqual(await faultWith(2, [0, 3]), 'broken');
    isEqual(await faultWith(1, [0, 1, 2]), 'incomplete');
    isEqual(await faultWith(3, [0]), 'incomplete');
  },

  'a key is absent only if its neighbors have no room between them': async () => {
    const { ledger, proof } = await ledgerWithHistory();
    const heads = await Promise.all([0, 1, 2].map((i) => ledger.proveHead(i)));
    const faultWith = (id: string, ...shown: object[]): Promise<Fault | 'none'> => {
      const seal = { ...proof.seal, heads: shown };
      return faultOf({ ...proof, keyId: id, items: [], seal }, ledger.verifierKey, id);
    };
    isEqual(await faultWith(ABSENT, heads[1], heads[2]), 'none');
    isEqual(await faultWith(ABSENT, heads[0], heads[2]), 'incomplete');
    isEqual(await faultWith(ABSENT, heads[1]), 'incomplete');
    isEqual(await faultWith(OTHER, heads[0], heads[2]), 'incomplete');
    isEqual(await faultWith('key_00000000000000000000000000', heads[0]), 'none');
    isEqual(await faultWith('key_7ZZZZZZZZZZZZZZZZZZZZZZZZZ', heads[2]), 'none');
  },

  'no selection of events passes as a range unless it has all checks of that range': async () => {
    const shown = [0, 1, 2, 3, 4, 5, 6];
    const { proof, verifierKey } = await proofAfterRemoval(6, { until: 1, shown });
    const accepted = [];
    for (let selection = 0; selection < 2 ** shown.length; selection++) {
      const items = proof.items.filter(({ seq }) => (selection >> seq) & 1);
      const fault = await faultOf(asRange({ ...proof, items }, 3, 5), verifierKey);
      if (fault === 'none') accepted.push(items.map(({ seq }) => seq).join(''));
    }
    isEqual(accepted, ['02345', '012345']);
    isEqual(await faultOf(asRange(proof, 3, 8), verifierKey), 'none');
    isEqual(await faultOf(asRange(proof, 3, 9), verifierKey), 'range');
  },

  'only the newest events are kept, but all are counted': async () => {
    const history = await verifyKeyProof([example], KEY, EXAMPLE_KEY, { keep: 1 });
    isEqual([history.events.map(({ seq }) => seq), history.changes, history.checks], [[12], 2, 3]);
  },

  'a saved file is split into pages wherever a read ends': async () => {
    const pages = [{ a: '}{"\\', b: { 'c:': ['é—😀'] } }, {}, { d: '\\"' }];
    for (const between of ['', '\r\n', '\n\ufeff']) {
      const text = pages.map((page) => JSON.stringify(page, null, between.length)).join(between);
      for (const step of [1, 2, 7, 999]) isEqual(await pagesOfText(text, step), pages);
    }
    for (const text of ['{}{', '{}}', '{},{}', '[{}]', '{"a":1,"a":2}', '{"a":}', '{"a}']) {
      isEqual(await pagesOfText(text, 3), 'format', text);
    }
  },

  'a saved file is in the chosen encoding, or refused with its line': async () => {
    const read = async (bytes: string, encoding: string): Promise<unknown> => {
      const file = new Blob([Uint8Array.from(bytes, (letter) => letter.charCodeAt(0))]);
      try {
        return (await pagesIn(file, encoding, 3).next()).value;
      } catch (error) {
        if (error instanceof ProofError) return `${error.fault} ${error.line}`;
        throw error;
      }
    };
    isEqual(await read('{\n"a":\n"Gy\xf5r"}', 'utf-8'), 'encoding 3');
    isEqual(await read('{\n"a":\n"Gy\xf5r"}', 'windows-1250'), { a: 'Győr' });
    isEqual(await read('{\0}\0', 'utf-8'), 'encoding 1');
    isEqual(await read('{\0}\0', 'utf-16le'), {});
    isEqual(await read('\xff\xfe{\0}\0', 'windows-1252'), {});
  },

  'an outdated seal does not make a proof that hides a revocation look recent': async () => {
    const ledger = await TestLedger.create();
    const key = parseKeyId(KEY);
    await ledger.add(2, 1, key, [undefined, ...NOTHING], { words: [0n], pointers: [] });
    const revoked = await ledger.add(8, 2, key, [ledger.leaves[0], ...NOTHING], { words: [] });
    const newer = await ledger.seal([{ key, revision: 2, lastSeq: revoked, total: 0 }]);
    const outdated = await ledger.seal([{ key, revision: 1, lastSeq: 0, total: 0 }], 0);
    const seal = { ...(await ledger.prove(outdated)), heads: [await ledger.proveHead(0)] };
    const [checkpoint, items] = [await ledger.checkpoint(), [await ledger.prove(0)]];
    const proof = (datedBy?: object): ProofDocument =>
      ({ keyId: KEY, checkpoint, withUses: true, items, seal: { ...seal, datedBy } }) as never;
    const dateOf = async (datedBy?: object): Promise<number> =>
      (await verifyKeyProof([proof(datedBy)], KEY, ledger.verifierKey)).sealedAt;
    isEqual(await dateOf(), 1_800_000_000_000);
    isEqual(await dateOf(await ledger.prove(revoked)), 1_800_000_000_000 + revoked);
    const late = await ledger.prove(newer);
    isEqual(await faultOf(proof(late), ledger.verifierKey), 'seal');
    isEqual(await faultOf(proof({ ...late, seq: revoked }), ledger.verifierKey), 'notInLog');
  },

  'anything but a proof is refused, whatever its form': async () => {
    const parts = ['checkpoint', 'items', 'seal'] as const;
    for (const part of parts) {
      for (const value of [undefined, null, 7, '', [], {}, [null]]) {
        const fault = await faultOf({ ...copy(), [part]: value }, EXAMPLE_KEY);
        if (fault === 'none') throw new Error(`${part} ${JSON.stringify(value)} is accepted`);
      }
    }
  },
});
