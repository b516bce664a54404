// The reports of `keyledger audit report`, as tables and downloads.

import type { ReactElement } from 'react';
import { rangeOf, timesOf } from '../days';
import { usePages } from '../pages';
import { DateRange } from '../parts/date_range';
import { FilterBar, FilterSelect } from '../parts/filter_bar';
import { Icon } from '../parts/icons';
import { More } from '../parts/more';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { address, pastMoment, useFilter, usePublicFilter, type ScreenProperties } from '../routes';
import { offeredScopes } from '../scopes';
import { may, session } from '../session';
import { useShared } from '../store';
import { text } from '../text';
import { date } from '../text/formats';
import { typed } from '../typed_filters';
import type { Review } from '../types';
import { systemWorkspace, useWorkspace, useWorkspaceOptions, workspaces } from '../workspaces';
import { DownloadAll, Downloads } from './downloads';
import { usableKinds, type Kind } from './kinds';
import { Rows } from './rows';
import type { Asked } from './source';
import { Verifying } from './verifying';
import './reports.css';

const periodDays = 90;
const ages = [7, 30, 60, 90, 180, 365, 730];
const noFilter = { only: '', from: '', to: '', scope: '', days: '', id: '' };

interface Properties {
  kind: Kind;
  query: URLSearchParams;
}

// The workspace and the period stay from one report to the next.
function addressOf(name: string, query: URLSearchParams): string {
  const kept = ['only', 'from', 'to'].map((field) => [field, query.get(field)]);
  return address('reports', name, Object.fromEntries(kept));
}

const everywhere = '*';

// Returns '' for all workspaces. Reports about admins or the ledger begin with all of them.
function useCovered(kind?: Kind): string {
  const [{ only }] = useFilter(noFilter);
  const current = useWorkspace()?.slug ?? '';
  if (only) return only === everywhere ? '' : only;
  const ofAll = ['privileged', 'access-log', 'integrity', 'unknown'];
  return !kind || ofAll.includes(kind.name) ? '' : current;
}

function Coverage({ only }: { only: string }): ReactElement | null {
  const [, change] = useFilter(noFilter);
  const options = useWorkspaceOptions(only === systemWorkspace ? '' : only);
  if (session.value?.workspace) return null;
  return (
    <FilterSelect
      label={text.reportCovers}
      any={text.reportEverywhere}
      value={only}
      options={[...options, [systemWorkspace, text.reportAdminKeys]]}
      onChange={(slug) => change({ only: slug || everywhere })}
    />
  );
}

function ScopeChoice({ only }: { only: string }): ReactElement {
  const [{ scope }, change] = useFilter(noFilter);
  const covered = (useShared(workspaces) ?? []).filter(({ slug }) => !only || slug === only);
  const names = new Set(covered.flatMap((one) => offeredScopes(one).map(({ name }) => name)));
  usePublicFilter('scope', scope, names.has(scope));
  const take = ({ value }: HTMLInputElement): void =>
    change(typed({ scope: value.replace(/\s/g, '') }));
  return (
    <>
      <input
        className="limit"
        list="report-scopes"
        aria-label={text.reportFields.scope}
        placeholder={text.reportFields.scope}
        spellCheck={false}
        defaultValue={scope}
        onChange={({ target }) => (!target.value || names.has(target.value)) && take(target)}
        onBlur={({ target }) => take(target)}
        onKeyDown={({ key, currentTarget }) => key === 'Enter' && take(currentTarget)}
      />
      <datalist id="report-scopes">
        {[...names].map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}

function OfLedger({ kind, query }: Properties): ReactElement {
  const [filter, change] = useFilter(noFilter);
  const period = rangeOf(query, periodDays);
  const days = filter.days || String(kind.age?.[1]);
  const only = useCovered(kind);
  const asked: Asked = {
    workspace: only,
    asOf: pastMoment(),
    scope: kind.hasScope ? filter.scope : null,
    ...(kind.hasPeriod ? timesOf(period) : {}),
    ...(kind.age ? { [kind.age[0]]: `-${days}d` } : {}),
  };
  return (
    <>
      <FilterBar>
        {kind.name !== 'integrity' && <Coverage only={only} />}
        {kind.hasScope && <ScopeChoice only={only} />}
        {kind.hasPeriod && <DateRange value={period} onChange={change} />}
        {kind.age && (
          <FilterSelect
            label={text.reportAge}
            value={days}
            options={[...new Set([...ages, Number(days)])].map((age) => [
              String(age),
              text.reportForDays(age),
            ])}
            onChange={(age) => change({ days: age })}
          />
        )}
        <Downloads name={kind.name} asked={asked} />
      </FilterBar>
      <Rows kind={kind} asked={asked} />
    </>
  );
}

function OfReview({ kind }: Properties): ReactElement {
  const [filter, change] = useFilter(noFilter);
  const reviews = usePages<Review>('reviews', 1000);
  const signed = reviews.items
    .filter(({ status }) => status === 'signed')
    .sort((one, other) => Date.parse(other.closedAt ?? '') - Date.parse(one.closedAt ?? ''));
  const id = filter.id || signed[0]?.id;
  const nameOf = (one: Review): string =>
    `${one.name} · ${one.workspace} · ${date(one.closedAt ?? 0)}`;
  return (
    <>
      <Trouble problem={reviews.problem} again={reviews.again} />
      {!id && reviews.isWhole && (
        <div className="empty">
          <p>{text.reportNoReview}</p>
          <a href={address('reviews')}>{text.screens.reviews}</a>
        </div>
      )}
      <More of={reviews} />
      {id && (
        <>
          <FilterBar>
            <FilterSelect
              label={text.reportKinds.review[0]}
              value={id}
              options={signed.map((one) => [one.id, nameOf(one)])}
              onChange={(chosen) => change({ id: chosen })}
            />
            <Downloads name="review" asked={{ id }} />
          </FilterBar>
          <Verifying />
          <Rows kind={kind} asked={{ id }} />
        </>
      )}
    </>
  );
}

function OfKey({ kind }: Properties): ReactElement {
  const [{ id }, change] = useFilter(noFilter);
  const asked = { id, asOf: pastMoment() };
  // Anything else may be a token, which must stay out of the address.
  const take = (entered: string): void =>
    change({ id: /key_[0-9A-Z]{26}\b/i.exec(entered)?.[0] ?? '' });
  return (
    <>
      <FilterBar>
        <input
          className="search"
          aria-label={text.reportKeyId}
          placeholder={text.reportKeyId}
          spellCheck={false}
          defaultValue={id}
          onChange={({ target }) => take(target.value)}
        />
        {id && <Downloads name="key" asked={asked} />}
      </FilterBar>
      {id && <Rows kind={kind} asked={asked} />}
      {!id && may('keys:read') && (
        <p className="muted note">
          <a href={addressOf('inventory', new URLSearchParams())}>{text.reportPickKey}</a>
        </p>
      )}
    </>
  );
}

function Catalogue({ query }: Pick<Properties, 'query'>): ReactElement {
  const [, change] = useFilter(noFilter);
  const only = useCovered();
  const period = rangeOf(query, periodDays);
  const kinds = usableKinds();
  return (
    <main className="reports">
      <Title>{text.screens.reports}</Title>
      <p className="muted">{text.reportsAbout}</p>
      <FilterBar>
        <Coverage only={only} />
        <DateRange value={period} onChange={change} />
        <DownloadAll asked={{ workspace: only, asOf: pastMoment() }} period={timesOf(period)} />
      </FilterBar>
      <div className="report-groups">
        {[...new Set(kinds.map(({ group }) => group))].map((group) => (
          <section key={group} className="panel">
            <h2>{text.reportGroups[group]}</h2>
            <ul>
              {kinds
                .filter((kind) => kind.group === group)
                .map(({ name }) => (
                  <li key={name}>
                    <a href={addressOf(name, query)}>{text.reportKinds[name][0]}</a>
                    <p className="muted small">{text.reportKinds[name][1]}</p>
                  </li>
                ))}
            </ul>
          </section>
        ))}
      </div>
    </main>
  );
}

export function Reports({ id, query }: ScreenProperties): ReactElement {
  const kind = usableKinds().find(({ name }) => name === id);
  if (!kind) return <Catalogue query={query} />;
  const [title, about] = text.reportKinds[kind.name];
  const Report = !kind.hasSubject ? OfLedger : kind.name === 'key' ? OfKey : OfReview;
  return (
    <main className="reports">
      <a className="back" href={addressOf('', query)}>
        <Icon name="left" />
        {text.reportsAll}
      </a>
      <Title>{title}</Title>
      <p className="muted">{about}</p>
      <Report key={kind.name} kind={kind} query={query} />
    </main>
  );
}
