// Links to the customers that a search of keys also finds.

import type { ReactElement } from 'react';
import { useReading } from '../reading';
import { address } from '../routes';
import { accountsPath } from '../screens/account_search';
import { hasWords } from '../search';
import { text } from '../text';
import type { Key, Page } from '../types';
import { customerName } from './record';

const shown = 5;

export function ownersOf(keys: Key[], q: string): string[] {
  const owners = new Set(keys.flatMap(({ owner }) => owner ?? []));
  return [...owners].filter((owner) => hasWords(q, [owner]));
}

interface Properties {
  workspace: string;
  q: string;
  // The keys that the search has found. Their owners are customers too.
  keys?: Key[];
}

export function CustomerMatches({ workspace, q, keys = [] }: Properties): ReactElement | null {
  const { body } = useReading<Page<Key>>(q ? `${accountsPath(workspace, q)}&limit=${shown}` : null);
  if (!q || !body) return null;
  const accounts = body.items;
  const links = [
    ...accounts.map((one) => [address('customers', one.id), customerName(one)]),
    ...ownersOf(keys, q)
      .filter((owner) => !accounts.some((one) => one.owner === owner))
      .map((owner) => [address('customers', 'owner', { workspace, owner }), owner]),
  ];
  if (links.length === 0) return null;
  return (
    <section className="chips owners" aria-label={text.customerMatches}>
      <span className="muted">{text.customerMatches}</span>
      {links.slice(0, shown).map(([href, name]) => (
        <a key={href} className="button" href={href}>
          <span className="clip">{name}</span>
        </a>
      ))}
      {(body.nextCursor || links.length > shown) && (
        <a href={address('customers', '', { workspace, q })}>{text.customerAllMatches}</a>
      )}
    </section>
  );
}
