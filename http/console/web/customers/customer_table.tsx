// The columns of the list of customers, on the screen and in its export.

import type { ReactElement } from 'react';
import type { CsvColumn } from '../csv';
import { Meter } from '../parts/cards';
import type { Column } from '../parts/table';
import { Status, When } from '../parts/words';
import { address } from '../routes';
import type { Plan } from '../schema';
import { namedQuotasOf, quotaOf, shareOf } from '../screens/quota';
import { SharedBy } from '../screens/shared_account';
import { text } from '../text';
import { number } from '../text/formats';
import type { Key } from '../types';
import { customerName } from './record';

function Name({ of }: { of: Key }): ReactElement {
  return (
    <>
      <a href={address('customers', of.id)}>{customerName(of)}</a>
      {of.name && of.owner !== of.name && <p className="muted small">{of.owner}</p>}
      {!of.customerSince && <p className="muted small">{text.accountsPlain}</p>}
      <SharedBy account={of} />
    </>
  );
}

// Without `quota`, it shows the fullest of the named ones.
export function Used({ of }: { of: Key }): ReactElement {
  const [fullest] = namedQuotasOf(of)
    .map(([name, { used = 0, limit }]) => ({ name, used, total: limit }))
    .sort((a, b) => b.used * a.total - a.used * b.total);
  const share = shareOf(of) ?? fullest;
  if (!share) return <span className="muted">{text.customerNoQuota}</span>;
  return (
    <>
      {share === fullest && `${fullest.name}: `}
      {text.keyUsed(number(share.used), number(share.total))}
      <Meter used={share.used} limit={share.total} label={text.keyQuotaLeft} />
    </>
  );
}

export function customerColumns(plans: Plan[]): Column<Key>[] {
  const nameOf = (plan?: string) => plans.find(({ slug }) => slug === plan)?.name ?? plan ?? '–';
  const planOf = ({ plan, nextPlan }: Key) =>
    nameOf(plan) + (nextPlan ? ` → ${nameOf(nextPlan)}` : '');
  const resets = (one: Key) =>
    !one.closedAt && quotaOf(one) && <When at={quotaOf(one)?.resetsAt ?? null} />;
  return [
    [text.customerOne, 'c2 wide', (one) => <Name of={one} />, 'name'],
    [text.keysStatus, 'c3', (one) => <Status of={one} />],
    [text.planOne, 'named wide', planOf],
    [text.keyQuota, 'used', (one) => !one.closedAt && <Used of={one} />, '-quota'],
    [text.quotaResets, 'named fit', resets],
    [text.keyCreated, 'fit created', (one) => <When at={one.createdAt} />, '-created'],
  ];
}

export const exportedColumns: CsvColumn<Key>[] = [
  ['id', (one) => one.id],
  ['name', (one) => one.name],
  ['owner', (one) => one.owner],
  ['status', (one) => (one.closedAt ? 'closed' : one.status)],
  ['plan', (one) => one.plan],
  ['quota', (one) => quotaOf(one)?.limit],
  ['window', (one) => quotaOf(one)?.window],
  ['used', (one) => shareOf(one)?.used],
  ['credits', (one) => quotaOf(one)?.credits],
  ['remaining', (one) => quotaOf(one)?.remaining],
  ['resetsAt', (one) => quotaOf(one)?.resetsAt],
  ['createdAt', (one) => one.createdAt],
  ['customerSince', (one) => one.customerSince],
  ['nextPlan', (one) => one.nextPlan],
  ['expiresAt', (one) => one.expiresAt],
];
