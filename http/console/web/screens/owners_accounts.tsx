// Offers the accounts of a new key's owner. A key outside them escapes the customer's limits.

import { useEffect, useState, type ReactElement } from 'react';
import { query } from '../api';
import { useReading } from '../reading';
import { isToken } from '../search';
import { may } from '../session';
import { text } from '../text';
import type { Key, Page } from '../types';
import type { KeyForm } from './key_form';

const typingPause = 250;

interface Properties {
  workspace: string;
  form: KeyForm;
  change: (part: Partial<KeyForm>) => void;
}

export function OwnersAccounts({ workspace, form, change }: Properties): ReactElement | null {
  const typed = form.owner.trim();
  const [owner, setOwner] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setOwner(typed), typingPause);
    return () => clearTimeout(timer);
  }, [typed]);
  const filter = query({ owner, status: 'active,suspended', limit: 5 });
  // An obvious token need not leave the browser.
  const asks = owner && !isToken(owner) && may('keys:read');
  const { body } = useReading<Page<Key>>(asks ? `workspaces/${workspace}/accounts${filter}` : null);
  const accounts = body?.items.filter((one) => one.owner === typed) ?? [];
  if (accounts.length === 0) return null;
  return (
    <div className={form.account ? 'banner' : 'banner warn'}>
      <div>
        <p role="status">{text.newKeyOwnerIsCustomer}</p>
        {accounts.map(({ id, name, environment }) => (
          <label key={id} className="choice">
            <input
              type="checkbox"
              checked={form.account === id}
              onChange={({ target }) => change({ account: target.checked ? id : '' })}
            />
            {text.newKeyJoin(`${name ?? id} (${environment})`)}
          </label>
        ))}
      </div>
    </div>
  );
}
