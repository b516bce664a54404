// A key's scopes, short enough for a table.

import type { ReactElement } from 'react';
import { scopesInForce } from '../scopes';
import { text } from '../text';
import type { Key } from '../types';
import { systemWorkspace, useWorkspaces } from '../workspaces';

// An empty list means nothing or everything: the workspace says which.
export function grantsAll(scopes: string[], emptyIsAll: boolean): boolean {
  return scopes.includes('*') || (scopes.length === 0 && emptyIsAll);
}

// The scope through which a key has access. It is missing where an empty list grants everything.
export function Scope({ name }: { name: string | null }): ReactElement {
  return !name || name === '*' ? <strong>{text.keysFullAccess}</strong> : <code>{name}</code>;
}

// Without `emptyIsAll`, the workspace's rule is unknown.
export function Scopes({ of, emptyIsAll }: { of: string[]; emptyIsAll?: boolean }): ReactElement {
  const [first, ...others] = of;
  if (!first && emptyIsAll === undefined) return <>{text.reviewEmptyScopes}</>;
  if (grantsAll(of, !!emptyIsAll)) return <strong>{text.keysFullAccess}</strong>;
  if (first === undefined) return <span className="muted">{text.keysNoScopes}</span>;
  return (
    <span title={of.join('\n')}>
      <code>{first}</code> {others.length > 0 && <span className="muted">+{others.length}</span>}
    </span>
  );
}

interface Place extends Partial<Pick<Key, 'workspace' | 'resource'>> {
  // The event at which the key had the list; by default the newest.
  seq?: number;
}

// What an empty list grants. That is unknown if the workspace can't be read, or has changed since.
export function EmptyScopes({ workspace, resource = null, seq = Infinity }: Place): ReactElement {
  const known = useWorkspaces()?.find((one) => one.slug === workspace && one.seq <= seq);
  if (!known && workspace !== systemWorkspace) return <Scopes of={[]} />;
  return <Scopes {...scopesInForce({ scopes: [], resource }, known)} />;
}
