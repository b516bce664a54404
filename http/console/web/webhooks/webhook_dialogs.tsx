// Creating a webhook, changing it or its secret, sending its notices again, and removing it.

import { useState, type ReactElement } from 'react';
import { Ask, Reason } from '../parts/ask';
import { NumberField, Segments, TextField } from '../parts/fields';
import { Once } from '../parts/once';
import { SelectField } from '../parts/select';
import { useWriting } from '../reading';
import { address, go } from '../routes';
import { session } from '../session';
import { announce } from '../store';
import { text } from '../text';
import { fill, readNumber } from '../text/formats';
import type { NoticeType, SavedWebhook, Webhook } from '../types';
import { useWorkspaces } from '../workspaces';
import { HeaderFields, headerMembers, noHeaders } from './webhook_headers';

const allTypes = Object.keys(text.noticeTypes) as NoticeType[];
// The server's default.
export const keyTypes = allTypes.filter(
  // The others together imply `api_key.unused`.
  (type) => type.startsWith('api_key.') && type !== 'api_key.unused',
);

interface Properties {
  item: Webhook;
  onClose: () => void;
}

// A form with a reason, and the request that it makes: without `item` it creates a webhook.
function useChange<Fields>(item: Webhook | undefined, fields: Fields) {
  const [form, setForm] = useState({ ...fields, reason: '' });
  const [revision] = useState(item?.revision);
  const writing = useWriting();
  const change = (part: Partial<typeof form>): void => setForm((old) => ({ ...old, ...part }));
  const submit = (method: 'POST' | 'PATCH' | 'DELETE', members?: object, action = '') => {
    const body = { ...members, reason: form.reason.trim() || undefined };
    const path = item ? `webhooks/${item.id}${action}` : 'webhooks';
    return writing.write<SavedWebhook>(path, { method, body, revision });
  };
  return { form, writing, submit, field: { form, change, problem: writing.problem } };
}

interface FormProperties {
  item?: Webhook;
  onClose: () => void;
  onSaved: (saved: SavedWebhook) => void;
}

export function WebhookForm({ item, onClose, onSaved }: FormProperties): ReactElement {
  const all = useWorkspaces();
  const fields = { url: '', workspace: '', types: item?.types ?? keyTypes, ...noHeaders };
  const name = item?.name ?? '';
  const { form, writing, submit, field } = useChange(item, { ...fields, name });
  const send = async (): Promise<void> => {
    const answer = await submit(item ? 'PATCH' : 'POST', {
      name: form.name === name ? undefined : form.name.trim() || null,
      url: form.url.trim() || undefined,
      workspace: form.workspace || undefined,
      types: form.types,
      ...headerMembers(form),
    });
    if (!answer) return;
    onClose();
    onSaved(answer.body);
  };
  return (
    <Ask
      title={item?.url ?? text.webhooksCreate}
      label={item ? text.actionsSave : text.webhooksSubmit}
      isHeld={form.types.length === 0}
      load={onClose}
      {...{ writing, send, onClose }}
    >
      <TextField
        {...field}
        name="url"
        type="url"
        label="URL"
        placeholder={item ? `${item.url}/…` : 'https://example.com/hooks'}
        help={item ? text.webhookUrlKept : text.webhookUrlHelp}
        maxLength={2000}
        required={!item}
        autoFocus
      />
      <TextField {...field} name="name" label={text.keysName} maxLength={64} />
      {!item && !session.value?.workspace && (
        <SelectField
          label={text.keysWorkspace}
          any={text.adminsEverywhere}
          options={all?.map((one) => [one.slug, one.name]) ?? []}
          value={form.workspace}
          onChange={(workspace) => field.change({ workspace })}
        />
      )}
      <TypeChoice chosen={form.types} onChoose={(types) => field.change({ types })} />
      <HeaderFields {...field} />
      <Reason {...field} />
    </Ask>
  );
}

interface ChoiceProperties {
  chosen: NoticeType[];
  onChoose: (chosen: NoticeType[]) => void;
}

function TypeChoice({ chosen, onChoose }: ChoiceProperties): ReactElement {
  return (
    <fieldset>
      <legend>{text.webhookNotices}</legend>
      <div className="fields dense">
        {allTypes.map((type) => (
          <label key={type} className="choice" title={type}>
            <input
              type="checkbox"
              checked={chosen.includes(type)}
              onChange={(event) =>
                onChoose(
                  event.target.checked ? [...chosen, type] : chosen.filter((one) => one !== type),
                )
              }
            />
            {text.noticeTypes[type]}
          </label>
        ))}
      </div>
      {chosen.length === 0 && (
        <p className="error small" role="alert">
          {text.webhookChooseOne}
        </p>
      )}
    </fieldset>
  );
}

export function SendAgain({ item, onClose, from }: Properties & { from: number }): ReactElement {
  const { form, writing, submit, field } = useChange(item, { from: String(from || '') });
  const send = async (): Promise<void> => {
    const first = readNumber(form.from);
    if (first === undefined || !(await submit('PATCH', { after: Math.max(first - 1, 0) }))) return;
    announce(text.webhookSaved);
    onClose();
  };
  return (
    <Ask
      title={text.webhookAgain}
      label={text.webhookAgain}
      load={onClose}
      {...{ writing, send, onClose }}
    >
      <p>{text.webhookAgainHelp}</p>
      <NumberField
        {...field}
        name="from"
        pointer="/after"
        label={text.webhookAgainFrom}
        required
        autoFocus
      />
      <Reason {...field} />
    </Ask>
  );
}

export function NewSecret(properties: { secret: string; onDone: () => void }): ReactElement {
  return (
    <Once
      {...properties}
      words={[
        text.webhookSecret,
        text.webhookSecretHelp,
        text.webhookSecretLabel,
        text.webhookSecretDone,
      ]}
    />
  );
}

export function ReplaceSecret({ item, onClose }: Properties): ReactElement {
  const { form, writing, submit, field } = useChange(item, { grace: '24h' });
  const [secret, setSecret] = useState<string | null>();
  const send = async (): Promise<void> => {
    setSecret((await submit('POST', { grace: form.grace }, ':rotate'))?.body.secret);
  };
  if (secret) return <NewSecret secret={secret} onDone={onClose} />;
  return (
    <Ask
      title={text.webhookRotate}
      label={text.webhookRotate}
      load={onClose}
      {...{ writing, send, onClose }}
    >
      <p>{text.webhookRotateHelp}</p>
      <Segments
        legend={text.webhookGrace}
        value={form.grace}
        options={[
          { value: '0s', label: text.timeNow },
          { value: '1h', label: text.dialogsHour },
          { value: '24h', label: text.keyDay },
          { value: '7d', label: text.keyWeek },
        ]}
        onChange={(grace) => field.change({ grace })}
      />
      <Reason {...field} />
    </Ask>
  );
}

export function RemoveWebhook({ item, onClose }: Properties): ReactElement {
  const { writing, submit, field } = useChange(item, {});
  const send = async (): Promise<void> => {
    if (!(await submit('DELETE'))) return;
    announce(text.webhookRemoved);
    go(address('webhooks'));
  };
  return (
    <Ask
      title={text.webhookRemove}
      label={text.webhookRemove}
      danger
      load={onClose}
      {...{ writing, send, onClose }}
    >
      <p>{fill(text.webhookRemoveHelp, { url: <strong>{item.url}</strong> })}</p>
      <Reason {...field} />
    </Ask>
  );
}
