// Roles are names for sets of scopes; the server knows scopes alone.

import type { Key } from '../types';

export const roles = [
  { name: 'administrator', scopes: ['*'] },
  { name: 'operator', scopes: ['keys:*', 'workspaces:read', 'events:read', 'cluster:read'] },
  { name: 'support', scopes: ['keys:read', 'keys:write', 'workspaces:read', 'events:read'] },
  { name: 'auditor', scopes: ['keys:read', 'workspaces:read', 'events:read'] },
  { name: 'gateway', scopes: ['keys:verify'] },
  { name: 'portal', scopes: ['portal:write'] },
] as const;

export type RoleName = (typeof roles)[number]['name'];

export function roleOf(key: Key): RoleName | undefined {
  const held = [...key.scopes].sort().join();
  return roles.find((role) => [...role.scopes].sort().join() === held)?.name;
}
