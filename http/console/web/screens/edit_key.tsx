// Changes what is set for a key. Only what was edited is sent, and it changes only the version that
// was read.

import { useState, type ReactElement } from 'react';
import type { Problem } from '../api';
import { lastMomentOf } from '../days';
import { Ask, Reason } from '../parts/ask';
import { TextField } from '../parts/fields';
import { useWriting } from '../reading';
import { scopeLimit } from '../scopes';
import { announce } from '../store';
import { text } from '../text';
import type { Key, Workspace } from '../types';
import { LimitFields } from './limit_fields';
import { changedLimits, limitsOf, words } from './limit_form';
import { OwnersAccounts, useOwnership } from './owners_accounts';
import { ScopeChoice } from './scope_choice';

interface Properties {
  item: Key;
  workspace: Workspace | null;
  onClose: () => void;
}

function formOf(key: Key, emptyIsAll: boolean) {
  return {
    ...limitsOf(key),
    name: key.name ?? '',
    owner: key.owner ?? '',
    full: key.scopes.includes('*') || (key.scopes.length === 0 && emptyIsAll),
    scopes: key.scopes,
    expires: key.expiresAt?.slice(0, 10) ?? '',
    addresses: key.allowedIps.join(', '),
    reason: '',
  };
}
type EditForm = ReturnType<typeof formOf>;

function patchOf(form: EditForm, old: EditForm): Record<string, unknown> {
  const patch = changedLimits(form, old);
  if (form.name !== old.name) patch.name = form.name.trim();
  if (form.owner !== old.owner) patch.owner = form.owner.trim() || null;
  if (form.expires !== old.expires) {
    patch.expiresAt = form.expires ? lastMomentOf(form.expires) : null;
  }
  if (form.addresses !== old.addresses) patch.allowedIps = words(form.addresses);
  return patch;
}

export function EditKey({ item, workspace, onClose }: Properties): ReactElement {
  const emptyIsAll = workspace?.emptyScopes === 'all';
  const limit = scopeLimit(workspace, item.resource?.kind);
  const [old] = useState(() => formOf(item, emptyIsAll));
  const [form, setForm] = useState(old);
  const before = useOwnership(item.workspace, old.owner);
  const after = useOwnership(item.workspace, form.owner);
  const hidesAccount = !!(before.customer ?? after.customer);
  // After each of the two requests the key has a new revision.
  const [revision, setRevision] = useState(item.revision);
  const [patched, setPatched] = useState(false);
  const [lacksScope, setLacksScope] = useState(false);
  const writing = useWriting();
  const { problem, write } = writing;
  const change = (part: Partial<EditForm>): void => {
    setForm((before) => ({ ...before, ...part }));
    setLacksScope(false);
  };
  const scopes = form.full ? (emptyIsAll ? [] : ['*']) : form.scopes;
  const hasNewScopes = scopes.join() !== old.scopes.join();

  const send = async (): Promise<void> => {
    const reason = form.reason.trim() || undefined;
    if (!form.full && form.scopes.length === 0 && hasNewScopes) return setLacksScope(true);
    const patch = patchOf(after.customer ? { ...form, account: old.account } : form, old);
    let current = revision;
    if (!patched && Object.keys(patch).length > 0) {
      const [body, asksFirst] = [{ ...patch, reason }, 'quota' in patch || 'plan' in patch];
      const options = { method: 'PATCH', body, revision: current, asksFirst } as const;
      const answer = await write<Key>(`keys/${item.id}`, options);
      if (!answer) return undefined;
      current = answer.body.revision;
      setRevision(current);
      setPatched(true);
    }
    if (hasNewScopes) {
      const body = { scopes, all: scopes.length === 0 || undefined, reason };
      const options = { method: 'PUT', body, revision: current } as const;
      if (!(await write(`keys/${item.id}/scopes`, options))) return undefined;
    }
    announce(text.keySaved(form.name));
    return onClose();
  };
  const field = { form, change, problem };
  const isKey = item.origin !== 'account';
  return (
    <Ask
      title={text.keyEditTitle(item.name ?? item.id)}
      label={text.actionsSave}
      wide
      load={onClose}
      {...{ writing, send, onClose }}
    >
      <div className="fields">
        <TextField {...field} name="name" label={text.keysName} required />
        <TextField {...field} name="owner" label={text.keysOwner} optional />
        {isKey && <KeyFields {...field} />}
        <LimitFields
          {...field}
          workspace={item.workspace}
          kind={isKey ? 'key' : 'account'}
          hidesAccount={hidesAccount}
        />
      </div>
      {isKey && workspace && form.owner !== old.owner && (
        <OwnersAccounts {...{ workspace, form, change }} of={after} />
      )}
      {isKey && workspace && <ScopeChoice {...{ workspace, form, change, lacksScope, limit }} />}
      <Reason {...field} />
    </Ask>
  );
}

interface FieldProperties {
  form: EditForm;
  change: (part: Partial<EditForm>) => void;
  problem: Problem | null;
}

// The settings that an account doesn't have.
function KeyFields(field: FieldProperties): ReactElement {
  return (
    <>
      <TextField
        {...field}
        name="expires"
        pointer="/expiresAt"
        label={text.newKeyDate}
        type="date"
        optional
      />
      <TextField
        {...field}
        name="addresses"
        pointer="/allowedIps"
        label={text.newKeyAddresses}
        optional
      />
    </>
  );
}
