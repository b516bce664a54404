// What a reviewer should notice about a key, and which decisions are still open for it.

import { lastUseOf } from '../past';
import { hasWords } from '../search';
import type { ReviewItem } from '../types';

export type Decision = 'keep' | 'revoke';

export interface Circumstances {
  now: number;
  // Whether a key without scopes has full access. Undefined if the reviewer can't find out.
  emptyIsAll?: boolean;
}

const day = 24 * 3600e3;

export const heldScopes = (item: ReviewItem): string[] =>
  item.effective?.flatMap((grant) => grant.scopes) ?? item.scopes;

const idleSince = ({ beforeImport: past, createdAt }: ReviewItem): string =>
  (past?.neverUsed && past.createdAt) || createdAt;

export const signs = {
  unused: (item: ReviewItem, { now }: Circumstances) =>
    Date.parse(lastUseOf(item) ?? idleSince(item)) < now - 90 * day,
  never: (item: ReviewItem) => !lastUseOf(item),
  full: (item: ReviewItem, { emptyIsAll }: Circumstances) =>
    !item.limitedTo &&
    (heldScopes(item).includes('*') || (item.scopes.length === 0 && emptyIsAll !== false)),
  ownerless: (item: ReviewItem) => !item.owner,
  lasting: (item: ReviewItem) => !item.expiresAt,
  inactive: ({ status }: ReviewItem) => status === 'expired' || status === 'suspended',
  changed: (item: ReviewItem) =>
    item.status !== 'revoked' &&
    (item.reopened ||
      item.currentRevision !== (item.decision ? item.revision : item.listedRevision)),
};
export type Sign = keyof typeof signs;

export interface Filter {
  view: 'pending' | 'keep' | 'revoke' | 'all';
  search: string;
  signs: Sign[];
}

export function matches(item: ReviewItem, filter: Filter, given: Circumstances): boolean {
  const { keyId, name, owner, hint, environment, scopes, createdBy, decision } = item;
  const view = decision === 'already_revoked' ? 'revoke' : decision ?? 'pending';
  return (
    (filter.view === 'all' || filter.view === view) &&
    filter.signs.every((sign) => signs[sign](item, given)) &&
    hasWords(filter.search, [keyId, name, owner, hint, environment, createdBy?.name, ...scopes])
  );
}

// A kept key is listed as it was then, so keeping it again would approve changes unseen.
export function isOpenTo(decision: Decision, item: ReviewItem): boolean {
  return decision === 'keep' ? !item.decision : item.status !== 'revoked';
}

export function isInUse(item: ReviewItem, now: number): boolean {
  return Date.parse(lastUseOf(item) ?? '') > now - day;
}

// A selection holds these, so a key that changes drops out of it.
export const versionOf = (item: ReviewItem): string => `${item.keyId}/${item.currentRevision}`;
