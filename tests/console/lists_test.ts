// CSV, sorting, groups of rows and ranges of dates.

import { csvLine, csvOf } from '../../http/console/web/csv';
import { isDay, periodsUntil, rangeOf } from '../../http/console/web/days';
import { assignGroups, groupSize, type Place } from '../../http/console/web/parts/row_groups';
import { sorted } from '../../http/console/web/sorting';
import { isEqual, run } from './testing';

const newRows = (count: number): undefined[] => Array.from({ length: count });
const tableOf = (count: number): Place[] =>
  assignGroups(newRows(count)).map((group, index) => ({ index, group }));

// The sizes of the groups, and how many of the old rows have changed their group.
function regroup(rows: (Place | undefined)[]): [number[], number] {
  const groups = assignGroups(rows);
  const runs = groups.filter((group, index) => group !== groups[index - 1]);
  isEqual(new Set(runs).size, runs.length, 'a group is in one piece');
  const sizes = runs.map((group) => groups.filter((one) => one === group).length);
  return [sizes, rows.filter((row, index) => row && row.group !== groups[index]).length];
}

export default run({
  'rows keep their group when others come, go or move': () => {
    const old = tableOf(250);
    isEqual(regroup([...old, ...newRows(100)]), [[100, 100, 100, 50], 0]);
    isEqual(regroup([...newRows(230), ...old]), [[100, 100, 30, 100, 100, 50], 0]);
    isEqual(regroup([undefined, ...old.slice(130)]), [[71, 50], 0]);
    const others = old.filter(({ index }) => index !== 190);
    isEqual(regroup([old[190], ...others]), [[1, 100, 99, 50], 1]);
    isEqual(regroup([...others.slice(0, 50), old[190], ...others.slice(50)]), [[101, 99, 50], 1]);
    isEqual(regroup([]), [[], 0]);
  },
  'a short table stays one group, and a long one keeps small groups, in any order': () => {
    for (const step of [3, 7, 769, 1999]) {
      const shuffled = (old: Place[]) => old.map((_, index) => old[(index * step) % old.length]);
      isEqual(regroup(shuffled(tableOf(groupSize))), [[groupSize], 0]);
      const [sizes] = regroup(shuffled(tableOf(2000)));
      isEqual(Math.max(...sizes) <= 3 * groupSize, true, `${sizes}`);
    }
  },
  'no cell is a formula, whichever separator the spreadsheet expects': () => {
    for (const before of ['', ' ', '\t', '\r', '\u200b', '\0', '"', 'a;', 'a;"', 'a\t', 'a\n ']) {
      for (const sign of '=+-@＝＋－＠') {
        const cells = csvLine([`${before}${sign}1`]).split(/[;\t\r\n]/);
        const starts = cells.map((cell) => cell.replace(/^[ "\0\u200b]+/, '')[0]);
        isEqual(starts.includes(sign), false, JSON.stringify(cells));
      }
    }
  },
  'a formula after a bar is text too': () => {
    isEqual(csvLine(['a|=1', 'a|b']), "a|'=1,a|b\r\n");
    isEqual(csvLine(['sms|+346', 'a|+f(1)']), "sms|+346,a|'+f(1)\r\n");
  },
  'other values stay as they are': () => {
    const line = csvLine([-5, 0, false, null, 'a-b@c', 'Ñu, "S.A."']);
    isEqual(line, '-5,0,false,,a-b@c,"Ñu, ""S.A."""\r\n');
    isEqual(csvOf<number>([['n', (n) => n]], [1]), '\ufeffn\r\n1\r\n');
  },
  'names sort as people expect, and missing values come last': () => {
    const names = ['Key 10', null, 'key 2', 'Ávila'];
    const fields = { name: (name: string | null) => name };
    isEqual(sorted(names, fields, 'name'), ['Ávila', 'key 2', 'Key 10', null]);
    isEqual(sorted(names, fields, '-name'), ['Key 10', 'key 2', 'Ávila', null]);
    isEqual(sorted(names, fields, 'constructor'), names);
  },
  'periods cross the ends of months and years': () => {
    isEqual(periodsUntil('2028-03-31').lastMonth, { from: '2028-02-01', to: '2028-02-29' });
    isEqual(periodsUntil('2027-01-01').lastQuarter, { from: '2026-10-01', to: '2026-12-31' });
    isEqual(periodsUntil('2027-01-01').days7, { from: '2026-12-26', to: '2027-01-01' });
  },
  'an address gives no impossible range': () => {
    isEqual(['2026-02-30', '0202-01-01', '2026-1-1', '20261-01-01', ''].filter(isDay), []);
    const backwards = new URLSearchParams('from=2026-05-01&to=2026-03-07');
    isEqual(rangeOf(backwards), { from: '2026-03-01', to: '2026-03-07' });
  },
});
