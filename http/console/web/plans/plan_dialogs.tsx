// Creates, changes and deletes a plan.

import type { ReactElement } from 'react';
import { customersFormat } from '../customers/record';
import { useForm } from '../form';
import { Ask, Reason } from '../parts/ask';
import { TextField, Tick } from '../parts/fields';
import { FormatNote } from '../parts/format_note';
import { useWriting } from '../reading';
import type { Plan } from '../schema';
import { LimitFields } from '../screens/limit_fields';
import { changedLimits, limitsOf, overdraftUnits, words } from '../screens/limit_form';
import { changesOf } from '../screens/metadata_patch';
import { announce } from '../store';
import { text } from '../text';
import { list } from '../text/formats';
import { changedNamedLimits, metersFormat, NamedLimitFields, rowsOf } from './named_limits';

function slugOf(name: string): string {
  const plain = name.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase().slice(0, 64);
  return plain.match(/[a-z0-9]+/g)?.join('-') ?? '';
}

// Empty if nobody is on the plan.
function usersOf(plan?: Plan): string {
  const { accounts, keys } = plan?.usedBy ?? {};
  return list([
    ...(accounts ? [text.countCustomers(accounts)] : []),
    ...(keys ? [text.countKeys(keys)] : []),
  ]);
}

interface Properties {
  workspace: string;
  // Missing for a new plan.
  plan?: Plan;
  onClose: () => void;
}

export function PlanDialog({ workspace, plan, onClose }: Properties): ReactElement {
  const old = limitsOf(plan ?? {});
  const overdraft = plan ? old.overdraft : '1%';
  const first = { ...old, overdraft, name: plan?.name ?? '', slug: '', reason: '' };
  const named = rowsOf(plan?.namedLimits);
  const scoped = { capsScopes: !!plan?.scopes, scopes: plan?.scopes?.join(', ') ?? '' };
  const { form, field, writing } = useForm({ ...first, ...scoped, named });
  const name = form.name.trim();
  const send = async (): Promise<void> => {
    const path = `workspaces/${workspace}/plans`;
    const body = {
      name,
      ...changedLimits(form, old),
      namedLimits: changedNamedLimits(form.named, named),
      scopes: changesOf(plan?.scopes, form.capsScopes ? words(form.scopes) : undefined),
      reason: form.reason.trim() || undefined,
    };
    const slug = plan?.slug ?? (form.slug.trim() || slugOf(name));
    const answer = plan
      ? await writing.write(`${path}/${slug}`, { method: 'PATCH', body, revision: plan.revision })
      : await writing.write(path, { method: 'POST', body: { ...body, slug } });
    if (!answer) return;
    announce(text.planSaved(name));
    onClose();
  };
  return (
    <Ask
      title={plan ? text.keyEditTitle(plan.name) : text.planNew}
      label={plan ? text.actionsSave : text.planCreate}
      wide
      load={onClose}
      {...{ writing, send, onClose }}
    >
      <div className="fields">
        <TextField {...field} name="name" label={text.keysName} required />
        {!plan && (
          <TextField
            {...field}
            name="slug"
            label={text.keyId}
            placeholder={slugOf(name)}
            required={!slugOf(name)}
            help={text.planSlugHelp}
          />
        )}
        <LimitFields {...field} workspace={workspace} kind="plan" />
      </div>
      <NamedLimitFields {...field} workspace={workspace} />
      <Tick {...field} name="capsScopes" label={text.planCapsScopes} />
      {form.capsScopes && (
        <TextField {...field} name="scopes" label={text.keysScopes} maxLength={20000} />
      )}
      {form.capsScopes && !form.named.length && <FormatNote needs={metersFormat} />}
      {(form.keyRate || (form.quota && !!overdraftUnits(form))) && (
        <FormatNote needs={customersFormat} />
      )}
      {usersOf(plan) && <p className="banner warn">{text.planAffects(usersOf(plan))}</p>}
      <Reason {...field} />
    </Ask>
  );
}

export function DeletePlan({ plan, onClose }: { plan: Plan; onClose: () => void }): ReactElement {
  const writing = useWriting();
  const users = usersOf(plan);
  const send = async (): Promise<void> => {
    const path = `workspaces/${plan.workspace}/plans/${plan.slug}`;
    if (!(await writing.write(path, { method: 'DELETE' }))) return;
    announce(text.planDeleted(plan.name));
    onClose();
  };
  return (
    <Ask
      title={`${text.planDelete} ${plan.name}`}
      label={text.planDelete}
      danger
      isHeld={users !== ''}
      {...{ writing, send, onClose }}
    >
      <p>{users ? text.planInUse(users) : text.planUnused}</p>
    </Ask>
  );
}
