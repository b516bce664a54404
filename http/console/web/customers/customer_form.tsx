// Creates, edits or reopens a customer. Only what was edited is sent.

import { useState, type ReactElement } from 'react';
import { Problem } from '../api';
import { dayOf, lastMomentOf } from '../days';
import { useForm, type Field } from '../form';
import { Ask, Reason } from '../parts/ask';
import { NumberField, TextField } from '../parts/fields';
import { FormatNote } from '../parts/format_note';
import { usePlanOf } from '../plans/known_plans';
import { changedNamedLimits, NamedLimitFields, rowsOf } from '../plans/named_limits';
import type { Customer } from '../schema';
import { LimitFields } from '../screens/limit_fields';
import { changedLimits, customerLimitsOf } from '../screens/limit_form';
import { changesOf } from '../screens/metadata_patch';
import { hasOwnToken } from '../search';
import { announce } from '../store';
import { text } from '../text';
import { numberOrText } from '../text/formats';
import type { Key, Workspace } from '../types';
import { customerName, customerPath, customersFormat, settingsPath } from './record';

function formOf(of: Partial<Key>) {
  const expires = of.expiresAt ? dayOf(of.expiresAt) : '';
  const names = { owner: of.owner ?? '', name: of.name ?? '' };
  const inForce = of.limits?.namedLimits;
  const caps: Record<string, string> = {};
  for (const { meter, overage } of Object.values(inForce ?? {})) if (overage) caps[meter] = '';
  for (const [meter, cap] of Object.entries(of.overageCaps ?? {})) caps[meter] = String(cap);
  const named = rowsOf(of.namedLimits, inForce);
  return { ...customerLimitsOf(of), ...names, named, caps, expires, reason: '' };
}
type Form = ReturnType<typeof formOf>;

const capsIn = ({ caps }: Form): object =>
  Object.fromEntries(
    Object.entries(caps).map(([meter, cap]) => [meter, cap ? numberOrText(cap) : null]),
  );

function bodyOf(form: Form, old: Form): Record<string, unknown> {
  const body = changedLimits(form, old);
  body.namedLimits = changedNamedLimits(form.named, old.named);
  body.overageCaps = changesOf(capsIn(old), capsIn(form));
  if (form.name !== old.name) body.name = form.name.trim() || null;
  if (form.expires !== old.expires) {
    body.expiresAt = form.expires ? lastMomentOf(form.expires) : null;
  }
  return { ...body, reason: form.reason.trim() || undefined };
}

function Terms({ workspace, ...field }: Field<Form> & { workspace: string }): ReactElement {
  return (
    <>
      <TextField {...field} name="name" label={text.keysName} optional />
      <LimitFields {...field} workspace={workspace} kind="customer" />
      <TextField
        {...field}
        name="expires"
        pointer="/expiresAt"
        type="date"
        label={text.newKeyDate}
        help={text.customerExpiryHelp}
        optional
      />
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
  const send = async (): Promise<void> => {
    // An omitted plan would be the default one.
    const body = { ...(defaultPlan ? { plan: null } : {}), ...bodyOf(form, formOf({})) };
    const options = { method: 'PUT', body, onlyCreates: true } as const;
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
      <FormatNote needs={customersFormat} />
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
        <Terms {...field} workspace={slug} />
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
    const body = bodyOf(form, formOf(item));
    const method = closedAt ? 'PUT' : 'PATCH';
    if (!(await writing.write(settingsPath(item), { method, body, revision }))) return;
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
        <Terms {...field} workspace={item.workspace} />
        {Object.keys(form.caps).map((meter) => (
          <NumberField
            {...{ key: meter, name: meter, form: form.caps }}
            change={(part) => field.change({ caps: { ...form.caps, [meter]: part[meter] ?? '' } })}
            label={`${text.meterCap}: ${meter}`}
          />
        ))}
      </div>
      <NamedLimitFields {...field} workspace={item.workspace} inherited={plan?.namedLimits} />
      <Reason {...field} />
    </Ask>
  );
}
