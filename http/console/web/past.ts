// An imported key's last use and hint are the old system's word until this ledger has its own.

import type { Key } from './types';

export type Used = Pick<Key, 'lastUsedAt' | 'beforeImport'>;

export const lastUseOf = (key: Used): string | null =>
  key.lastUsedAt ?? key.beforeImport?.lastUsedAt ?? null;

export const hintOf = (key: Pick<Key, 'hint' | 'beforeImport'>): string | null =>
  key.hint ?? key.beforeImport?.hint ?? null;
