// The columns of the list of customers, on the screen and in its export.

import type { ReactElement } from 'react';
import type { CsvColumn } from '../csv';
import { Meter } from '../parts/cards';
import type { Column } from '../parts/table';
import { Status, When } from '../parts/words';
import { address } from '../routes';
import type { Plan } from '../schema';
import { hasRoom, namedQuotasOf, quotaOf, shareOf } from '../screens/quota';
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

// It shows a quota that is in overage, else the plain one, else the fullest of the named ones.
export function Used({ of }: { of: Key }): ReactElement {
  const [quota, share] = [quotaOf(of), shareOf(of)];
  const named = namedQuotasOf(of)
    .map(([name, one]) => ({ ...one, name, used: one.used ?? 0, total: one.limit }))
    .sort((a, b) => b.used * a.total - a.used * b.total);
  const all = [...(quota && share ? [{ ...quota, ...share, name: '' }] : []), ...named];
  const shown = all.find((one) => one.overage && one.overageUsed) ?? all[0];
  if (!shown) return <span className="muted">{text.customerNoQuota}</span>;
  const { name, used, total, overageUsed } = shown;
  return (
    <>
      {name && `${name}: `}
      {text.keyUsed(number(used), number(total))}
      <Meter used={used} limit={total} isOpen={hasRoom(shown)} label={text.keyQuotaLeft} />
      {!!overageUsed && <p className="small">{`${text.namedOverage}: ${number(overageUsed)}`}</p>}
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
  ['overageUsed', (one) => quotaOf(one)?.overageUsed],
];
