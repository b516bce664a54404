// A choice of any number of names, with a box for each.

import type { ReactElement } from 'react';

interface Properties {
  legend: string;
  names: string[];
  chosen: string[];
  onChoose: (chosen: string[]) => void;
}

export function Picks({ legend, names, chosen, onChoose }: Properties): ReactElement | null {
  if (names.length === 0) return null;
  const toggle = (name: string): void =>
    onChoose(chosen.includes(name) ? chosen.filter((one) => one !== name) : [...chosen, name]);
  return (
    <fieldset className="row">
      <legend>{legend}</legend>
      {names.map((name) => (
        <label key={name} className="choice">
          <input type="checkbox" checked={chosen.includes(name)} onChange={() => toggle(name)} />
          {name}
        </label>
      ))}
    </fieldset>
  );
}
