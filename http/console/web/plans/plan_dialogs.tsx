// Creates, changes and deletes a plan.

import { useState, type ReactElement } from 'react';
import { useForm } from '../form';
import { Ask, Reason } from '../parts/ask';
import { TextField, Tick } from '../parts/fields';
import { Fold } from '../parts/fold';
import { useWriting } from '../reading';
import type { Plan } from '../schema';
import { RateFields } from '../screens/limit_fields';
import { changedLimits, limitsOf } from '../screens/limit_form';
import { changesOf } from '../screens/metadata_patch';
import { ScopePicker } from '../screens/scope_choice';
import { announce } from '../store';
import { text } from '../text';
import { list } from '../text/formats';
import type { Workspace } from '../types';
import { LimitEditors } from './limit_editor';
import { isRate, newRow, rowsOfPlan } from './limit_rows';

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
  workspace: Workspace;
  // Missing for a new plan.
  plan?: Plan;
  onClose: () => void;
}

function formOf(plan?: Plan) {
  const rows = rowsOfPlan(plan);
  const blank = newRow({ kind: 'quota', meter: 'cost', window: 'month' });
  if (rows.every(isRate)) rows.unshift({ ...blank, overdraft: plan ? '' : '1%' });
  const scoped = { capsScopes: !!plan?.scopes, scopes: plan?.scopes ?? [] };
  return { ...limitsOf(plan ?? {}), rows, ...scoped, name: plan?.name ?? '', slug: '', reason: '' };
}

export function PlanDialog({ workspace, plan, onClose }: Properties): ReactElement {
  const [old] = useState(() => formOf(plan));
  const { form, field, writing } = useForm(old);
  const name = form.name.trim();
  const hasAdvanced = !!form.keyRate || form.capsScopes || form.rows.some(isRate);
  const send = async (): Promise<void> => {
    const path = `workspaces/${workspace.slug}/plans`;
    const body = {
      name,
      ...changedLimits(form, old),
      scopes: changesOf(plan?.scopes, form.capsScopes ? form.scopes : undefined),
      reason: form.reason.trim() || undefined,
    };
    const slug = plan?.slug ?? (form.slug.trim() || slugOf(name));
    const change = { method: 'PATCH', body, revision: plan?.revision, asksFirst: true } as const;
    const answer = plan
      ? await writing.write(`${path}/${slug}`, change)
      : await writing.write(path, { method: 'POST', body: { ...body, slug }, asksFirst: true });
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
        <LimitEditors {...field} workspace={workspace.slug} holder="plan" kind="quota" />
        <RateFields {...field} name="rate" usual={text.newKeyNoLimit} />
      </div>
      <Fold title={text.planAdvanced} opens={hasAdvanced}>
        <div className="stack">
          <div className="fields">
            <RateFields {...field} name="keyRate" usual={text.newKeyRateDefault} />
          </div>
          <LimitEditors {...field} workspace={workspace.slug} holder="plan" kind="rate" />
          <div>
            <Tick {...field} name="capsScopes" label={text.planCapsScopes} />
            <p className="muted small">{text.planScopesHelp}</p>
            {form.capsScopes && (
              <ScopePicker
                workspace={workspace}
                chosen={form.scopes}
                onChoose={(scopes) => field.change({ scopes })}
              />
            )}
          </div>
        </div>
      </Fold>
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
