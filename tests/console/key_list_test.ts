// Pasted lists, the filters in the address, and edited metadata.

import { filterOf } from '../../http/console/web/key_list/filter';
import { candidatesOf, isList, matchesOf } from '../../http/console/web/key_list/pasted_text';
import { metadataPatch } from '../../http/console/web/screens/metadata_patch';
import { isEqual, run } from './testing';

const idOf = (n: number): string => `key_${String(n).padStart(26, '0')}`;
const tokenOf = (n: number): string => `hr_live_${String(n).padStart(38, 'x')}`;
const imported = ['12|abcdefghijklmnopqrst', 'ab+cd/efghijklmnopqr==', 'sk-1234-abcd-5678-efgh'];
const existing = [idOf(1), tokenOf(2), idOf(3), ...imported];

function find(pasted: string) {
  const known = candidatesOf(pasted).filter((one) => existing.includes(one));
  const matches = matchesOf(pasted, new Map(known.map((id) => [id, { id }])));
  return { ...matches, keys: matches.keys.map(({ id }) => id) };
}

export default run({
  'any separator will do, and no unknown entry hides beside a known one': () => {
    for (const between of [...' \t\n\r,;|:/.-+&=\\\0\u00a0\u200b，、', '\r\n', '", "', '\\n']) {
      const pasted = [idOf(1), tokenOf(9), tokenOf(2), idOf(8)].join(between);
      const { keys, missing } = find(`\ufeff${pasted}${between}`);
      isEqual(keys, [idOf(1), tokenOf(2)], between);
      isEqual(missing.map(({ shown }) => shown).join(), `hr_live_xxxx…,${idOf(8)}`, between);
      isEqual(isList(pasted), true, between);
    }
  },
  'an imported token keeps its punctuation': () => {
    const { keys, missing } = find(JSON.stringify(imported));
    isEqual([keys, missing], [imported, []]);
  },
  'other columns are ignored, but a line without a key is reported': () => {
    const lines = [`1. ${idOf(1)},2026-01-01T10:00:00Z`, '', 'oops', idOf(1).toUpperCase()];
    const missing = [{ line: 3, shown: 'oops' }];
    isEqual(find(lines.join('\n')), { keys: [idOf(1)], missing, repeated: 1, ignored: 2 });
  },
  'the heading of a table is not a missing key': () => {
    isEqual(find(`id,name\n${idOf(1)},web`).missing, []);
    isEqual(find(`oops\n${idOf(1)}`).missing, [{ line: 1, shown: 'oops' }]);
  },
  'the details of a key are ignored on its own line only': () => {
    const key = { id: idOf(1), account: idOf(7), scopes: ['a:read', 'extractions:write'] };
    const pasted = `${key.id},${key.scopes.join(' ')},${key.account},${idOf(8)}\n${key.account}`;
    isEqual(matchesOf(pasted, new Map([[key.id, key]])).missing, [
      { line: 1, shown: idOf(8) },
      { line: 2, shown: key.account },
    ]);
  },
  'random punctuation loses no entry and shows no token': () => {
    let seed = 1;
    const below = (n: number): number => (seed = (seed * 48271) % 0x7fffffff) % n;
    const sign = (): string => String.fromCharCode(below(200)).replace(/\w/, '|');
    for (let round = 0; round < 2000; round++) {
      const entries = Array.from({ length: 5 }, () => [idOf, tokenOf][below(2)](below(4)));
      const pasted = entries.map((entry) => entry + sign() + sign()).join('');
      const { keys, missing, repeated } = find(pasted);
      isEqual(keys, [...new Set(entries.filter((one) => existing.includes(one)))], pasted);
      isEqual(keys.length + repeated + missing.length, entries.length, pasted);
      isEqual(JSON.stringify(missing).includes('xxxxx'), false, pasted);
    }
  },
  'a name or a single token is not a list': () => {
    const searches = ['Globex, Inc.', `${idOf(1)}\n`, `2026-12-01T10:00:00Z KEY='${tokenOf(1)}'`];
    isEqual(searches.filter(isList), []);
  },
  'a plus sign that was typed into the address stays one': () => {
    const filter = filterOf(new URLSearchParams('status=active&expiresBefore=+3d'));
    isEqual([filter.status, filter.expiresBefore], ['active', '+3d']);
  },
  'a patch has only the edited metadata': () => {
    const before = { big: 2 ** 60, none: null, constructor: 1, deep: { a: 1, b: 2 } };
    const edited = JSON.stringify({ big: 2 ** 60, none: null, deep: { a: 1, c: [0.1] } });
    const patch = { constructor: null, deep: { b: null, c: [0.1] } };
    isEqual(metadataPatch(before, edited), { patch });
    isEqual(metadataPatch(before, ' '), { patch: null });
    for (const wrong of ['[]', '1', '{a: 1}']) isEqual(metadataPatch(null, wrong), 'syntax');
    for (const long of ['9007199254740993', '1e999', '0.12345678901234567890']) {
      isEqual(metadataPatch(null, `{"a": [${long}]}`), 'inexact', long);
    }
  },
});
