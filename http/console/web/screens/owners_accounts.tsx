// Says which customer a key's owner is, or offers the accounts of an owner who is none.

import { useEffect, useState, type ReactElement } from 'react';
import { query } from '../api';
import { customerName } from '../customers/record';
import { usePages } from '../pages';
import { Status } from '../parts/words';
import { usePlanName } from '../plans/known_plans';
import { useReading } from '../reading';
import { hasOwnToken } from '../search';
import { may } from '../session';
import { text } from '../text';
import type { Key, Workspace } from '../types';
import { systemWorkspace } from '../workspaces';

const typingPause = 250;

export interface Ownership {
  // The server has answered for the owner that is entered now.
  isKnown: boolean;
  customer?: Key;
  accounts: Key[];
  again: () => void;
}

export function useOwnership(workspace: string, entered: string): Ownership {
  const typed = entered.trim();
  const [owner, setOwner] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setOwner(typed), typingPause);
    return () => clearTimeout(timer);
  }, [typed]);
  // An obvious token need not leave the browser.
  const asks = !!owner && !hasOwnToken(owner) && may('keys:read') && workspace !== systemWorkspace;
  const path = `workspaces/${workspace}/accounts${query({ owner })}`;
  const { items, isCurrent, again } = usePages<Key>(asks ? path : null, 100);
  const isKnown = isCurrent && owner === typed;
  const all = isKnown ? items : [];
  const customer = all.find((one) => one.customerSince);
  return { isKnown, customer, accounts: all.filter((one) => !one.closedAt).slice(0, 5), again };
}

interface Properties {
  workspace: Workspace;
  of: Ownership;
  form: { account: string };
  change: (part: { account: string }) => void;
  onCreate?: () => void;
}

export function OwnersAccounts(properties: Properties): ReactElement | null {
  const { workspace, of, form, change, onCreate } = properties;
  const { isKnown, customer, accounts } = of;
  const plan = usePlanName(workspace.slug, customer ? customer.plan : workspace.defaultPlan);
  const isByDefault = isKnown && !customer && workspace.requireCustomer === undefined;
  const some = `workspaces/${workspace.slug}/customers?limit=1`;
  const hasCustomers = !!useReading<{ items: Key[] }>(isByDefault ? some : null).body?.items.length;
  if (!isKnown) return null;
  if (customer) {
    return (
      <p className="banner" role="status">
        <span>{text.newKeyOfCustomer(customerName(customer), plan)}</span>
        <Status of={customer} />
      </p>
    );
  }
  if (workspace.defaultPlan && accounts.length === 0) {
    return <p role="status">{text.newKeyDefaultPlan(plan)}</p>;
  }
  if (workspace.requireCustomer ?? hasCustomers) {
    return (
      <div className="banner warn">
        <p role="status">{text.newKeyNoCustomer}</p>
        {onCreate && (
          <button type="button" onClick={onCreate}>
            {text.customerNew}…
          </button>
        )}
      </div>
    );
  }
  if (accounts.length === 0) return null;
  return (
    <div className={form.account ? 'banner' : 'banner warn'}>
      <div>
        <p role="status">{text.newKeyOwnerHasAccount}</p>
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
