// What is set for a workspace, and what changes it. Only fields that were edited are sent.

import { useState, type FormEvent, type ReactElement } from 'react';
import type { Field } from '../form';
import { Segments, TextField } from '../parts/fields';
import { SelectField } from '../parts/select';
import { Trouble } from '../parts/trouble';
import { usePlans } from '../plans/known_plans';
import { useWriting } from '../reading';
import { announce } from '../store';
import { text } from '../text';
import type { Workspace } from '../types';
import { Environments } from './environments';
import { Meters } from './meters';
import { OwnerRule } from './owner_rule';
import { arePlaces } from './token_places';
import { formOf, isJson, patchOf, type WorkspaceFields } from './workspace_fields';

interface Properties {
  item: Workspace;
  mayChange: boolean;
  onSaved: () => void;
}

export function WorkspaceForm({ item, mayChange, onSaved }: Properties): ReactElement {
  const [old] = useState(() => formOf(item));
  const [form, setForm] = useState(old);
  const { busy, problem, write, clear } = useWriting();
  const change = (part: Partial<WorkspaceFields>): void => setForm({ ...form, ...part });
  const patch = patchOf(form, old, item);
  const isChanged = Object.keys(patch).length > 0;
  const isBodyWrong = form.shape === 'own' && !isJson(form.body);

  const save = async (): Promise<void> => {
    const asksFirst = 'meters' in patch;
    const options = { method: 'PATCH', body: patch, revision: item.revision, asksFirst } as const;
    if (!(await write(`workspaces/${item.slug}`, options))) return;
    announce(text.workspacesSaved(form.name));
    onSaved();
  };
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isBodyWrong) void save();
  };
  const field = { form, change, problem };
  return (
    <form onSubmit={submit} aria-busy={busy}>
      <fieldset className="sections" disabled={!mayChange}>
        <legend className="unseen">{item.name}</legend>
        <TextField {...field} name="name" label={text.keysName} required />
        <CustomerRules item={item} {...field} />
        <Environments item={item} {...field} />
        <section className="stack">
          <div className="field">
            <label htmlFor="scopes">
              {text.keysScopes}{' '}
              <span className="muted">{text.workspacesScopeCount(item.scopes.length)}</span>
            </label>
            <textarea
              id="scopes"
              className="mono"
              rows={Math.min(Math.max(item.scopes.length + 1, 4), 14)}
              spellCheck={false}
              aria-describedby="scopes-help"
              value={form.scopes}
              onChange={(event) => change({ scopes: event.target.value })}
            />
            <p className="muted small" id="scopes-help">
              {text.workspacesScopesHelp}
            </p>
          </div>
          <Segments
            legend={text.workspacesEmptyScopes}
            value={form.emptyScopes}
            options={[
              { value: 'none', label: text.workspacesEmptyNone },
              { value: 'all', label: text.workspacesEmptyAll },
            ]}
            onChange={(emptyScopes) => change({ emptyScopes })}
          />
        </section>
        <Meters item={item} {...field} />
        <section className="stack">
          <Segments
            legend={text.workspacesErrors}
            value={form.shape}
            options={[
              { value: 'standard', label: text.workspacesStandard },
              { value: 'own', label: text.workspacesOwn },
            ]}
            onChange={(shape) => change({ shape })}
          />
          {form.shape === 'own' && (
            <div className="field">
              <label htmlFor="body">{text.workspacesBody}</label>
              <textarea
                id="body"
                className="mono"
                rows={6}
                spellCheck={false}
                aria-invalid={isBodyWrong || undefined}
                aria-describedby="body-help"
                value={form.body}
                onChange={(event) => change({ body: event.target.value })}
              />
              <p className={isBodyWrong ? 'error small' : 'muted small'} id="body-help">
                {isBodyWrong ? text.workspacesBadJson : text.workspacesBodyHelp}
              </p>
            </div>
          )}
          <Segments
            legend={text.workspacesLocale}
            value={form.locale}
            options={[
              { value: 'en', label: 'English' },
              { value: 'es', label: 'Español' },
            ]}
            onChange={(locale) => change({ locale })}
          />
        </section>
        <Segments
          legend={text.workspacesStale}
          value={form.onStale}
          options={[
            { value: 'deny', label: text.workspacesStaleDeny },
            { value: 'serve', label: text.workspacesStaleServe },
          ]}
          onChange={(onStale) => change({ onStale })}
        />
        {form.onStale === 'serve' && (
          <TextField
            {...field}
            name="staleFor"
            label={text.workspacesStaleFor}
            help={text.workspacesStaleForHelp}
            placeholder="15m"
            optional
          />
        )}
        <TextField
          {...field}
          name="maxKeyLifetime"
          label={text.workspacesLifetime}
          placeholder="90d"
          optional
        />
        <TextField
          {...field}
          name="suspendUnusedAfter"
          label={text.workspacesUnused}
          help={text.workspacesUnusedHelp}
          placeholder="180d"
          optional
        />
        <TextField
          {...field}
          name="derivedTokens"
          label={text.workspacesDerived}
          help={text.workspacesDerivedHelp}
          placeholder="1h"
          optional
        />
        <TextField
          {...field}
          name="tokenFrom"
          label={text.workspacesTokenFrom}
          help={text.workspacesTokenFromHelp}
          placeholder="header:apikey"
          invalid={arePlaces(form.tokenFrom) ? '' : text.workspacesTokenFromWrong}
          maxLength={1200}
          optional
        />
      </fieldset>
      <Trouble problem={problem} change again={() => void save()} load={onSaved} />
      {isChanged && (
        <div className="selection">
          <p>{text.workspacesUnsaved}</p>
          <button
            type="button"
            className="quiet"
            onClick={() => {
              setForm(old);
              clear();
            }}
          >
            {text.workspacesDiscard}
          </button>
          <button className="primary" disabled={busy}>
            {text.actionsSave}
          </button>
        </div>
      )}
    </form>
  );
}

function CustomerRules({ item, ...field }: Field<WorkspaceFields> & { item: Workspace }) {
  const plans = usePlans(item.slug, 0).body?.items ?? [];
  const { form, change } = field;
  return (
    <section className="stack">
      <SelectField
        label={text.workspacesDefaultPlan}
        help={text.workspacesDefaultPlanHelp}
        any={text.planNone}
        value={form.defaultPlan}
        options={plans.map(({ slug, name }) => [slug, name])}
        onChange={(defaultPlan) => change({ defaultPlan })}
      />
      <OwnerRule {...field} />
    </section>
  );
}
