// A new admin key: a name, a role, and perhaps only one workspace.

import { useEffect, useState, type ReactElement } from 'react';
import { Ask, Reason } from '../parts/ask';
import { TextField } from '../parts/fields';
import { SelectField } from '../parts/select';
import { useWriting } from '../reading';
import { useShared } from '../store';
import * as text from '../text';
import type { KeyAndToken } from '../types';
import { readWorkspaces, systemWorkspace, workspaces } from '../workspaces';
import { roles } from './roles';

interface Properties {
  onClose: () => void;
  onMade: (made: KeyAndToken) => void;
}

// The one environment that the workspace `system` has.
const environment = 'admin';

export function NewAdmin({ onClose, onMade }: Properties): ReactElement {
  const all = useShared(workspaces);
  const [form, setForm] = useState({ name: '', role: 'operator', workspace: '', reason: '' });
  const writing = useWriting();
  const change = (part: Partial<typeof form>): void => setForm((old) => ({ ...old, ...part }));
  useEffect(() => {
    if (!workspaces.value) readWorkspaces().catch(() => undefined);
  }, []);
  const role = roles.find((one) => one.name === form.role) ?? roles[0];
  // Unbound, it could act for the customers of every product.
  const mustBeBound = role.name === 'portal';
  const send = async (): Promise<void> => {
    const body = {
      name: form.name.trim(),
      environment,
      scopes: role.scopes,
      resource: form.workspace ? { kind: 'workspace', id: form.workspace } : undefined,
      reason: form.reason.trim() || undefined,
    };
    const options = { method: 'POST', body } as const;
    const answer = await writing.write<KeyAndToken>(`workspaces/${systemWorkspace}/keys`, options);
    if (answer) onMade(answer.body);
  };
  const field = { form, change, problem: writing.problem };
  return (
    <Ask title={text.adminsCreate} label={text.adminsSubmit} {...{ writing, send, onClose }}>
      <TextField
        {...field}
        name="name"
        label={text.keysName}
        help={text.adminsNameHelp}
        required
        autoFocus
      />
      <SelectField
        label={text.adminsRole}
        help={text.adminsRoleHelp[role.name]}
        options={roles.map(({ name }) => [name, text.adminsRoleNames[name]])}
        value={form.role}
        onChange={(next) => change({ role: next })}
      />
      <SelectField
        label={text.adminsWorkspace}
        any={mustBeBound ? text.adminsChoose : text.adminsEverywhere}
        required={mustBeBound}
        options={all?.map((one) => [one.slug, one.name]) ?? []}
        value={form.workspace}
        onChange={(workspace) => change({ workspace })}
      />
      <Reason {...field} />
    </Ask>
  );
}
