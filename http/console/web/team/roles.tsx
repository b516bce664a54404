// The server's roles, which are names for sets of scopes, and the fields that grant one.

import type { ReactElement } from 'react';
import { SelectField } from '../parts/select';
import { Trouble } from '../parts/trouble';
import { useReading, type Reading } from '../reading';
import { text } from '../text';
import type { Role } from '../types';
import { useWorkspaceOptions } from '../workspaces';

export type Roles = Reading<{ items: Role[] }>;

export const useRoles = (isNeeded = true): Roles => useReading(isNeeded ? 'roles' : null, 600);
// A newer server may have roles for which this page has no text.
export const roleName = (name: string): string => text.adminsRoleNames[name] ?? name;
export const roleHelp = ({ name, scopes }: Role): string =>
  text.adminsRoleHelp[name] ?? scopes.join(', ');

export function roleNamed(roles: Roles, name: string): Role | undefined {
  return roles.body?.items.find((role) => role.name === name);
}

export function roleWith(roles: Roles, scopes: string[]): string | undefined {
  const held = [...scopes].sort().join();
  return roles.body?.items.find((role) => [...role.scopes].sort().join() === held)?.name;
}

export function RoleOf({ roles, scopes }: { roles: Roles; scopes: string[] }): ReactElement {
  const role = roleWith(roles, scopes);
  if (!role) return scopes.length ? <code>{scopes.join(', ')}</code> : <>{text.teamNoRole}</>;
  return scopes.includes('*') ? <strong>{roleName(role)}</strong> : <>{roleName(role)}</>;
}

export interface Grant {
  role: string;
  // Undefined where it can't be changed.
  workspace?: string;
  // Scopes that were given through the API. They apply while no role is chosen.
  scopes?: string[];
}

interface Properties {
  roles: Roles;
  form: Grant;
  change: (part: Partial<Grant>) => void;
}

export function GrantFields({ roles, form, change }: Properties): ReactElement {
  const workspaces = useWorkspaceOptions(form.workspace);
  const role = roleNamed(roles, form.role);
  // Unbound, it could act for the customers of every product.
  const mustBeBound = form.role === 'portal';
  return (
    <>
      <Trouble problem={roles.problem} again={roles.again} />
      <SelectField
        label={text.adminsRole}
        help={role && roleHelp(role)}
        any={form.scopes?.join(', ') ?? (role ? undefined : text.teamChooseRole)}
        required={!form.scopes}
        options={roles.body?.items.map(({ name }) => [name, roleName(name)]) ?? []}
        value={form.role}
        onChange={(next) => change({ role: next })}
      />
      {form.workspace !== undefined && (
        <SelectField
          label={text.adminsWorkspace}
          any={mustBeBound ? text.adminsChoose : text.adminsEverywhere}
          required={mustBeBound}
          options={workspaces}
          value={form.workspace}
          onChange={(workspace) => change({ workspace })}
        />
      )}
    </>
  );
}
