// The form fields for the limits of a key, account or customer.

import { useState, type ReactElement } from 'react';
import type { Field } from '../form';
import { NumberField, TextField } from '../parts/fields';
import { SelectField } from '../parts/select';
import { planLimits, usePlans } from '../plans/known_plans';
import { LimitEditors } from '../plans/limit_editor';
import { useReading } from '../reading';
import type { Plan } from '../schema';
import { text } from '../text';
import type { Key, Page } from '../types';
import { AccountSearch, accountsPath } from './account_search';
import { takesAnchor, type LimitForm } from './limit_form';
import { sharedKeyOf } from './shared_account';

interface Properties extends Field<LimitForm> {
  workspace: string;
  kind: 'key' | 'account' | 'customer';
  // The key's owner decides its account.
  hidesAccount?: boolean;
}

export function LimitFields({ workspace, kind, hidesAccount, ...field }: Properties): ReactElement {
  const { form, change } = field;
  const plans = usePlans(workspace).body?.items ?? [];
  const plan = plans.find(({ slug }) => slug === form.plan);
  const options = plans.map(({ slug, name }): [string, string] => [slug, name]);
  // A closed customer's plan may have been deleted.
  if (form.plan && !plan) options.push([form.plan, form.plan]);
  const isCustomer = kind === 'customer';
  const usualRate = kind === 'key' ? text.newKeyRateDefault : text.newKeyNoLimit;
  return (
    <>
      {options.length > 0 && (
        <SelectField
          label={text.planOne}
          any={text.planNone}
          help={plan && planLimits(plan, form.billingAnchor)}
          value={form.plan}
          options={options}
          onChange={(slug) => change({ plan: slug })}
        />
      )}
      <BillingDay {...field} {...{ plan, isCustomer }} />
      <RateFields {...field} name="rate" usual={plan?.rateLimit ? text.planLimit : usualRate} />
      <LimitEditors {...field} workspace={workspace} holder={kind} kind="quota" />
      {kind === 'key' && (
        <>
          {!hidesAccount && <AccountChoice {...field} workspace={workspace} />}
          <TextField
            {...field}
            name="origins"
            pointer="/allowedOrigins"
            label={text.keyOrigins}
            placeholder="https://app.example.com"
            maxLength={30000}
            help={text.keyOriginsHelp}
          />
        </>
      )}
    </>
  );
}

type RateProperties = Field<LimitForm> & { name: 'rate' | 'keyRate'; usual: string };

export function RateFields({ name, usual, ...field }: RateProperties): ReactElement {
  const window = field.form[`${name}Window`];
  const [windows] = useState([...new Set(['1s', '1m', '1h', window])]);
  const label = (words: string): string => (name === 'rate' ? words : text.planPerKey(words));
  return (
    <>
      <NumberField
        {...field}
        name={name}
        pointer={`/${name}Limit`}
        label={label(text.newKeyRate(text.span(window)))}
        placeholder={usual}
      />
      {field.form[name] && (
        <SelectField
          label={name === 'rate' ? text.rateWindow : text.planKeyRateWindow}
          value={window}
          options={windows.map((one) => [one, text.span(one)])}
          onChange={(next) => field.change({ [`${name}Window`]: next })}
        />
      )}
    </>
  );
}

type BillingProperties = Field<{ billingAnchor: string }> & { plan?: Plan; isCustomer: boolean };

export function BillingDay({ plan, isCustomer, ...field }: BillingProperties): ReactElement | null {
  if (!isCustomer && !takesAnchor(plan?.quota?.window)) return null;
  return (
    <TextField
      {...field}
      name="billingAnchor"
      type="date"
      label={text.planBillingDate}
      help={isCustomer ? text.customerBillingHelp : text.planBillingHelp}
      optional
    />
  );
}

// A search field appears if the workspace has more accounts than the list holds.
function AccountChoice({ form, change, workspace }: Omit<Properties, 'kind'>): ReactElement | null {
  const [q, setQ] = useState('');
  const { body } = useReading<Page<Key>>(`${accountsPath(workspace, q)}&limit=100`);
  // Customers, and the accounts that the portal created, are for one owner's keys.
  const isOpen = (one: Key): boolean => !one.customerSince && !one.closedAt && !sharedKeyOf(one);
  const offered = body?.items.filter((one) => one.id === form.account || isOpen(one));
  const names = new Map(offered?.map(({ id, name, owner }) => [id, name ?? owner ?? id]));
  if (form.account && !names.has(form.account)) names.set(form.account, form.account);
  if (names.size === 0 && !q && !body?.nextCursor) return null;
  return (
    <>
      {(q || body?.nextCursor) && <AccountSearch q={q} onChange={setQ} />}
      <SelectField
        label={text.accountsOne}
        any={text.accountsNone}
        value={form.account}
        options={[...names]}
        onChange={(account) => change({ account })}
      />
    </>
  );
}
