// Which scopes a new key has. Full access is a choice of its own: an empty list never means it by
// accident.

import { useId, useState, type ReactElement } from 'react';
import { Catalogue } from '../parts/catalogue';
import { Segments } from '../parts/fields';
import { offeredScopes, offeredWithin } from '../scopes';
import { text } from '../text';
import type { Workspace } from '../types';
import { workspaces } from '../workspaces';
import type { KeyForm } from './key_form';
import { words } from './limit_form';

interface Properties {
  workspace: Workspace;
  form: Pick<KeyForm, 'full' | 'scopes'>;
  change: (part: Partial<KeyForm>) => void;
  lacksScope: boolean;
  // The most that the key's resource allows.
  limit?: string[];
}

export function ScopeChoice(properties: Properties): ReactElement {
  const { workspace, form, change, lacksScope, limit } = properties;
  const [held] = useState(form.scopes);
  return (
    <Segments
      legend={text.newKeyAccess}
      value={form.full ? 'full' : 'some'}
      options={[
        { value: 'some', label: text.newKeySome },
        { value: 'full', label: text.keysFullAccess },
      ]}
      onChange={(value) => change({ full: value === 'full' })}
    >
      {limit && <p className="muted small beneath">{text.newKeyLimitedTo(limit.join(', '))}</p>}
      {form.full && !limit && <p className="muted small beneath">{text.newKeyFullHelp}</p>}
      {!form.full && (
        <ScopePicker
          {...{ workspace, limit, held }}
          chosen={form.scopes}
          onChoose={(scopes) => change({ scopes })}
        />
      )}
      {lacksScope && (
        <p className="error small beneath" role="alert">
          {text.newKeyChooseScope}
        </p>
      )}
    </Segments>
  );
}

interface ChoiceProperties {
  chosen: string[];
  onChoose: (chosen: string[]) => void;
}

interface PickerProperties extends ChoiceProperties, Pick<Properties, 'workspace' | 'limit'> {
  // Offered besides the catalogue. By default, those that were chosen at first, even `*`.
  held?: string[];
}

export function ScopePicker({ workspace, limit, held, ...choice }: PickerProperties): ReactElement {
  const [first] = useState(choice.chosen);
  if (workspace.scopes.length === 0) return <FreeScopes {...choice} />;
  const allowed = offeredWithin(workspace.scopes, limit);
  const scopes = offeredScopes({ ...workspace, scopes: allowed }, held ?? first);
  if (!held && first.includes('*')) scopes.push({ name: '*' });
  return <Catalogue {...choice} scopes={scopes} find={text.newKeyFind} />;
}

// The workspace has no list of its own: any scope will do.
function FreeScopes({ chosen, onChoose }: ChoiceProperties): ReactElement {
  const [entered, setEntered] = useState(chosen.join(' '));
  const id = useId();
  return (
    <div className="field beneath">
      <input
        aria-label={text.keysScopes}
        aria-describedby={id}
        spellCheck={false}
        placeholder="orders:read orders:write"
        value={entered}
        onChange={(event) => {
          setEntered(event.target.value);
          onChoose(words(event.target.value));
        }}
      />
      <p className="muted small" id={id}>
        {text.newKeyScopesHelp}
      </p>
    </div>
  );
}

// Suggestions for a field with `list="scope-names"`, which also takes scopes that aren't listed.
export function ScopeNames({ workspace }: { workspace: string }): ReactElement {
  const scopes = workspaces.value?.find(({ slug }) => slug === workspace)?.scopes;
  return (
    <datalist id="scope-names">
      {scopes?.map(({ name }) => (
        <option key={name} value={name} />
      ))}
    </datalist>
  );
}
