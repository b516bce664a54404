// Lets a screen choose defaults that leave an older ledger's format as it is.

import { useReading } from './reading';
import type { Session } from './schema';
import { session } from './session';

export const portalFormat = 3;
export const checkScopeFormat = 5;
export const freeFormat = 6;
export const metersFormat = 6;
export const overageFormat = 7;

// The session is read again because the format may have moved since the sign-in. An older node
// doesn't report it, and then counts as lacking it.
export function useHasFormat(needed: number): boolean {
  const current = useReading<Session>('session').body ?? session.value;
  return (current?.ledgerFormat ?? 0) >= needed;
}
