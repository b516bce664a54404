// The keys that a change will affect. Those that would be missed first are at the top.

import type { ReactElement } from 'react';
import { KeyHint, LastUsed } from '../parts/old_system';
import { lastUseOf } from '../past';
import { text } from '../text';
import type { Key } from '../types';

const listed = 200;

type Affected = Pick<Key, 'name' | 'owner' | 'hint' | 'lastUsedAt' | 'beforeImport'>;

export function ByLastUse({ keys }: { keys: Affected[] }): ReactElement {
  const byUse = [...keys].sort((a, b) => (lastUseOf(b) ?? '').localeCompare(lastUseOf(a) ?? ''));
  const isLong = keys.length > 2;
  return (
    <ul className={`says affected ${isLong ? 'scrolls' : ''}`} tabIndex={isLong ? 0 : undefined}>
      {byUse.slice(0, listed).map((key, index) => (
        <li key={index}>
          <strong>{key.name ?? text.keysErased}</strong>
          <KeyHint of={key} />
          <span className="muted">{key.owner}</span>
          <span className="muted">
            {text.keysLastUsed}: <LastUsed of={key} inline />
          </span>
        </li>
      ))}
      {keys.length > listed && <li>+ {text.countKeys(keys.length - listed)}</li>}
    </ul>
  );
}
