// A new workspace. All the rest is set afterwards, on its own page.

import { useState, type FormEvent, type ReactElement } from 'react';
import { customersFormat } from '../customers/record';
import { portalFormat, useHasFormat } from '../ledger_format';
import { expecting, TextField, Tick } from '../parts/fields';
import { FormatNote } from '../parts/format_note';
import { SelectField } from '../parts/select';
import { Trouble } from '../parts/trouble';
import { useReading, useWriting } from '../reading';
import { address, go } from '../routes';
import { announce } from '../store';
import { text } from '../text';
import type { Workspace } from '../types';
import { readWorkspaces } from '../workspaces';

// "Café Central" becomes "cafe-central".
function slugOf(name: string): string {
  const plain = name.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
  return plain.replace(/[^a-z0-9]+/g, '-').replace(/^-|-$/g, '').slice(0, 40);
}

interface Profiles {
  items: Workspace[];
  omitted?: { profile: string; field: string; format: number }[];
}

export function NewWorkspace(): ReactElement {
  const [entered, setForm] = useState({ name: '', slug: '', prefix: '' });
  // On an older ledger, these would move the format, so the user must ask for them.
  const hasFormat = useHasFormat(customersFormat);
  const form = { requireCustomer: hasFormat, limitsScopes: hasFormat, ...entered };
  const { busy, problem, write } = useWriting();
  const listed = useReading<Profiles>('profiles').body;
  const profiles = listed?.items ?? [];
  const [profile, setProfile] = useState<Workspace>();
  const choose = (name: string): void => {
    const next = profiles.find((one) => one.slug === name);
    setProfile(next);
    if (next) setForm({ ...entered, name: next.name, slug: next.slug, prefix: next.prefix });
  };
  const change = (part: Partial<typeof form>): void =>
    setForm((old) => {
      const next = { ...old, ...part };
      const follows = part.name !== undefined && old.slug === slugOf(old.name);
      return follows ? { ...next, slug: slugOf(next.name) } : next;
    });
  const resourceScopes = form.limitsScopes ? profile?.resourceScopes : undefined;
  // A profile only relabels the portal, which isn't worth a newer format.
  const portal = useHasFormat(portalFormat) ? profile?.portal : undefined;
  const create = async (): Promise<void> => {
    const environments = ['live', 'test'].map((name) => ({ name, tag: name }));
    // Older nodes refuse the member, so it is sent only if needed.
    const requireCustomer = form.requireCustomer || undefined;
    const names = { name: form.name.trim(), slug: form.slug, prefix: form.prefix };
    const body = { environments, ...profile, ...names, requireCustomer, resourceScopes, portal };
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
      <Tick {...field} name="requireCustomer" label={text.workspacesRequireCustomer} />
      {!form.requireCustomer && <p className="banner warn">{text.workspacesAnyOwner}</p>}
      {profile?.resourceScopes && (
        <>
          <Tick {...field} name="limitsScopes" label={text.workspacesLimitScopes} />
          {!resourceScopes && <p className="banner warn">{text.workspacesScopesUnlimited}</p>}
        </>
      )}
      {!hasFormat && (form.requireCustomer || resourceScopes) && (
        <FormatNote needs={customersFormat} />
      )}
      {listed?.omitted
        ?.filter((one) => one.profile === profile?.slug)
        .map((one) => (
          <p key={one.field} className="banner warn">
            {text.formatOmits(one.field, one.format)}
          </p>
        ))}
      <Trouble problem={problem} change again={() => void create()} />
      <button className="primary" disabled={busy}>
        {text.workspacesSubmit}
      </button>
    </form>
  );
}
