// The form for a new key. It offers only what the session allows, and asks nothing that has just
// one answer.

import { useState, type ReactElement } from 'react';
import { Dialog } from '../parts/dialog';
import { TextField } from '../parts/fields';
import { Icon } from '../parts/icons';
import { Segments } from '../parts/segments';
import { Select, SelectField } from '../parts/select';
import { useWriting } from '../reading';
import { offeredWithin, withinLimit } from '../scopes';
import type { KeyAndToken, Scope } from '../types';
import { Actions } from './dialogs';
import { originsIn } from './origin_list';
import { faultOfOrigins, OriginsField } from './origins';
import { isFree, type Resource, type Session } from './session';
import { text, withoutPlus } from './text';
import { show, Trouble } from './trouble';

interface Form {
  name: string;
  environment: string;
  // Its place in the list of the session; -1: bound to nothing.
  resource: number;
  scopes: string[];
  expires: string;
  place: 'server' | 'website';
  origins: string;
}

function emptyForm({ environments, resources, scopes }: Session): Form {
  const [only, ...others] = scopes;
  return {
    name: '',
    environment: environments[0] ?? '',
    resource: !resources || resources.includes(null) ? -1 : 0,
    scopes: only && !others.length ? [only.name] : [],
    expires: '',
    place: 'server',
    origins: '',
  };
}

function bodyOf(form: Form, bound: Resource[]): Record<string, unknown> {
  const resource = bound[form.resource];
  return {
    name: form.name.trim(),
    environment: form.environment,
    scopes: form.scopes,
    ...(resource && { resource: { kind: resource.kind, id: resource.id } }),
    ...(form.place === 'website' && { allowedOrigins: originsIn(form.origins) }),
    // Relative, so that the same request, sent again, is the same to the server.
    ...(form.expires && { expiresAt: form.expires }),
  };
}

interface Properties {
  session: Session;
  onClose: () => void;
  onMade: (made: KeyAndToken) => void;
}

export function NewKey({ session, onClose, onMade }: Properties): ReactElement {
  const [entered, setForm] = useState(() => emptyForm(session));
  const [lacksScope, setLacksScope] = useState(false);
  const { busy, problem, write, clear } = useWriting();
  const { environments, workspace } = session;
  const bound = (session.resources ?? []).filter((one): one is Resource => one !== null);
  const limit = bound[entered.resource]?.scopes;
  const withheld = session.customer?.withheldScopes?.join(', ');
  const isOpenEnded = limit && !session.scopes.length;
  const scopes = offeredWithin(isOpenEnded ? [{ name: '*' }] : session.scopes, limit);
  const form = { ...entered, scopes: withinLimit(entered.scopes, limit) };
  // Every visitor of a website can read its key, so that must not get full access by default.
  const fullAccess = session.fullAccess && form.place === 'server' && !limit;
  const change = (part: Partial<Form>): void => {
    setForm((old) => ({ ...old, ...part }));
    setLacksScope(false);
    if (faultOfOrigins(problem)) clear();
  };
  const create = async (): Promise<void> => {
    const options = { method: 'POST', body: bodyOf(form, bound) } as const;
    const answer = await write<KeyAndToken>(`workspaces/${workspace.slug}/keys`, options);
    if (answer) onMade(answer.body);
  };
  const submit = (): void => {
    const isEmpty = scopes.length > 0 && form.scopes.length === 0 && !fullAccess;
    setLacksScope(isEmpty);
    if (!isEmpty) void create();
  };
  return (
    <Dialog title={withoutPlus(text.labels.newKey)} onClose={onClose} onSubmit={submit} wide>
      <div className="fields">
        <TextField
          {...{ form, change, problem }}
          name="name"
          label={text.labels.name}
          placeholder={text.create.example}
          required
          autoFocus
        />
        <SelectField
          label={text.create.expires}
          any={text.create.never}
          options={[
            ['30d', text.create.days30],
            ['90d', text.create.days90],
            ['365d', text.create.year],
          ]}
          value={form.expires}
          onChange={(expires) => change({ expires })}
        />
      </div>
      {environments.length > 1 && (
        <Segments
          legend={text.labels.environment}
          value={form.environment}
          options={environments.map((value) => ({ value, label: value }))}
          onChange={(environment) => change({ environment })}
        />
      )}
      {isFree(form, session) && <p className="muted small">{text.quota.freeHelp}</p>}
      {session.rights.includes('origins') && (
        <Segments
          legend={text.origins.place}
          value={form.place}
          options={[
            { value: 'server', label: text.origins.server },
            { value: 'website', label: text.origins.website },
          ]}
          onChange={(place) => change({ place })}
        />
      )}
      {form.place === 'website' && (
        <OriginsField
          value={form.origins}
          onChange={(origins) => change({ origins })}
          problem={problem}
        />
      )}
      <Reach {...{ bound, form, change }} mayBeFree={session.resources?.includes(null) ?? true} />
      {scopes.length > 0 && (
        <fieldset>
          <legend>{text.labels.scopes}</legend>
          {fullAccess && (
            <p className={form.scopes.length > 0 ? 'banner' : 'banner warn'}>
              <Icon name={form.scopes.length > 0 ? 'check' : 'warn'} />
              <span>{form.scopes.length > 0 ? text.create.limited : text.create.fullAccess}</span>
            </p>
          )}
          <ScopeChoice
            of={scopes}
            chosen={form.scopes}
            onChoose={(chosen) => change({ scopes: chosen })}
          />
          {lacksScope && (
            <p ref={show} className="error small beneath" role="alert">
              {text.create.chooseScope}
            </p>
          )}
        </fieldset>
      )}
      {withheld && <p className="muted small">{`${text.quota.withheld}: ${withheld}`}</p>}
      {!faultOfOrigins(problem) && <Trouble problem={problem} change again={() => void create()} />}
      <Actions {...{ busy, onClose }} label={text.create.submit} />
    </Dialog>
  );
}

interface ReachProperties {
  bound: Resource[];
  // Whether a key may also be bound to nothing.
  mayBeFree: boolean;
  form: Form;
  change: (part: Partial<Form>) => void;
}

// What the key is for: everything, or one of the resources.
function Reach({ bound, mayBeFree, form, change }: ReachProperties): ReactElement | null {
  if (!bound.length) return null;
  const isBound = form.resource >= 0;
  const { everythingHelp, resourceHelp } = text.create;
  const choices = [
    { isChosen: !isBound, place: -1, label: text.labels.everything, help: everythingHelp },
    { isChosen: isBound, place: 0, label: text.labels.resource, help: resourceHelp },
  ];
  return (
    <fieldset>
      <legend>{text.list.reach}</legend>
      {mayBeFree &&
        choices.map(({ isChosen, place, label, help }) => (
          <label key={place} className="choice card">
            <input
              type="radio"
              name="reach"
              checked={isChosen}
              onChange={() => change({ resource: place })}
            />
            <span>
              {label}
              <span className="muted small help">{help}</span>
            </span>
          </label>
        ))}
      {isBound && (
        <Select
          className="beneath"
          aria-label={text.labels.resource}
          options={bound.map((one, place) => [String(place), one.label ?? one.id])}
          value={form.resource}
          onChange={(place) => change({ resource: Number(place) })}
        />
      )}
    </fieldset>
  );
}

// More than these get a search field.
const fewScopes = 24;

interface ScopeProperties {
  of: Scope[];
  chosen: string[];
  onChoose: (chosen: string[]) => void;
}

function ScopeChoice({ of, chosen, onChoose }: ScopeProperties): ReactElement {
  const [wanted, setWanted] = useState('');
  const matches = ({ name, description }: Scope): boolean =>
    `${name} ${description ?? ''}`.toLowerCase().includes(wanted.trim().toLowerCase());
  const toggle = (name: string): void =>
    onChoose(chosen.includes(name) ? chosen.filter((one) => one !== name) : [...chosen, name]);
  return (
    <>
      {of.length > fewScopes && (
        <input
          type="search"
          className="beneath"
          aria-label={text.create.findScope}
          placeholder={text.create.findScope}
          value={wanted}
          onChange={(event) => setWanted(event.target.value)}
        />
      )}
      <div className="held offered">
        {of.filter(matches).map(({ name, description }) => (
          <label key={name} className="choice">
            <input type="checkbox" checked={chosen.includes(name)} onChange={() => toggle(name)} />
            <span>
              {description} <code className={description ? 'muted help' : undefined}>{name}</code>
            </span>
          </label>
        ))}
      </div>
    </>
  );
}
