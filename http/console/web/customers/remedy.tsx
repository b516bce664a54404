// The dialogs that end a refusal. Each changes the key or account that causes it.

import type { ReactElement } from 'react';
import { useForm } from '../form';
import { Ask, Reason } from '../parts/ask';
import { NumberField } from '../parts/fields';
import { Trouble } from '../parts/trouble';
import { useReading } from '../reading';
import { EditKey } from '../screens/edit_key';
import { quotaLimit, quotaOf, rateLimitOf, rateLimitText } from '../screens/quota';
import { UnitsDialog, type UnitsKind } from '../screens/units_dialog';
import { announce } from '../store';
import { text } from '../text';
import { number, numberOrText } from '../text/formats';
import type { Key, Workspace } from '../types';
import { EditCustomer } from './customer_form';
import { customerName, settingsPath } from './record';
import { SuspendOrResume } from './suspend';

export interface Remedy {
  kind: 'quota' | 'rate' | UnitsKind | 'resume' | 'edit';
  id: string;
}

interface Properties extends Remedy {
  workspace: Workspace | null;
  onClose: () => void;
}

export function RemedyDialog({ kind, id, workspace, onClose }: Properties): ReactElement {
  const { body: item, problem, again } = useReading<Key>(`keys/${id}`);
  if (item?.id !== id) return <Trouble problem={problem} again={again} />;
  if (kind === 'edit' && item.customerSince) return <EditCustomer {...{ item, onClose }} />;
  if (kind === 'edit') return <EditKey {...{ item, workspace, onClose }} />;
  if (kind === 'resume') return <SuspendOrResume action="resume" {...{ item, onClose }} />;
  if (kind !== 'quota' && kind !== 'rate') return <UnitsDialog {...{ kind, item, onClose }} />;
  return <Raise {...{ kind, item, workspace, onClose }} />;
}

function Raise(of: Omit<Properties, 'id'> & { item: Key }): ReactElement {
  const { kind, item, workspace, onClose } = of;
  const { form, field, writing } = useForm({ limit: '', reason: '' });
  const name = customerName(item);
  const member = kind === 'quota' ? 'quota' : 'rateLimit';
  const [quota, rate] = [quotaOf(item), rateLimitOf(item, workspace)];
  const old = kind === 'quota' ? quota : rate;
  const limit = numberOrText(form.limit);
  const send = async (): Promise<void> => {
    // Only a customer's quota takes its other fields from the plan.
    const { window, timeZone, anchor, lease, overdraft } = quota ?? {};
    const kept = item.customerSince ? {} : { window, timeZone, anchor, lease, overdraft };
    const period = kind === 'quota' ? kept : rate;
    const body = { [member]: { ...period, limit }, reason: form.reason.trim() || undefined };
    const options = { method: 'PATCH', body, revision: item.revision, asksFirst: true } as const;
    if (!(await writing.write(settingsPath(item), options))) return;
    announce(text.keySaved(name));
    onClose();
  };
  const isTooLow = old && typeof limit === 'number' && limit <= old.limit;
  return (
    <Ask
      title={(kind === 'quota' ? text.raiseQuota : text.raiseRate)(name)}
      label={text.causeRaise}
      isHeld={!old}
      load={onClose}
      {...{ writing, send, onClose }}
    >
      <NumberField
        {...field}
        name="limit"
        pointer={`/${member}`}
        label={text.raiseLimit}
        help={text.raiseNow(kind === 'quota' ? quotaLimit(quota) : rateLimitText(rate))}
        required
        invalid={isTooLow ? text.raiseAbove(number(old.limit)) : ''}
      />
      {item.plan && !item[member] && <p>{text.raiseException}</p>}
      <Reason {...field} />
    </Ask>
  );
}
