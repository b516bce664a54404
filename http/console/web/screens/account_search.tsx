// Searching the accounts of a workspace.

import type { ReactElement } from 'react';
import { query } from '../api';
import { TextField } from '../parts/fields';
import { isToken } from '../search';
import { text } from '../text';

// An obvious token need not leave the browser.
export function accountsPath(workspace: string, entered: string): string {
  const q = isToken(entered) ? '' : entered.trim();
  return `workspaces/${workspace}/accounts${query({ order: 'newest', q })}`;
}

interface Properties {
  q: string;
  onChange: (q: string) => void;
}

export function AccountSearch({ q, onChange }: Properties): ReactElement {
  const change = (part: { q?: string }): void => onChange(part.q ?? '');
  return <TextField form={{ q }} change={change} name="q" label={text.accountsFind} />;
}
