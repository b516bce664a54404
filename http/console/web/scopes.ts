// The scopes that a screen offers for the keys of a workspace.

import type { Key, Scope, Workspace } from './types';

// The catalogue, and what it lacks: scopes that the key holds, such as `keys:*`, which an edit must
// not drop; and newer admin scopes, which the server grants on older ledgers too.
export function offeredScopes(
  { slug, scopes }: Pick<Workspace, 'slug' | 'scopes'>,
  held: string[] = [],
): Scope[] {
  const builtIn = slug === 'system' ? ['keys:check', 'portal:write', 'reviews:write'] : [];
  const others = new Set([...held, ...builtIn]);
  // Full access is a choice of its own.
  others.delete('*');
  for (const { name } of scopes) others.delete(name);
  return [...scopes, ...[...others].map((name) => ({ name }))];
}

export const covers = (granted: string[], wanted: string): boolean =>
  ['*', wanted, wanted.replace(/:.*/, ':*')].some((one) => granted.includes(one));

// The most that a key can do if it is bound to a resource of this kind.
export const scopeLimit = (workspace?: Workspace | null, kind?: string): string[] | undefined =>
  Object.entries(workspace?.resourceScopes ?? {}).find(([name]) => name === kind)?.[1];

// What both lists grant.
export function withinLimit(scopes: string[], limit?: string[]): string[] {
  if (!limit) return scopes;
  const isCommon = (one: string): boolean => covers(scopes, one) && covers(limit, one);
  return [...new Set([...scopes, ...limit])].filter(isCommon);
}

export const offeredWithin = (scopes: Scope[], limit?: string[]): Scope[] =>
  withinLimit(scopes.map(({ name }) => name), limit).map(
    (name) => scopes.find((one) => one.name === name) ?? { name },
  );

// The scopes that take effect, in the form that a table shows.
export function limitedScopes(held: string[], emptyIsAll: boolean, limit?: string[]) {
  if (!limit) return { of: held, emptyIsAll };
  return { of: withinLimit(!held.length && emptyIsAll ? ['*'] : held, limit), emptyIsAll: false };
}

// `limitedTo` also knows the plans of the key and its customer.
export function scopesInForce(
  { scopes, resource, limitedTo }: Pick<Key, 'scopes' | 'resource' | 'limitedTo'>,
  workspace?: Workspace | null,
) {
  const limit = limitedTo ?? scopeLimit(workspace, resource?.kind);
  return limitedScopes(scopes, workspace?.emptyScopes === 'all', limit);
}

// Lists the key's scopes that its resource allows, but its plan doesn't.
export const withheldFrom = ({ scopes, limitedTo }: Key, ofResource?: string[]): string =>
  withinLimit(scopes, ofResource)
    .filter((one) => !withinLimit([one], limitedTo).length)
    .join(', ');
