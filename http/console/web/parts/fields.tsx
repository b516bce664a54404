// A field of a form: text with its help and its error.

import { useId, type FormEvent, type InputHTMLAttributes, type ReactElement } from 'react';
import type { Problem } from '../api';
import { common, number, readNumber } from '../text/formats';

export { Segments } from './segments';

type Expectation = Pick<InputHTMLAttributes<HTMLInputElement>, 'pattern' | 'onInput'>;

// A pattern with its own message: the browser's only asks to "match the requested format".
export function expecting(pattern: string, message: string): Expectation {
  const onInput = ({ currentTarget: input }: FormEvent<HTMLInputElement>): void =>
    input.setCustomValidity(input.validity.patternMismatch ? message : '');
  return { pattern, onInput };
}

interface TextProperties<Form>
  extends Omit<InputHTMLAttributes<HTMLInputElement>, 'form' | 'name' | 'onChange'> {
  form: Form;
  name: keyof Form & string;
  change: (part: Partial<Form>) => void;
  label: string;
  problem?: Problem | null;
  // Of the field in the request, if it has another name there.
  pointer?: string;
  optional?: boolean;
  help?: string;
  // Unless this is empty, the browser shows it and holds back the form.
  invalid?: string;
}

export function TextField<Form extends object>(properties: TextProperties<Form>): ReactElement {
  const { form, name, change, label, problem, pointer, optional, help, invalid, ...rest } =
    properties;
  const id = useId();
  const wrong = problem?.fields.find((one) => one.pointer.startsWith(pointer ?? `/${name}`));
  const explained = [help && `${id}-help`, wrong && `${id}-error`].filter(Boolean).join(' ');
  return (
    <div className="field">
      <label htmlFor={id}>
        {label} {optional && <span className="muted">{common().optional}</span>}
      </label>
      <input
        id={id}
        ref={invalid === undefined ? undefined : (input) => input?.setCustomValidity(invalid)}
        autoComplete="off"
        maxLength={200}
        {...rest}
        value={String(form[name])}
        onChange={(event) => change({ [name]: event.target.value } as Partial<Form>)}
        aria-invalid={wrong ? true : undefined}
        aria-describedby={explained || undefined}
      />
      {wrong && (
        <p className="error small" id={`${id}-error`}>
          {wrong.detail}
        </p>
      )}
      {help && (
        <p className="muted small" id={`${id}-help`}>
          {help}
        </p>
      )}
    </div>
  );
}

// What is wrong with the text of a field for a whole number; empty if nothing is.
export function numberFault(entered: string): string {
  const isFine = entered === '' || readNumber(entered) !== undefined;
  return isFine ? '' : `${common().wholeNumber} ${number(50000)}.`;
}

// The form keeps the text as it was typed. Send it with `numberOrText`.
export function NumberField<Form extends object>(properties: TextProperties<Form>): ReactElement {
  const { form, name, invalid = '' } = properties;
  const fault = numberFault(String(form[name]));
  return <TextField inputMode="numeric" {...properties} invalid={fault || invalid} />;
}

type TickProperties<Form> = Pick<TextProperties<Form>, 'form' | 'name' | 'change' | 'label'>;

export function Tick<Form>({ form, name, change, label }: TickProperties<Form>): ReactElement {
  return (
    <label className="choice">
      <input
        type="checkbox"
        checked={Boolean(form[name])}
        onChange={({ target }) => change({ [name]: target.checked } as Partial<Form>)}
      />
      {label}
    </label>
  );
}
