// Which owners a new key may have: the three values of `requireCustomer`.

import type { ReactElement } from 'react';
import { SelectField } from '../parts/select';
import { text } from '../text';
import type { Workspace } from '../types';

// Null is the server's default.
export type RequireCustomer = boolean | null;

export const ownerRuleOf = (workspace?: Workspace): RequireCustomer =>
  workspace?.requireCustomer ?? null;

interface Properties {
  form: { requireCustomer: RequireCustomer };
  change: (part: { requireCustomer: RequireCustomer }) => void;
}

export function OwnerRule({ form, change }: Properties): ReactElement {
  return (
    <SelectField
      label={text.workspacesOwners}
      any={text.workspacesOwnersDefault}
      value={String(form.requireCustomer ?? '')}
      options={[
        ['true', text.workspacesRequireCustomer],
        ['false', text.workspacesOwnersAny],
      ]}
      onChange={(value) => change({ requireCustomer: value ? value === 'true' : null })}
    />
  );
}
