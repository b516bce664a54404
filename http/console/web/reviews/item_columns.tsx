// What a review shows about each key.

import type { ReactElement } from 'react';
import type { CsvColumn } from '../csv';
import { LastUsed } from '../parts/old_system';
import { Scopes } from '../parts/scopes';
import type { Column } from '../parts/table';
import { When } from '../parts/words';
import { lastUseOf } from '../past';
import { address } from '../routes';
import { may, session } from '../session';
import { text } from '../text';
import type { ReviewItem } from '../types';
import { effectiveScopes } from './effective';
import { heldScopes, signs, type Circumstances } from './rules';
import { Party } from './summary';

// The key opens in another tab, so that this one keeps its filter and selection.
function name(item: ReviewItem): ReactElement {
  const href = may('keys:read') ? address('keys', item.keyId) : undefined;
  const facts = [
    item.kind === 'key' ? item.hint ?? item.environment : text.identityKinds[item.kind],
    item.resource && `${item.resource.kind}/${item.resource.id}`,
    item.status !== 'active' && text.statuses[item.status],
  ];
  return (
    <>
      <a href={href} target="_blank">
        {item.name ?? text.keysErased}
      </a>
      <p className="muted small">{facts.filter(Boolean).join(' · ')}</p>
    </>
  );
}

// Unlike other lists, this one shortens nothing: the reviewer approves every scope.
function scopes(item: ReviewItem, { emptyIsAll }: Circumstances): ReactElement {
  if (item.effective) return effectiveScopes(item.effective);
  const held = item.scopes;
  if (held.length && !held.includes('*')) return <code>{held.join(', ')}</code>;
  return <Scopes of={held} emptyIsAll={emptyIsAll} />;
}

function created(item: ReviewItem): ReactElement {
  return (
    <>
      <When at={item.createdAt} />{' '}
      <span className="muted small second">
        <Party of={item.createdBy} />
      </span>
    </>
  );
}

function decision(item: ReviewItem): ReactElement {
  const look = item.decision === 'keep' ? 'active' : item.decision ? 'revoked' : 'expired';
  const change = item.reopened ? text.reviewReopened : text.reviewChanged;
  const isOwn = item.keyId === session.value?.identity?.id;
  return (
    <>
      <span className={`status ${look}`}>{text.reviewDecisions[item.decision ?? 'pending']}</span>
      {signs.changed(item) && <span className="status expiring">{change}</span>}
      <p className="muted small">
        {item.decision ? <Party of={item.decidedBy} /> : isOwn && text.reviewOwn}{' '}
        {item.reason && <q>{item.reason}</q>}
      </p>
    </>
  );
}

export function itemColumns(given: Circumstances): Column<ReviewItem>[] {
  return [
    [text.keysName, 'c2 wide', name, 'name'],
    [text.keysOwner, 'c2 wide', (item) => item.owner, 'owner'],
    [text.keysScopes, 'c2 wide', (item) => scopes(item, given)],
    [text.keysLastUsed, 'c2 fit named', (item) => <LastUsed of={item} />, 'lastUsed'],
    [text.keyCreated, 'c2 wide named', created, '-created'],
    [text.reviewDecision, 'c2', decision],
  ];
}

export const itemOrders = {
  name: (item: ReviewItem) => item.name,
  owner: (item: ReviewItem) => item.owner,
  // A key that was never used has been unused for the longest time.
  lastUsed: (item: ReviewItem) => Date.parse(lastUseOf(item) ?? '') || 0,
  created: (item: ReviewItem) => Date.parse(item.createdAt),
};

export const itemCsv: CsvColumn<ReviewItem>[] = [
  ['id', (item) => item.keyId],
  ['name', (item) => item.name],
  ['owner', (item) => item.owner],
  ['status', (item) => item.status],
  ['scopes', (item) => heldScopes(item).join(' ')],
  ['createdAt', (item) => item.createdAt],
  ['lastUsedAt', (item) => item.lastUsedAt],
  ['expiresAt', (item) => item.expiresAt],
  ['decision', (item) => item.decision],
  ['reason', (item) => item.reason],
];
