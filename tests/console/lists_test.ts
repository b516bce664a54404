// CSV, sorting, groups of rows and ranges of dates.

import { csvLine, csvOf } from '../../http/console/web/csv';
import { isDay, periodsUntil, rangeOf } from '../../http/console/web/days';
import { assignGroups, groupSize } from '../../http/console/web/parts/row_groups';
import { sorted } from '../../http/console/web/sorting';
import { isEqual, run } from './testing';

const newRows = (count: number): undefined[] => Array.from({ length: count });
const sizesOf = (groups: number[]): number[] =>
  [...new Set(groups)].map((group) => groups.filter((one) => one === group).length);

export default run({
  'rows keep their group when others are added or removed': () => {
    const old = assignGroups(newRows(250));
    isEqual(sizesOf(old), [100, 100, 50]);
    isEqual(sizesOf(assignGroups([...old, ...newRows(100)])), [100, 100, 100, 50]);
    isEqual(assignGroups([...newRows(30), ...old]).slice(30), old);
    isEqual(assignGroups(old.slice(30)), old.slice(30));
  },
  'groups stay small and in order however the rows move': () => {
    const old = assignGroups(newRows(2000));
    const shuffled = old.map((_, index) => old[(index * 769) % old.length]);
    for (const moved of [[...old].reverse(), shuffled, [...newRows(900), ...old], old.slice(900)]) {
      const groups = assignGroups(moved);
      const ascending = [...groups].sort((one, other) => one - other);
      isEqual(groups, ascending);
      isEqual(Math.max(...sizesOf(groups)) <= 3 * groupSize, true);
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
