// The customers of a workspace and its other accounts, and below them the owners who have neither.

import { useState, type ReactElement } from 'react';
import { query } from '../api';
import { usePages, type Pages } from '../pages';
import { Export } from '../parts/export';
import { Chip, FilterBar, FilterSelect } from '../parts/filter_bar';
import { Icon } from '../parts/icons';
import { More } from '../parts/more';
import { SearchField } from '../parts/search';
import { Table } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { usePlans } from '../plans/known_plans';
import { useReading } from '../reading';
import { address, go, pastMoment, useFilter, usePublicFilter } from '../routes';
import type { ListCounts, Plan } from '../schema';
import { FoundToken } from '../screens/found_token';
import { may } from '../session';
import { text } from '../text';
import { useTokenSearch } from '../token_search';
import type { Key, Workspace } from '../types';
import { Adopt } from './adopt';
import { NewCustomer } from './customer_form';
import { customerColumns, exportedColumns } from './customer_table';
import { health, withoutAccount } from './keys_of';
import { ownersOf } from './matches';

const views = [
  ['near', 'quotaNear', { status: 'active', quotaUsed: 80 }],
  ['over', 'quotaUsedUp', { status: 'active', quotaUsed: 100 }],
  ['refused', 'refused', { refused: 'true' }],
  ['suspended', 'suspended', { status: 'suspended' }],
] as const;
const byAge: Record<string, string> = { '-created': 'newest', created: 'oldest' };
const unfiltered = { q: '', plan: '', show: '', order: '-quota' };

export function CustomerList({ workspace }: { workspace: Workspace }): ReactElement {
  const { slug } = workspace;
  const [filter, change] = useFilter(unfiltered);
  const [open, setOpen] = useState<'new' | 'adopt' | null>(null);
  const { q, plan, show, order } = filter;
  // The server can neither sort nor count the past.
  const isNow = !pastMoment();
  const asked = { q: q.trim(), plan, ...(isNow && views.find(([name]) => name === show)?.[2]) };
  const path = (by: string): string =>
    `workspaces/${slug}/accounts${query({ ...asked, order: by, health: health() })}`;
  const found = usePages<Key>(path(isNow ? byAge[order] ?? order : 'newest'), 50);
  const loose = query({ ...withoutAccount, ...asked, order: 'newest' });
  const keys = usePages<Key>(isNow ? `workspaces/${slug}/keys${loose}` : null, 100, 30);
  const knownPlans = usePlans(slug).body;
  const plans = knownPlans?.items ?? [];
  const owners = ownersOf(keys.items, q);
  usePublicFilter('q', q, [found, keys].some((one) => one.isCurrent && one.items.length > 0));
  const isEmpty = found.isWhole && found.items.length === 0;
  const hasOthers =
    owners.length > 0 || found.items.some((one) => !one.customerSince && !one.closedAt);
  const onClose = (): void => {
    setOpen(null);
    found.again();
    keys.again();
  };
  return (
    <main className="customers">
      <header className="head">
        <Title>{text.screens.customers}</Title>
        <div className="row end">
          {hasOthers && may('keys:write') && (
            <button type="button" onClick={() => setOpen('adopt')}>
              {text.adoptAll}…
            </button>
          )}
          <a className="button" href={address('statements', '', { at: null })}>
            {text.screens.statements}
          </a>
          {!isEmpty && (
            <Export name={`customers-${slug}`} rows={path('oldest')} columns={exportedColumns} />
          )}
          {may('keys:write') && (
            <button type="button" className="primary" onClick={() => setOpen('new')}>
              <Icon name="plus" />
              {text.customerNew}
            </button>
          )}
        </div>
      </header>
      <Filters {...{ slug, filter, change, plans }} />
      <Trouble problem={found.problem} again={found.again} />
      {isEmpty && owners.length === 0 && !keys.busy && (
        <section className="empty">
          <h2>{q || plan || show ? text.customersNoMatch : text.customersEmpty}</h2>
          <p>{text.customersHelp}</p>
        </section>
      )}
      {!isEmpty && (
        <Table
          caption={text.screens.customers}
          items={found.isWhole === null ? null : found.items}
          keyOf={({ id }) => id}
          mark={() => [knownPlans]}
          busy={found.busy}
          columns={customerColumns(plans)}
          sorting={isNow ? { order, onChange: (next) => change({ order: next }) } : undefined}
        />
      )}
      <More of={found} />
      <Trouble problem={keys.problem} again={keys.again} />
      {(owners.length > 0 || keys.isWhole === false) && <Owners {...{ owners, keys }} />}
      {open === 'adopt' && <Adopt workspace={slug} onAdopted={onClose} onClose={onClose} />}
      {open === 'new' && (
        <NewCustomer
          workspace={workspace}
          onCreated={(id) => go(address('customers', id))}
          onClose={onClose}
        />
      )}
    </main>
  );
}

interface FilterProperties {
  slug: string;
  filter: typeof unfiltered;
  change: (part: Partial<typeof unfiltered>) => void;
  plans: Plan[];
}

function Filters({ slug, filter, change, plans }: FilterProperties): ReactElement {
  const { q, plan, show } = filter;
  const counted = query({ q: q.trim(), plan, counts: 'true', limit: 1 });
  const path = pastMoment() ? null : `workspaces/${slug}/accounts${counted}`;
  const counts = useReading<{ counts?: ListCounts }>(path).body?.counts;
  const { token, search } = useTokenSearch(change);
  const chips = [['all', 'total'] as const, ...views].map(([name, member]) => (
    <Chip
      key={name}
      label={text.customerViews[name]}
      count={counts?.[member] ?? undefined}
      isOn={(show || 'all') === name}
      onClick={() => change({ show: name === show || name === 'all' ? '' : name })}
    />
  ));
  return (
    <>
      <FilterBar chips={path && chips}>
        <SearchField label={text.customersFind} value={token || q} onChange={search} delayed />
        {plans.length > 0 && (
          <FilterSelect
            label={text.planOne}
            any={text.plansAll}
            value={plan}
            options={plans.map((one) => [one.slug, one.name])}
            onChange={(next) => change({ plan: next })}
          />
        )}
      </FilterBar>
      {token && <FoundToken token={token} />}
    </>
  );
}

function Owners({ owners, keys }: { owners: string[]; keys: Pages<Key> }): ReactElement {
  return (
    <section className="answer" aria-labelledby="owners">
      <h2 id="owners">{text.ownersTitle}</h2>
      <ul className="chips owners">
        {owners.map((owner) => (
          <li key={owner}>
            <a className="button" href={address('customers', 'owner', { owner })}>
              <span className="clip">{owner}</span>
            </a>
          </li>
        ))}
      </ul>
      <More of={keys}>{!keys.isWhole && text.customerNewestKeys(keys.items.length)}</More>
    </section>
  );
}
