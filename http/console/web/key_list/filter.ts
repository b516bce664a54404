// The filters of the key list. The address uses the API's own parameters, so a screen that has
// counted some keys can link to exactly those.

import { query } from '../api';

export const timeFilters = ['unusedSince', 'usedSince', 'expiresBefore', 'rotatedBefore'] as const;
export const filterNames = [
  ...(['q', 'status', 'environment', 'scope', 'owner', 'account', 'plan', 'ids'] as const),
  ...(['neverExpires', 'fullAccess', 'hasAccount'] as const),
  ...(['refused', 'revokedTried', 'oldSecretInUse', 'quotaUsed'] as const),
  ...timeFilters,
];

export type FilterName = (typeof filterNames)[number];
export type Filter = Record<FilterName, string>;

export function filterOf(search: URLSearchParams): Filter {
  const entries = filterNames.map((name) => [name, search.get(name) ?? '']);
  const filter: Filter = Object.fromEntries(entries);
  // A plus sign that was typed into the address arrives as a space.
  for (const name of timeFilters) filter[name] = filter[name].replace(' ', '+');
  return filter;
}

export function keysPath(workspace: string, fields: Record<string, string>): string {
  return `workspaces/${workspace}/keys${query(fields)}`;
}
