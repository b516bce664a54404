// Creates, edits or reopens a customer. Only what was edited is sent.

import { useState, type ReactElement } from 'react';
import { Problem } from '../api';
import { dayOf, lastMomentOf } from '../days';
import { useForm, type Field } from '../form';
import { Ask, Reason } from '../parts/ask';
import { NumberField, TextField } from '../parts/fields';
import { Fold } from '../parts/fold';
import { usePlanOf } from '../plans/known_plans';
import { LimitEditors } from '../plans/limit_editor';
import { isRate, rowsUnder } from '../plans/limit_rows';
import type { Customer, Plan } from '../schema';
import { LimitFields } from '../screens/limit_fields';
import { changedLimits, customerLimitsOf } from '../screens/limit_form';
import { changesOf } from '../screens/metadata_patch';
import { hasOwnToken } from '../search';
import { announce } from '../store';
import { text } from '../text';
import { numberOrText } from '../text/formats';
import type { Key, Workspace } from '../types';
import { customerName, customerPath, settingsPath } from './record';

function formOf(of: Partial<Key>) {
  const expires = of.expiresAt ? dayOf(of.expiresAt) : '';
  const names = { owner: of.owner ?? '', name: of.name ?? '' };
  const inForce = of.limits?.namedLimits;
  const caps: Record<string, string> = {};
  if (of.limits?.quota?.overage) caps.cost = '';
  for (const { meter, overage } of Object.values(inForce ?? {})) if (overage) caps[meter] = '';
  for (const [meter, cap] of Object.entries(of.overageCaps ?? {})) caps[meter] = String(cap);
  return { ...customerLimitsOf(of), ...names, caps, expires, reason: '' };
}
type Form = ReturnType<typeof formOf>;

const capsIn = ({ caps }: Form): object =>
  Object.fromEntries(
    Object.entries(caps).map(([meter, cap]) => [meter, cap ? numberOrText(cap) : null]),
  );

const under = (plan: Plan | undefined, form: Form): Form => ({
  ...form,
  rows: rowsUnder(plan, form.rows),
});

function bodyOf(form: Form, old: Form, plan?: Plan): Record<string, unknown> {
  const body = changedLimits(under(plan, form), under(plan, old));
  body.overageCaps = changesOf(capsIn(old), capsIn(form));
  if (form.name !== old.name) body.name = form.name.trim() || null;
  if (form.expires !== old.expires) {
    body.expiresAt = form.expires ? lastMomentOf(form.expires) : null;
  }
  return { ...body, reason: form.reason.trim() || undefined };
}

type TermsProperties = Field<Form> & { workspace: string; plan?: Plan };

function Terms({ workspace, plan, ...entered }: TermsProperties): ReactElement {
  const field = { ...entered, form: under(plan, entered.form) };
  const { caps, rows } = field.form;
  const isWrong = field.problem?.fields.some(({ pointer }) => /^\/(named|overage)/.test(pointer));
  const hasOwn = rows.some((one) => isRate(one) && one.limit) || Object.values(caps).some(Boolean);
  return (
    <>
      <TextField {...field} name="name" label={text.keysName} optional />
      <TextField
        {...field}
        name="expires"
        pointer="/expiresAt"
        type="date"
        label={text.newKeyDate}
        help={text.customerExpiryHelp}
        optional
      />
      <LimitFields {...field} workspace={workspace} kind="customer" />
      <Fold title={text.customerAdvanced} opens={isWrong || hasOwn}>
        <div className="fields">
          <LimitEditors {...field} workspace={workspace} holder="customer" kind="rate" />
          {Object.keys(caps).map((meter) => (
            <NumberField
              {...{ key: meter, name: meter, form: caps }}
              change={(part) => field.change({ caps: { ...caps, [meter]: part[meter] ?? '' } })}
              label={`${text.meterCap}: ${meter}`}
              help={text.meterCapHelp}
            />
          ))}
        </div>
      </Fold>
    </>
  );
}

interface Properties {
  workspace: Workspace;
  owner?: string;
  onCreated: (id: string) => void;
  onClose: () => void;
}

export function NewCustomer({ workspace, owner, onCreated, onClose }: Properties): ReactElement {
  const { slug, defaultPlan } = workspace;
  const { form, field, writing } = useForm(formOf({ owner, plan: defaultPlan ?? undefined }));
  const plan = usePlanOf(slug, form.plan);
  const send = async (): Promise<void> => {
    // An omitted plan would be the default one.
    const body = { ...(defaultPlan ? { plan: null } : {}), ...bodyOf(form, formOf({}), plan) };
    const options = { method: 'PUT', body, onlyCreates: true, asksFirst: true } as const;
    const answer = await writing.write<Customer>(customerPath(slug, form.owner.trim()), options);
    if (answer) onCreated(answer.body.id);
  };
  const isTaken = writing.problem?.status === 412 || writing.problem?.rule === 'customer_exists';
  const problem = isTaken ? new Problem(409, { detail: text.customerExists }) : writing.problem;
  return (
    <Ask
      title={text.customerNew}
      label={text.customerCreate}
      wide
      writing={{ ...writing, problem }}
      {...{ send, onClose }}
    >
      <div className="fields">
        <TextField
          {...field}
          name="owner"
          label={text.customerId}
          help={text.customerOwnerHelp}
          required
          pattern=".*\S.*"
          invalid={hasOwnToken(form.owner) ? text.customerIdIsToken : ''}
        />
        <Terms {...field} workspace={slug} plan={plan} />
      </div>
      <Reason {...field} />
    </Ask>
  );
}

export function EditCustomer(of: { item: Key; onClose: () => void }): ReactElement {
  const [item] = useState(of.item);
  const { onClose } = of;
  const { form, field, writing } = useForm(formOf(item));
  const { closedAt, revision } = item;
  const plan = usePlanOf(item.workspace, form.plan);
  const name = customerName(item);
  const send = async (): Promise<void> => {
    const body = bodyOf(form, formOf(item), plan);
    const method = closedAt ? 'PUT' : 'PATCH';
    const options = { method, body, revision, asksFirst: true } as const;
    if (!(await writing.write(settingsPath(item), options))) return;
    announce(text.keySaved(name));
    onClose();
  };
  return (
    <Ask
      title={closedAt ? `${text.customerReopen}: ${name}` : text.keyEditTitle(name)}
      label={closedAt ? text.customerReopen : text.actionsSave}
      wide
      load={onClose}
      {...{ writing, send, onClose }}
    >
      {closedAt && <p>{text.customerReopenHelp}</p>}
      <div className="fields">
        <Terms {...field} workspace={item.workspace} plan={plan} />
      </div>
      <Reason {...field} />
    </Ask>
  );
}
