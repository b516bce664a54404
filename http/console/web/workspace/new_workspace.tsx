// A new workspace. All the rest is set afterwards, on its own page.

import { useState, type FormEvent, type ReactElement } from 'react';
import { expecting, TextField, Tick } from '../parts/fields';
import { SelectField } from '../parts/select';
import { Trouble } from '../parts/trouble';
import { useReading, useWriting } from '../reading';
import { address, go } from '../routes';
import { announce } from '../store';
import { text } from '../text';
import type { Workspace } from '../types';
import { readWorkspaces } from '../workspaces';
import { OwnerRule, ownerRuleOf } from './owner_rule';

// "Café Central" becomes "cafe-central".
function slugOf(name: string): string {
  const plain = name.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
  return plain.replace(/[^a-z0-9]+/g, '-').replace(/^-|-$/g, '').slice(0, 40);
}

export function NewWorkspace(): ReactElement {
  const [form, setForm] = useState({
    name: '',
    slug: '',
    prefix: '',
    requireCustomer: ownerRuleOf(),
    limitsScopes: true,
  });
  const { busy, problem, write } = useWriting();
  const profiles = useReading<{ items: Workspace[] }>('profiles').body?.items ?? [];
  const [profile, setProfile] = useState<Workspace>();
  const choose = (name: string): void => {
    const next = profiles.find((one) => one.slug === name);
    setProfile(next);
    const names = next && { name: next.name, slug: next.slug, prefix: next.prefix };
    setForm({ ...form, ...names, requireCustomer: ownerRuleOf(next) });
  };
  const change = (part: Partial<typeof form>): void =>
    setForm((old) => {
      const next = { ...old, ...part };
      const follows = part.name !== undefined && old.slug === slugOf(old.name);
      return follows ? { ...next, slug: slugOf(next.name) } : next;
    });
  const resourceScopes = form.limitsScopes ? profile?.resourceScopes : undefined;
  const create = async (): Promise<void> => {
    const environments = ['live', 'test'].map((name) => ({ name, tag: name }));
    const { requireCustomer } = form;
    const names = { name: form.name.trim(), slug: form.slug, prefix: form.prefix };
    const body = { environments, ...profile, ...names, requireCustomer, resourceScopes };
    if (!(await write('workspaces', { method: 'POST', body }))) return;
    await readWorkspaces();
    announce(text.workspacesCreated(form.name));
    go(address('workspaces', form.slug));
  };
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    void create();
  };
  const field = { form, change, problem };
  return (
    <form className="stack narrow" onSubmit={submit} aria-busy={busy}>
      <h2>{text.workspacesCreate}</h2>
      {profiles.length > 0 && (
        <SelectField
          label={text.workspacesProfile}
          help={text.workspacesProfileHelp}
          any={text.workspacesNoProfile}
          value={profile?.slug ?? ''}
          options={profiles.map((one) => [one.slug, one.name])}
          onChange={choose}
        />
      )}
      <TextField {...field} name="name" label={text.keysName} required autoFocus />
      <TextField
        {...field}
        name="slug"
        label={text.workspacesSlug}
        help={text.workspacesSlugHelp}
        {...expecting('[a-z0-9][a-z0-9\\-]*', text.workspacesSlugWrong)}
        required
      />
      <TextField
        {...field}
        name="prefix"
        label={text.workspacesPrefix}
        help={text.workspacesPrefixHelp}
        {...expecting('[A-Za-z0-9]+', text.workspacesPrefixWrong)}
        required
      />
      <OwnerRule {...field} />
      {form.requireCustomer === false && <p className="banner warn">{text.workspacesAnyOwner}</p>}
      {profile?.resourceScopes && (
        <>
          <Tick {...field} name="limitsScopes" label={text.workspacesLimitScopes} />
          {!resourceScopes && <p className="banner warn">{text.workspacesScopesUnlimited}</p>}
        </>
      )}
      <Trouble problem={problem} change again={() => void create()} />
      <button className="primary" disabled={busy}>
        {text.workspacesSubmit}
      </button>
    </form>
  );
}
