// The form for a new key. A summary beside it says what the key will be able to do.

import { useState, type FormEvent, type ReactElement } from 'react';
import { NewCustomer } from '../customers/customer_form';
import { CopyButton } from '../parts/copy';
import { curl } from '../parts/curl';
import { expecting, Segments, TextField } from '../parts/fields';
import { Icon } from '../parts/icons';
import { Reveal } from '../parts/reveal';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { useWriting } from '../reading';
import { address, go, useRoute } from '../routes';
import { scopeLimit, withinLimit } from '../scopes';
import { text } from '../text';
import type { KeyAndToken, Workspace } from '../types';
import { bodyOf, emptyForm, resourcePattern, type KeyForm } from './key_form';
import { LimitFields } from './limit_fields';
import { OwnersAccounts, useOwnership } from './owners_accounts';
import { ScopeChoice } from './scope_choice';
import { Summary } from './key_summary';

interface Properties {
  workspace: Workspace;
  // Preselected; may be empty.
  account: string;
}

export function NewKey({ workspace, account }: Properties): ReactElement {
  const owner = useRoute().query.get('owner') ?? '';
  const [entered, setForm] = useState(() => ({ ...emptyForm(workspace, account), owner }));
  const limit = scopeLimit(workspace, entered.resource.trim().split('/')[0]);
  const form = { ...entered, scopes: withinLimit(entered.scopes, limit) };
  const ownership = useOwnership(workspace.slug, form.owner);
  if (ownership.customer) form.account = '';
  const needsOwner = !!workspace.requireCustomer && !form.account;
  const [addsCustomer, setAddsCustomer] = useState(false);
  const onClose = (): void => {
    setAddsCustomer(false);
    ownership.again();
  };
  const granted = limit && form.full ? { ...form, full: false, scopes: limit } : form;
  const [made, setMade] = useState<KeyAndToken | null>(null);
  const [lacksScope, setLacksScope] = useState(false);
  const { busy, problem, write } = useWriting();
  const change = (part: Partial<KeyForm>): void => {
    setForm((old) => ({ ...old, ...part }));
    setLacksScope(false);
  };
  const longest = workspace.maxKeyLifetime;
  const path = `workspaces/${workspace.slug}/keys`;
  const body = bodyOf(granted, workspace);
  const list = address('keys', '', { workspace: workspace.slug });

  const create = async (): Promise<void> => {
    const asksFirst = 'quota' in body || 'plan' in body;
    const answer = await write<KeyAndToken>(path, { method: 'POST', body, asksFirst });
    if (answer) setMade(answer.body);
  };
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    const isEmpty = !form.full && form.scopes.length === 0;
    setLacksScope(isEmpty);
    if (!isEmpty) void create();
  };
  const field = { form, change, problem };
  return (
    <main>
      <a className="back" href={list}>
        <Icon name="left" />
        {text.keysTitle}
      </a>
      <Title>{text.keysCreate}</Title>
      <form className="columns" onSubmit={submit} aria-busy={busy}>
        <div className="stack">
          <div className="fields">
            <TextField {...field} name="name" label={text.keysName} required autoFocus />
            <TextField
              {...field}
              name="owner"
              label={text.keysOwner}
              optional={!needsOwner}
              required={needsOwner}
              help={text.newKeyOwnerHelp}
            />
          </div>
          <OwnersAccounts
            {...{ workspace, form, change }}
            of={ownership}
            onCreate={() => setAddsCustomer(true)}
          />
          <Segments
            legend={text.keysEnvironment}
            value={form.environment}
            options={workspace.environments.map((one) => ({
              value: one.name,
              label: one.name,
              code: `${workspace.prefix}_${one.tag}_`,
            }))}
            onChange={(environment) => change({ environment })}
          />
          <ScopeChoice {...{ workspace, form, change, lacksScope, limit }} />
          <Segments
            legend={text.newKeyExpires}
            value={form.expires}
            options={[
              { value: '30d', label: text.newKeyDays30 },
              { value: '90d', label: text.keyQuarter },
              { value: '365d', label: text.newKeyYear },
              { value: 'date', label: text.newKeyOnDate },
              { value: 'never', label: longest ? text.newKeyMax(longest) : text.newKeyNever },
            ]}
            onChange={(expires) => change({ expires })}
          >
            {form.expires === 'date' && (
              <input
                type="date"
                className="beneath"
                aria-label={text.newKeyDate}
                required
                min={new Date().toISOString().slice(0, 10)}
                value={form.date}
                onChange={(event) => change({ date: event.target.value })}
              />
            )}
          </Segments>
          <details open={account !== ''}>
            <summary>
              {text.newKeyMore}
              <Icon name="down" />
            </summary>
            <div className="fields">
              <LimitFields
                {...field}
                workspace={workspace.slug}
                kind="key"
                hidesAccount={needsOwner || !!ownership.customer}
              />
              <TextField
                {...field}
                name="addresses"
                pointer="/allowedIps"
                label={text.newKeyAddresses}
                placeholder="203.0.113.0/24"
                help={text.newKeyAddressesHelp}
              />
              <TextField
                {...field}
                name="resource"
                label={text.newKeyResource}
                placeholder="campaign/81"
                help={text.newKeyResourceHelp}
                {...expecting(resourcePattern, text.newKeyResourceWrong)}
              />
            </div>
          </details>
        </div>

        <aside className="panel stack">
          <Summary form={granted} workspace={workspace} />
          <TextField
            {...field}
            name="reason"
            label={text.formReason}
            optional
            help={text.formReasonHelp}
          />
          <Trouble problem={problem} change again={() => void create()} />
          <button className="primary" disabled={busy}>
            {text.newKeySubmit}
          </button>
          <CopyButton className="quiet" label={text.newKeyCurl} text={curl('POST', path, body)} />
        </aside>
      </form>
      {addsCustomer && (
        <NewCustomer {...{ workspace, onClose }} owner={form.owner} onCreated={onClose} />
      )}
      {made && (
        <Reveal made={made} isNew onDone={() => go(address('keys', made.key.id))} />
      )}
    </main>
  );
}
