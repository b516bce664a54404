// Audit: who could use a scope on a day.

import { useState, type FormEvent, type ReactElement, type ReactNode } from 'react';
import { query as toQuery } from '../api';
import { dayOf, endOf, fullDate, isDay, startOf, timeZone } from '../days';
import { usePages } from '../pages';
import { More } from '../parts/more';
import { Scope } from '../parts/scopes';
import { Select } from '../parts/select';
import { KeyLink } from '../parts/subject';
import { Table } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { StatedReason, Who } from '../parts/who';
import { Hint, When } from '../parts/words';
import { useReading } from '../reading';
import { address, go, pastMoment, usePublicFilter, type ScreenProperties } from '../routes';
import { expecting } from '../parts/fields';
import type { AccessPage } from '../schema';
import { offeredScopes } from '../scopes';
import { text } from '../text';
import { clock } from '../text/formats';
import { typed } from '../typed_filters';
import type { AccessItem, Page, Workspace } from '../types';
import { useWorkspace } from '../workspaces';
import { resourcePattern } from '../screens/key_form';
import { AccessNotes } from './access_notes';

export function Audit({ query }: ScreenProperties): ReactElement {
  return (
    <main>
      <Title>{text.screens.audit}</Title>
      <WhoCould key={query.get('workspace')} query={query} />
    </main>
  );
}

function Field(of: { name: string; label: string; children: ReactNode }): ReactElement {
  return (
    <span>
      <label htmlFor={of.name}>{of.label}</label> {of.children}
    </span>
  );
}

function ask(event: FormEvent<HTMLFormElement>): void {
  event.preventDefault();
  const fields = Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>;
  const { scope, resource } = fields;
  go(address('audit', '', { ...fields, ...typed({ scope, resource }) }));
}

// The day as a bar: when the key could, between midnight and midnight.
function Span({ item, day }: { item: AccessItem; day: string }): ReactElement {
  const [start, end] = [startOf(day), endOf(day)].map(Date.parse) as [number, number];
  const [from, to] = [Date.parse(item.from), Date.parse(item.to)];
  const place = (time: number): number => (144 * (time - start)) / (end - start);
  const shown = place(Math.min(to, Date.now())) - place(from); // nothing of the future
  const isWhole = from <= start && to >= end;
  const words = isWhole
    ? text.auditAllDay
    : to >= end
      ? text.auditFrom(clock(from))
      : from <= start
        ? text.auditUntil(clock(to))
        : `${clock(from)} – ${clock(to)}`;
  return (
    <>
      <svg className="span" viewBox="0 0 144 8" preserveAspectRatio="none" aria-hidden="true">
        <rect x={place(from)} width={Math.max(2, shown)} height="8" />
      </svg>
      <span className="muted small">{words}</span>
    </>
  );
}

// The key as it was when it could last: not what somebody has changed since.
function lastMoment(item: AccessItem): string | null {
  const end = Date.parse(item.to);
  return end > Date.now() ? null : new Date(Math.max(end - 1, Date.parse(item.from))).toISOString();
}

interface AnswerProperties {
  path: string;
  day: string;
  // Some admin keys are sessions, whose names were typed: KeyLink finds out which.
  ofAdmins: boolean;
}

// Puts each session below its holder.
function byHolder(items: AccessItem[]): AccessItem[] {
  const place = ({ holder, keyId }: AccessItem): string => (holder?.id ?? '') + keyId;
  return [...items].sort((one, other) => place(one).localeCompare(place(other)));
}

function Answer({ path, day, ofAdmins }: AnswerProperties): ReactElement {
  const found = usePages<AccessItem>(path, 100);
  const first = useReading<AccessPage>(ofAdmins ? `${path}&limit=1` : null);
  const ways = (first.body?.otherWays ?? []).map((way) => ({ ...way, keyId: way.id }));
  const items = ofAdmins
    ? [...(ways as Partial<AccessItem>[] as AccessItem[]), ...byHolder(found.items)]
    : found.items;
  const keys = new Set(found.items.map((item) => item.keyId)).size;
  const owners = new Set(found.items.map((item) => item.owner)).size;
  const title = found.isWhole ? text.auditAnswer(keys, owners) : text.auditFirstKeys(keys);
  return (
    <section className="answer" aria-labelledby="answer" aria-busy={found.busy}>
      <h2 id="answer" aria-live="polite">
        {found.isWhole === null ? text.auditSearching : title}
      </h2>
      <p className="muted">{text.auditWholeDay(fullDate(day), timeZone)}</p>
      <Trouble problem={found.problem} again={found.again} />
      {!found.problem && <Trouble problem={first.problem} again={first.again} />}
      {items.length > 0 && (
        <Table
          caption={title}
          items={items}
          keyOf={(one) =>
            [one.keyId, one.scope, one.from, one.changedSeq ?? one.sinceSeq, one.boundTo].join(' ')
          }
          mark={() => [day, ofAdmins]}
          columns={[
            [
              text.keysKey,
              'c2 wide',
              (item) => (
                <>
                  {item.keyId.startsWith('key_') ? (
                    <KeyLink
                      id={item.keyId}
                      name={ofAdmins && item.owner ? null : item.name}
                      at={lastMoment(item)}
                    />
                  ) : (
                    item.name
                  )}
                  {item.hint !== undefined && <Hint hint={item.hint} />}
                </>
              ),
            ],
            [text.keysOwner, 'c3 wide', (item) => item.holder?.name ?? item.owner],
            [
              text.auditHolding,
              'c2',
              (item) => (
                <>
                  <Scope name={item.limitedTo?.join(' ') ?? item.scope} />
                  <AccessNotes {...item} heldScope={item.limitedTo ? (item.scope ?? '*') : ''} />
                </>
              ),
            ],
            [text.auditThatDay, 'c3', (item) => <Span item={item} day={day} />],
            [text.auditSince, 'fit named', (item) => <When at={item.since} />],
            [
              text.auditGrantedBy,
              'named wide',
              (item) => (
                <>
                  <Who {...item} />
                  <StatedReason of={item} />
                </>
              ),
            ],
          ]}
        />
      )}
      <More of={found} />
      <p className="muted small note">{text.auditRecorded}</p>
    </section>
  );
}

function WhoCould({ query }: { query: URLSearchParams }): ReactElement {
  const workspaces = useReading<Page<Workspace>>('workspaces');
  const all = workspaces.body?.items ?? [];
  const first = useWorkspace() ?? all[0];
  const [chosen, setChosen] = useState(query.get('workspace'));
  const workspace = all.find(({ slug }) => slug === chosen) ?? first;
  const asked = {
    workspace: query.get('workspace'),
    scope: query.get('scope'),
    resource: query.get('resource'),
  };
  const day = query.get('day');
  const isListed = all.some((one) => offeredScopes(one).some(({ name }) => name === asked.scope));
  usePublicFilter('scope', asked.scope ?? '', isListed);

  if (!workspace) return <Trouble problem={workspaces.problem} again={workspaces.again} />;
  return (
    <>
      <form className="question" onSubmit={ask}>
        <Field name="scope" label={text.auditWhoCouldUse}>
          <input
            id="scope"
            name="scope"
            list="scopes"
            required
            size={16}
            spellCheck={false}
            defaultValue={asked.scope ?? workspace.scopes[0]?.name}
            key={workspace.slug}
          />
          <datalist id="scopes">
            {offeredScopes(workspace).map(({ name, description }) => (
              <option key={name} value={name}>
                {description}
              </option>
            ))}
          </datalist>
        </Field>
        <Field name="resource" label={text.auditOn}>
          <input
            id="resource"
            name="resource"
            size={14}
            placeholder={text.auditAnyResource}
            {...expecting(resourcePattern, text.newKeyResourceWrong)}
            title={text.auditResourceForm}
            defaultValue={asked.resource ?? ''}
            spellCheck={false}
          />
        </Field>
        <Field name="workspace" label={text.auditIn}>
          <Select
            id="workspace"
            name="workspace"
            value={workspace.slug}
            options={all.map(({ slug, name }) => [slug, name])}
            onChange={setChosen}
          />
        </Field>
        <Field name="day" label={text.auditOnDay}>
          <input
            id="day"
            name="day"
            type="date"
            required
            max={dayOf(Date.now())}
            defaultValue={isDay(day) ? day : dayOf(pastMoment() ?? Date.now())}
          />
        </Field>
        <button className="primary">{text.auditShow}</button>
      </form>
      {asked.scope && workspace.scopes.length > 0 && !isListed && (
        <p className="banner warn note">{text.auditUnknownScope(asked.scope)}</p>
      )}
      {asked.scope && isDay(day) ? (
        <Answer
          day={day}
          ofAdmins={(asked.workspace ?? 'system') === 'system'}
          path={`access${toQuery({
            ...asked,
            since: startOf(day),
            until: endOf(day),
            includeInstants: 'true',
          })}`}
        />
      ) : (
        <p className="muted answer">{text.auditHelp}</p>
      )}
      <p className="note">
        <a href={address('reports', 'access', { only: workspace.slug, scope: asked.scope })}>
          {text.reportOverPeriod}
        </a>
      </p>
    </>
  );
}
