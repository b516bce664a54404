// What each column of a file becomes, and the first keys that result.

import type { ReactElement } from 'react';
import { Select } from '../parts/select';
import { Table, type Column } from '../parts/table';
import { cellOf } from '../reports/rows';
import type { Row } from '../reports/source';
import type { ChosenColumn, TableColumn } from '../schema';
import { text } from '../text';

export const stops = ({ becomes }: TableColumn): boolean => becomes === 'stops the import';
export const isAmbiguous = ({ becomes }: TableColumn): boolean => becomes === 'digest or token';

interface Properties {
  columns: TableColumn[];
  chosen: ChosenColumn[];
  onChange: (chosen: ChosenColumn[]) => void;
}

export function Columns({ columns, chosen, onChange }: Properties): ReactElement {
  const names: Record<string, string> = text.importFields;
  const isIgnored = ({ becomes }: TableColumn): boolean => becomes.startsWith('ignored');
  const isOpen = (column: TableColumn): boolean => stops(column) || isAmbiguous(column);
  const choice = (column: TableColumn): ReactElement => {
    const { name, becomes } = column;
    const own = chosen.find((one) => one.name === name);
    const others = chosen.filter((one) => one !== own);
    const found = names[isIgnored(column) ? 'ignore' : becomes] ?? becomes;
    const metadata = `metadata.${name.replace(/[=\s]/g, '_')}`;
    return (
      <Select
        aria-label={text.importColumnBecomes(name)}
        any={own ? text.importDetect : isOpen(column) ? text.importChoose : found}
        value={own?.field ?? ''}
        options={[[metadata, text.importAsMetadata], ...Object.entries(names)]}
        onChange={(field) => onChange(field ? [...others, { name, field }] : others)}
      />
    );
  };
  const state = (column: TableColumn): ReactElement => {
    const look = isOpen(column) ? 'expiring' : isIgnored(column) ? 'expired' : 'active';
    return <span className={`status ${look}`}>{text.importColumnStates[look]}</span>;
  };
  return (
    <section>
      <h2>{text.importColumns}</h2>
      <Table
        caption={text.importColumns}
        // Spreadsheets can save thousands of empty columns.
        items={columns.filter(({ name, becomes }) => !/^#\d+ignored: empty$/.test(name + becomes))}
        keyOf={(_, index) => index}
        columns={[
          [text.importColumn, 'c2 wide', ({ name }) => <code>{name}</code>],
          [text.importBecomes, '', choice],
          [text.keysStatus, 'c3 fit', state],
        ]}
      />
    </section>
  );
}

export function Sample({ keys, workspace }: { keys: Row[]; workspace: string }): ReactElement {
  const columns = (['name', 'owner', 'environment', 'scopes', 'expiresAt'] as const).map(
    (field): Column<Row> => [
      text.reportFields[field],
      'wide named',
      (row) => cellOf({ ...row, workspace }, field) || '–',
    ],
  );
  return (
    <section>
      <h2>{text.importSample}</h2>
      <Table caption={text.importSample} items={keys} keyOf={(_, at) => at} columns={columns} />
    </section>
  );
}
