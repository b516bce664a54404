// Rotate, suspend, revoke. Each shows the last use next to the button that ends access.

import { useState, type ReactElement } from 'react';
import { Ask, Reason } from '../parts/ask';
import { Facts } from '../parts/facts';
import { Segments } from '../parts/fields';
import { Typed } from '../parts/typed';
import { When } from '../parts/words';
import { useReading, useWriting } from '../reading';
import { isIdentity, signInOf } from '../sign_ins';
import { announce, notice } from '../store';
import { text } from '../text';
import { exact, fill, number, relative } from '../text/formats';
import type { Key, KeyAndToken, Usage } from '../types';
import { useOffboarding } from './offboarding';
import { ReasonChoice, reasonOf, type ReasonForm } from './reason';

interface Properties {
  item: Key;
  onClose: () => void;
}

const graces = { '0s': 0, '1h': 3600e3, '24h': 24 * 3600e3, '7d': 7 * 24 * 3600e3 };
type Grace = keyof typeof graces;

interface RotateProperties extends Properties {
  onRotated: (made: KeyAndToken) => void;
}

export function RotateDialog({ item, onClose, onRotated }: RotateProperties): ReactElement {
  const [grace, setGrace] = useState<Grace>('24h');
  const [form, setForm] = useState({ reason: '' });
  const writing = useWriting();
  const send = async (): Promise<void> => {
    const body = { grace, reason: form.reason || undefined };
    const options = { method: 'POST', body, asksFirst: true } as const;
    const answer = await writing.write<KeyAndToken>(`keys/${item.id}:rotate`, options);
    if (answer) onRotated(answer.body);
  };
  const expiry = item.expiresAt ? Date.parse(item.expiresAt) : Infinity;
  const end = relative(Math.min(Date.now() + graces[grace], expiry));
  return (
    <Ask
      title={text.dialogsRotateTitle(item.name ?? item.id)}
      label={text.dialogsRotate}
      {...{ writing, send, onClose }}
    >
      <p>{fill(text.dialogsRotateHelp, { hint: <span className="mono">{item.hint}</span> })}</p>
      <Segments
        legend={text.dialogsGrace}
        hidden
        value={grace}
        options={[
          { value: '0s', label: text.timeNow },
          { value: '1h', label: text.dialogsHour },
          { value: '24h', label: text.keyDay },
          { value: '7d', label: text.keyWeek },
        ]}
        onChange={setGrace}
      >
        <p className="muted small beneath">
          {grace === '0s' ? text.dialogsEndsNow : fill(text.dialogsEndsAt, { time: end })}{' '}
          <LastUse at={item.secrets.at(-1)?.lastUsedAt ?? null} />
        </p>
      </Segments>
      <Reason form={form} change={(part) => setForm({ ...form, ...part })} />
    </Ask>
  );
}

export function LastUse({ at }: { at: string | null }): ReactElement {
  if (!at) return <>{text.dialogsNeverUsed}</>;
  return <>{fill(text.dialogsLastUse, { time: <When at={at} inline /> })}</>;
}

function useLastDay(id: string): number | null {
  return useReading<Usage>(`keys/${id}/usage?since=-24h&limit=1`).body?.total ?? null;
}

function Use({ of, lastDay }: { of: Key; lastDay: number | null }): ReactElement {
  return (
    <Facts
      className="across"
      of={[
        [
          text.keysLastUsed,
          <strong>
            <When at={of.lastUsedAt} />
          </strong>,
        ],
        [
          text.dialogsLastDay,
          <strong>{lastDay === null ? '…' : text.keyChecks(lastDay)}</strong>,
        ],
        of.owner !== null && [text.keysOwner, of.owner],
      ]}
    />
  );
}

export function SuspendDialog({ item, onClose }: Properties): ReactElement {
  const [form, setForm] = useState({ reason: '' });
  const writing = useWriting();
  const lastDay = useLastDay(item.id);
  const name = item.name ?? item.id;
  const { descendants, end } = useOffboarding(item, writing);
  const send = async (): Promise<void> => {
    if (!(await end('suspend', form.reason))) return;
    announce((isIdentity(item) ? text.teamSuspended : text.keySuspended)(name));
    onClose();
  };
  return (
    <Ask
      title={text.dialogsSuspendTitle(name)}
      label={isIdentity(item) ? text.teamSuspend : text.dialogsSuspend}
      {...{ writing, send, onClose }}
    >
      {!isIdentity(item) && <Use of={item} lastDay={lastDay} />}
      <p>{isIdentity(item) ? text.teamSuspendHelp : text.dialogsSuspendHelp}</p>
      {descendants}
      <Reason form={form} change={(part) => setForm({ ...form, ...part })} required autoFocus />
    </Ask>
  );
}

interface RevokeProperties extends Properties {
  onSuspend: () => void;
}

export function RevokeDialog({ item, onClose, onSuspend }: RevokeProperties): ReactElement {
  const [form, setForm] = useState<ReasonForm>({ choice: '', own: '' });
  const writing = useWriting();
  const lastDay = useLastDay(item.id);
  const name = item.name ?? item.id;
  const { descendants, end } = useOffboarding(item, writing);
  const send = async (): Promise<void> => {
    const answer = await end('revoke', reasonOf(form));
    if (!answer) return;
    tellRevoked(answer.headers, name, (event) => text.keyRevoked(name, event));
    onClose();
  };
  const instead = !['suspended', 'revoked'].includes(item.status) && !signInOf(item) && (
    <button type="button" className="quiet flush" onClick={onSuspend}>
      {text.dialogsInstead}
    </button>
  );
  return (
    <Ask
      title={text.dialogsRevokeTitle(name)}
      label={isIdentity(item) ? text.teamRevoke : text.dialogsRevoke}
      danger
      isHeld={lastDay === null}
      beside={instead}
      {...{ writing, send, onClose }}
    >
      {!isIdentity(item) && <Use of={item} lastDay={lastDay} />}
      <p>{isIdentity(item) ? text.teamRevokeHelp : text.dialogsRevokeHelp}</p>
      {descendants}
      <ReasonChoice form={form} onChange={setForm} />
      {lastDay !== null && lastDay > 0 && <Typed name={name} />}
      {writing.busy && <p className="waiting">{text.dialogsWaiting}</p>}
    </Ask>
  );
}

// The answer comes when every node refuses the key, or can't accept it any more.
export function tellRevoked(
  headers: Headers,
  name: string,
  everywhere: (event: string) => string,
): void {
  const event = number(Number(headers.get('X-Ledger-Seq')));
  if (headers.get('X-Ledger-Effective') !== 'leased') return announce(everywhere(event));
  const nodes = headers.get('X-Ledger-Not-Reached') ?? '–';
  const by = headers.get('X-Ledger-Effective-By');
  const bound = by ? ` ${text.keyEverywhereBy(exact(by))}` : '';
  return notice.set({ text: text.keyNotEverywhere(name, nodes) + bound, bad: true });
}
