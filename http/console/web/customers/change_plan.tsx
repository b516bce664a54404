// Moves a customer to another plan, now or at the end of their billing period, and ends a trial.

import type { ReactElement } from 'react';
import { useForm } from '../form';
import { usePages } from '../pages';
import { Ask, Reason } from '../parts/ask';
import { Segments, Tick } from '../parts/fields';
import { Trouble } from '../parts/trouble';
import { planLimits, usePlans } from '../plans/known_plans';
import { useReading } from '../reading';
import { address } from '../routes';
import type { Customer, Plan } from '../schema';
import { BillingDay } from '../screens/limit_fields';
import { quotaOf, shareOf } from '../screens/quota';
import { announce } from '../store';
import { text } from '../text';
import { exact, number } from '../text/formats';
import type { Key, Page } from '../types';
import { keysPath, mostKeys } from './keys_of';
import { usePatchEach } from './patch_each';
import { customerName, settingsPath } from './record';

interface Properties {
  item: Key;
  onClose: () => void;
}

export function ChangePlan({ item, onClose }: Properties): ReactElement {
  const plans = usePlans(item.workspace);
  const keys = usePages<Key>(keysPath(item.workspace, { account: item.id }), mostKeys);
  const limited = keys.items.filter((key) => !key.revokedAt && (key.plan || key.quota));
  const { form, field, writing } = useForm({
    plan: item.plan ?? '',
    // Until somebody sets these two, they follow the choice of the plan.
    endsTrial: null as boolean | null,
    billingAnchor: null as string | null,
    dropsOwn: !item.namedLimits,
    // A customer without a plan or quota has had theirs on the keys. Else these are deliberate.
    dropsKeys: !item.plan && !quotaOf(item),
    when: 'now',
    reason: '',
  });
  const each = usePatchEach(writing);
  const plan = plans.body?.items.find(({ slug }) => slug === form.plan);
  const name = customerName(item);
  const canWait = !!item.customerSince && !!item.owner;
  const waits = form.when === 'later';
  const expiry = item.customerSince ? item.expiresAt : null;
  const isMoved = !!plan && plan.slug !== item.plan;
  const endsTrial = !!expiry && !!plan && !waits && (form.endsTrial ?? isMoved);
  const usualAnchor = item.billingAnchor ?? '';
  const billingAnchor = form.billingAnchor ?? (endsTrial ? todayUnder(plan) : usualAnchor);
  const chosen = { ...field, form: { ...form, endsTrial, billingAnchor } };
  const quota = item.quota || item.quotaOverride ? quotaOf(item) : null;
  const { rateLimit, namedLimits } = item;
  const plain = quota || rateLimit ? [planLimits({ quota, rateLimit })] : [];
  const own = [...plain, ...Object.keys(namedLimits ?? {})].join(', ');
  const send = async (): Promise<void> => {
    const reason = form.reason.trim() || undefined;
    const atOnce = {
      ...(plan && form.dropsOwn && { quota: null, rateLimit: null }),
      ...(plan && form.dropsOwn && namedLimits && { namedLimits: null }),
      ...(canWait && { nextPlan: null }),
      plan: form.plan || null,
      ...(endsTrial && { expiresAt: null }),
      billingAnchor: billingAnchor || null,
    };
    const body = { ...(waits ? { nextPlan: form.plan } : atOnce), reason };
    const options = { method: 'PATCH', body, asksFirst: true } as const;
    if (!(await writing.write(settingsPath(item), options))) return;
    const freed = plan && form.dropsKeys && !waits ? limited : [];
    if (!(await each.patch(freed, { plan: null, quota: null, reason }))) return;
    announce(plan && !waits ? text.planMoved(name, plan.name) : text.keySaved(name));
    onClose();
  };
  return (
    <Ask
      title={text.planChangeTitle(name)}
      label={text.planChange}
      isHeld={each.busy || !plans.body || keys.isWhole === null || (waits && !plan)}
      {...{ writing, send, onClose }}
    >
      <Trouble problem={plans.problem} again={plans.again} />
      <Trouble problem={keys.problem} again={keys.again} />
      {plans.body && (
        <PlanCards
          plans={plans.body.items}
          billingDate={waits ? usualAnchor : billingAnchor}
          value={form.plan}
          onChange={(slug) => field.change({ plan: slug })}
        />
      )}
      {canWait && plans.body && (
        <Start item={item} value={form.when} onChange={(when) => field.change({ when })} />
      )}
      {expiry && plan && !waits && (
        <div>
          <Tick<typeof form> {...chosen} name="endsTrial" label={text.trialEnd} />
          {endsTrial && <p className="muted small">{text.trialEndHelp}</p>}
        </div>
      )}
      {expiry && !endsTrial && <p className="banner warn">{text.trialStays(exact(expiry))}</p>}
      {waits && own && <p className="banner warn">{text.planOwnStays(own)}</p>}
      {!waits && plan && (
        <>
          {(form.dropsOwn || !quota) && billingAnchor === usualAnchor && (
            <TooSmall {...{ item, plan }} />
          )}
          {own && <Tick {...field} name="dropsOwn" label={text.planOwn(own)} />}
          {limited.length > 0 && (
            <Tick {...field} name="dropsKeys" label={text.planOfKeys(limited.length)} />
          )}
          {keys.isWhole === false && <p className="muted">{text.customerNewestKeys(mostKeys)}</p>}
          <BillingDay {...chosen} plan={plan} isCustomer={!!item.customerSince} />
        </>
      )}
      {/* The plans take the focus when they arrive, which would interrupt typing. */}
      {plans.body && <Reason {...field} />}
    </Ask>
  );
}

// Periods begin at midnight in the quota's time zone. Sweden writes dates as the API does.
function todayUnder({ quota }: Plan): string {
  try {
    return new Date().toLocaleDateString('sv', { timeZone: quota?.timeZone ?? 'UTC' });
  } catch {
    return new Date().toISOString().slice(0, 10);
  }
}

function Start(of: { item: Key; value: string; onChange: (when: string) => void }): ReactElement {
  const { item, ...choice } = of;
  const path = `workspaces/${item.workspace}/customers?ids=${item.id}`;
  const until = useReading<Page<Customer>>(path).body?.items[0]?.period.until;
  const options = Object.entries(text.planStarts).map(([value, label]) => ({ value, label }));
  return (
    <Segments legend={text.planStart} options={options} {...choice}>
      <p className="muted small beneath">
        {until && text.planPeriodEnds(exact(until))} {item.nextPlan && text.planReplacesNext}
      </p>
    </Segments>
  );
}

function TooSmall({ item, plan }: { item: Key; plan: Plan }): ReactElement | null {
  const used = shareOf(item)?.used ?? 0;
  if (!plan.quota || plan.quota.overage || used < plan.quota.limit) return null;
  if ((quotaOf(item)?.credits ?? 0) > 0) return null;
  if (plan.slug === item.plan && !item.quota && !item.quotaOverride) return null;
  // Under another window, only a part of that use may count.
  if (plan.quota.window !== quotaOf(item)?.window) return null;
  return <p className="banner warn">{text.planTooSmall(number(used))}</p>;
}

interface CardProperties {
  plans: Plan[];
  billingDate: string;
  value: string;
  onChange: (slug: string) => void;
}

function PlanCards({ plans, billingDate, value, onChange }: CardProperties): ReactElement {
  if (plans.length === 0) return <a href={address('plans')}>{text.plansFirst}</a>;
  const size = ({ quota }: Plan): number => quota?.limit ?? Number.MAX_VALUE;
  const options = [...plans]
    .sort((left, right) => size(left) - size(right))
    .map((one) => [one.slug, one.name, planLimits(one, billingDate)]);
  return (
    <fieldset>
      <legend className="unseen">{text.planOne}</legend>
      {[...options, ['', text.planNone, text.planNoneHelp]].map(([slug, name, limits]) => (
        <label key={slug} className="choice card">
          <input
            type="radio"
            name="plan"
            checked={slug === value}
            autoFocus={slug === value}
            onChange={() => onChange(slug)}
          />
          <span>
            <strong>{name}</strong> · <span className="muted">{limits}</span>
          </span>
        </label>
      ))}
    </fieldset>
  );
}
