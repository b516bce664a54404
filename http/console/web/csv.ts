// CSV (RFC 4180) that is safe to open in a spreadsheet: no cell is a formula.

export type CsvValue = string | number | boolean | null | undefined;
export type CsvColumn<Item> = [head: string, value: (item: Item) => CsvValue];

export const csvType = 'text/csv;charset=utf-8';

// Without this mark, Excel reads the file in the system's legacy encoding.
const byteOrderMark = '\ufeff';

// Where the list separator is a semicolon, bar or tab, a spreadsheet starts a new cell there, and
// after a line break, whatever the quotes say. Some also skip blanks and take full-width signs.
// A user ID such as `sms|+34600111222` can't call anything, and stays as it is.
const formula = /(?<=^|[;\t\r\n]|\|(?![+-][\w-]*$))(?=[\s\p{Cc}\p{Cf}"]*[=+\-@＝＋－＠])/gu;

function cellOf(value: CsvValue): string {
  if (typeof value !== 'string') return String(value ?? '');
  const safe = value.replace(formula, "'");
  return /[",;\t\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

export const csvLine = (values: CsvValue[]): string => `${values.map(cellOf).join()}\r\n`;

export function csvRows<Item>(columns: CsvColumn<Item>[], items: Item[]): string {
  return items.map((item) => csvLine(columns.map(([, value]) => value(item)))).join('');
}

export function csvOf<Item>(columns: CsvColumn<Item>[], items: Item[]): string {
  return byteOrderMark + csvLine(columns.map(([head]) => head)) + csvRows(columns, items);
}
