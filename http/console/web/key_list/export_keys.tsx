// The CSV file of a list of keys. Its headings are the same in every language.

import type { ReactElement } from 'react';
import type { CsvColumn } from '../csv';
import type { Source } from '../pages';
import { Export } from '../parts/export';
import { grantsAll } from '../parts/scopes';
import type { Key, Workspace } from '../types';
import { filterNames, type Filter } from './filter';

const plain = (...names: (keyof Key)[]): CsvColumn<Key>[] =>
  names.map((name) => [name, (key) => key[name]?.toString()]);

// Tells the files of different filters apart. It leaves out the values, which may name a person.
function suffixOf(filter: Partial<Filter>): string {
  const words = filterNames.flatMap((name) => {
    const value = filter[name];
    if (!value) return [];
    if (name === 'status') return value.split(',');
    if (name === 'q') return ['search'];
    return value === 'false' ? ['not', name] : [name];
  });
  return ['', ...words].join('-').replace(/[A-Z]/g, '-$&').toLowerCase();
}

interface Properties {
  workspace: Workspace;
  rows: Source<Key>;
  filter?: Filter;
}

export function ExportKeys(of: Properties): ReactElement {
  const { slug, emptyScopes } = of.workspace;
  const columns: CsvColumn<Key>[] = [
    ...plain('id', 'name', 'owner', 'hint', 'environment', 'status'),
    ['health', (key) => key.health?.state],
    ['scopes', (key) => key.scopes.join(' ')],
    ['fullAccess', (key) => grantsAll(key.scopes, emptyScopes === 'all')],
    ...plain('createdAt', 'lastUsedAt', 'expiresAt', 'rotatedAt', 'revokedAt', 'account'),
    ['accountName', (key) => key.health?.account?.name],
    ...plain('plan'),
    ['quotaUsed', (key) => key.health?.quota?.used],
    ['quotaTotal', (key) => key.health?.quota?.total],
    ['allowedIps', (key) => key.allowedIps.join(' ')],
    ['allowedOrigins', (key) => key.allowedOrigins?.join(' ')],
    ['oldSystemCreatedAt', (key) => key.beforeImport?.createdAt],
    [
      'oldSystemLastUsedAt',
      ({ beforeImport: past }) => (past?.neverUsed ? 'never' : past?.lastUsedAt),
    ],
    ['oldSystemHint', (key) => key.beforeImport?.hint],
  ];
  const name = `keys-${slug}${suffixOf(of.filter ?? {})}`;
  return <Export name={name} rows={of.rows} columns={columns} />;
}
