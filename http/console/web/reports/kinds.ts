// The reports that the server writes: what each one asks for, and which fields its table shows.

import { may, session } from '../session';
import type { text } from '../text';

export type ReportName = keyof typeof text.reportKinds;
export type FieldName = keyof typeof text.reportFields;

export interface Kind {
  name: ReportName;
  group: keyof typeof text.reportGroups;
  fields: FieldName[];
  // Scopes besides events:read.
  needs: string[];
  age?: [parameter: string, days: number];
  hasPeriod?: boolean;
  hasScope?: boolean;
  hasSubject?: boolean;
  // Left out of "Download all", as it is of `audit report all`.
  isExtra?: boolean;
}

const ofKeys = (name: ReportName, ...fields: FieldName[]): Kind => ({
  name,
  group: 'keys',
  fields: ['name', 'owner', 'workspace', ...fields],
  needs: ['keys:read', 'workspaces:read'],
});

const kinds: Kind[] = [
  ofKeys('inventory', 'status', 'scopes', 'lastUsedAt', 'expiresAt'),
  { ...ofKeys('dormant', 'scopes', 'lastUsedAt', 'idleDays'), age: ['unusedSince', 90] },
  { ...ofKeys('over-age', 'lastUsedAt', 'rotatedAt', 'secretDays'), age: ['rotatedBefore', 365] },
  ofKeys('no-expiry', 'scopes', 'createdAt', 'lastUsedAt'),
  ofKeys('over-lifetime', 'expiresAt', 'latestExpiry'),
  {
    name: 'access',
    group: 'access',
    fields: ['name', 'owner', 'workspace', 'scope', 'from', 'to', 'actor'],
    needs: ['workspaces:read'],
    hasPeriod: true,
    hasScope: true,
  },
  {
    name: 'privileged',
    group: 'access',
    fields: ['name', 'owner', 'workspace', 'scope', 'since', 'actor'],
    needs: ['workspaces:read'],
    hasScope: true,
  },
  {
    name: 'revocations',
    group: 'access',
    fields: ['name', 'owner', 'time', 'actor', 'reason', 'refusedAfter', 'acceptedAfter'],
    needs: ['keys:read'],
    hasPeriod: true,
  },
  {
    name: 'access-log',
    group: 'access',
    fields: ['actor', 'time', 'route', 'filter', 'count'],
    needs: [],
    hasPeriod: true,
  },
  {
    name: 'review',
    group: 'proofs',
    fields: ['name', 'owner', 'scopes', 'decision', 'decidedBy', 'decidedAt', 'reason'],
    needs: [],
    hasSubject: true,
  },
  {
    name: 'key',
    group: 'proofs',
    fields: ['type', 'time', 'actor', 'reason', 'proved'],
    needs: [],
    hasSubject: true,
  },
  { name: 'integrity', group: 'proofs', fields: ['check', 'result', 'detail'], needs: [] },
  {
    name: 'statements',
    group: 'proofs',
    fields: ['customer', 'workspace', 'from', 'until', 'meter', 'total', 'totalFromCredits'],
    needs: [],
    hasPeriod: true,
    isExtra: true,
  },
  {
    name: 'unknown',
    group: 'proofs',
    fields: ['cause', 'from', 'until', 'missing', 'detail'],
    needs: [],
    isExtra: true,
  },
];

// The reports of a bound admin don't have to list the workspaces.
export function usableKinds(): Kind[] {
  const has = (scope: string): boolean =>
    may(scope) || (scope === 'workspaces:read' && Boolean(session.value?.workspace));
  return kinds.filter((kind) => kind.needs.every(has));
}
