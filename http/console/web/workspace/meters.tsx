// The meters of a workspace, and the scopes that count on each.

import type { ReactElement } from 'react';
import type { Field } from '../form';
import { TextField } from '../parts/fields';
import { Fold } from '../parts/fold';
import { ScopePicker } from '../screens/scope_choice';
import { text } from '../text';
import type { Workspace } from '../types';
import type { MeterFields, WorkspaceFields } from './workspace_fields';

let added = 0;

export function Meters({ item, form, change }: Field<WorkspaceFields> & { item: Workspace }) {
  const { meters } = form;
  const editorOf = (meter: MeterFields): ReactElement => {
    const { name, scopes, newId } = meter;
    const replace = (...next: MeterFields[]): void =>
      change({ meters: meters.flatMap((one) => (one === meter ? next : [one])) });
    const isTaken = meters.some((one) => one !== meter && one.name === name);
    const isFine = /^[A-Za-z][\w.-]{0,39}$/.test(name) && !isTaken;
    return (
      <fieldset key={newId ?? name} className="limit-editor">
        <legend>{newId ? text.meterOne : name}</legend>
        {newId && (
          <TextField
            form={meter}
            change={(part) => replace({ ...meter, ...part })}
            name="name"
            label={text.meterName}
            required
            autoFocus
            invalid={isFine ? '' : text.meterNameForm}
          />
        )}
        <div className="limit-more">
          <Fold title={`${text.keysScopes}: ${scopes.join(', ') || '–'}`}>
            <p className="muted small">{text.meterScopesHelp}</p>
            <ScopePicker
              workspace={item}
              chosen={scopes}
              onChoose={(next) => replace({ ...meter, scopes: next })}
            />
          </Fold>
          <button type="button" className="quiet" onClick={() => replace()}>
            {text.teamRemove}
          </button>
        </div>
      </fieldset>
    );
  };
  const add = (): void => change({ meters: [...meters, { name: '', scopes: [], newId: ++added }] });
  return (
    <section className="limits">
      <h3>{text.metersTitle}</h3>
      <p className="muted small">{text.metersHelp}</p>
      {meters.map(editorOf)}
      <button type="button" onClick={add}>
        {text.meterAdd}
      </button>
    </section>
  );
}
