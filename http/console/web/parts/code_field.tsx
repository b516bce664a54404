// A field for several lines of machine-readable text.

import { useId, type ReactElement } from 'react';

interface Properties {
  label: string;
  help: string;
  error?: string;
  rows?: number;
  value: string;
  onChange: (value: string) => void;
}

export function CodeField(of: Properties): ReactElement {
  const { label, help, error, rows = 9, value, onChange } = of;
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <textarea
        id={id}
        className="mono"
        rows={rows}
        autoComplete="off"
        autoCapitalize="off"
        spellCheck={false}
        aria-invalid={error ? true : undefined}
        aria-describedby={`${id}-help`}
        value={value}
        onChange={({ target }) => onChange(target.value)}
      />
      {error && (
        <p className="error small" role="alert">
          {error}
        </p>
      )}
      <p className="muted small" id={`${id}-help`}>
        {help}
      </p>
    </div>
  );
}
