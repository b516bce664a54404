// One webhook: whether it works, what failed, and what can be done about it.

import { useState, type ReactElement, type ReactNode } from 'react';
import { Facts } from '../parts/facts';
import { Icon } from '../parts/icons';
import { KeyLink } from '../parts/subject';
import { Table, type Column } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { When } from '../parts/words';
import { useReading, useRefresh, useWriting } from '../reading';
import { address } from '../routes';
import { may } from '../session';
import { announce } from '../store';
import { text } from '../text';
import { duration, exact, fill, number } from '../text/formats';
import type { Attempt, UndeliveredNotice, Webhook } from '../types';
import { keyTypes, RemoveWebhook, ReplaceSecret, SendAgain, WebhookForm } from './webhook_dialogs';

const looks: Partial<Record<Webhook['state'], string>> = { ok: 'active', retrying: 'expiring' };

export function State({ of }: { of: Webhook }): ReactElement {
  const look = looks[of.state] ?? 'revoked';
  return <span className={`status ${look}`}>{text.webhookStates[of.state]}</span>;
}

export function wantedBy({ types }: Webhook): string {
  const hasAll = keyTypes.every((type) => types.includes(type));
  const named = types.filter((type) => !hasAll || !keyTypes.includes(type));
  const names = named.map((type) => text.noticeTypes[type] ?? type);
  return (hasAll ? [text.noticesOfKeys, ...names] : names).join(', ');
}

function outcomeOf({ error, status, ms, cause }: Attempt): ReactNode {
  const words = error ? text.attemptErrors[error] ?? error : text.attemptDelivered;
  return fill(cause ? `${words} ({cause})` : words, { status, ms, cause });
}

function noticeOf({ type }: UndeliveredNotice): string {
  return type ? text.noticeTypes[type] ?? type : text.eventTypes.DetailsRemoved;
}

// A number: the event to send again from. 0: none is chosen yet.
type Open = 'edit' | 'rotate' | 'remove' | number | null;

export function WebhookScreen({ id }: { id: string }): ReactElement {
  const path = `webhooks/${encodeURIComponent(id)}`;
  const { body: item, problem, again } = useReading<Webhook>(path);
  const [open, setOpen] = useState<Open>(null);
  const [tested, setTested] = useState<Attempt>();
  const testing = useWriting();
  // An open dialog keeps the revision that it was opened for.
  useRefresh(again, open === null && !problem);
  const onClose = (): void => {
    setOpen(null);
    setTested(undefined);
    again();
  };
  const test = async (): Promise<void> => {
    setTested(undefined);
    setTested((await testing.write<Attempt>(`${path}:test`, { method: 'POST', body: {} }))?.body);
    again();
  };
  return (
    <main aria-busy={!item && !problem}>
      <a className="back" href={address('webhooks')}>
        <Icon name="left" />
        {text.screens.webhooks}
      </a>
      <header className="head">
        <Title>{item?.url.replace('https://', '') ?? 'Webhook'}</Title>
        {item && <State of={item} />}
        {item && may('workspaces:write') && <Actions {...{ test, setOpen }} busy={testing.busy} />}
      </header>
      <Trouble problem={problem} again={again} />
      <Trouble problem={testing.problem} />
      <div aria-live="polite">
        {tested && (
          <div className={`banner note ${tested.delivered ? 'good' : 'bad'}`}>
            <Icon name={tested.delivered ? 'check' : 'warn'} />
            <p>
              <strong>{text.webhookTested}</strong> {outcomeOf(tested)}
            </p>
          </div>
        )}
      </div>
      {item && (
        <>
          <Details item={item} onSendAgain={setOpen} />
          {open === 'edit' && (
            <WebhookForm {...{ item, onClose }} onSaved={() => announce(text.webhookSaved)} />
          )}
          {open === 'rotate' && <ReplaceSecret {...{ item, onClose }} />}
          {open === 'remove' && <RemoveWebhook {...{ item, onClose }} />}
          {typeof open === 'number' && <SendAgain {...{ item, onClose }} from={open} />}
        </>
      )}
    </main>
  );
}

interface ActionProperties {
  busy: boolean;
  test: () => Promise<void>;
  setOpen: (open: Open) => void;
}

function Actions({ busy, test, setOpen }: ActionProperties): ReactElement {
  return (
    <div className="row end">
      <button type="button" className="primary" disabled={busy} onClick={() => void test()}>
        {text.webhookTest}
      </button>
      <button type="button" onClick={() => setOpen('edit')}>
        {text.actionsEdit}
      </button>
      <button type="button" onClick={() => setOpen(0)}>
        {text.webhookAgain}…
      </button>
      <button type="button" onClick={() => setOpen('rotate')}>
        {text.webhookRotate}…
      </button>
      <button type="button" className="danger" onClick={() => setOpen('remove')}>
        {text.clusterRemove}
      </button>
    </div>
  );
}

interface DetailProperties {
  item: Webhook;
  onSendAgain: (seq: number) => void;
}

function Details({ item, onSendAgain }: DetailProperties): ReactElement {
  const { aside, givenUp, lastAttempt, secretExpiresAt, behindSeconds } = item;
  const { headerNames, pausedUntil, olderSecretValidUntil } = item;
  const help = text.webhookStateHelp[item.state];
  const sendAgain = ({ seq, type }: UndeliveredNotice): ReactNode =>
    type &&
    may('workspaces:write') && (
      <button type="button" onClick={() => onSendAgain(seq)}>
        {text.webhookAgain}…
      </button>
    );
  return (
    <>
      {help && <p className="banner warn note">{help}</p>}
      {secretExpiresAt && (
        <p className="banner warn note">
          {text.webhookSecretEnds.replace('{time}', exact(secretExpiresAt))}
        </p>
      )}
      <div className="columns">
        <div className="sections">
          <section>
            <h2>{text.webhookLast}</h2>
            <p>{lastAttempt ? outcomeOf(lastAttempt) : '–'}</p>
            {lastAttempt && (
              <p className="muted small">
                <When at={lastAttempt.time} />
              </p>
            )}
          </section>
          {aside.length + givenUp.length === 0 && <p className="muted">{text.webhookNoFailures}</p>}
          <Failures
            title={text.webhookAside}
            items={aside}
            columns={[
              [text.webhookAttempts, 'fit named', (one) => one.attempts],
              [text.webhookLast, 'muted', (one) => one.lastAttempt && outcomeOf(one.lastAttempt)],
            ]}
          />
          <Failures
            title={text.webhookGivenUp}
            items={givenUp}
            columns={[[null, 'fit', sendAgain]]}
          />
        </div>
        <Facts
          className="panel"
          of={[
            !!item.name && [text.keysName, item.name],
            [text.keysWorkspace, item.workspace ?? text.adminsEverywhere],
            [text.webhookNotices, wantedBy(item)],
            !!headerNames?.length && [text.webhookHeaders, headerNames.join(', ')],
            !!pausedUntil && [text.webhookPaused, exact(pausedUntil)],
            !!olderSecretValidUntil && [text.webhookGrace, exact(olderSecretValidUntil)],
            [text.webhookCursor, number(item.cursor)],
            behindSeconds > 0 && [text.webhookBehind, duration(1000 * behindSeconds)],
            [text.eventTypes.KeyCreated, <When at={item.createdAt} />],
            [text.keyId, <code>{item.id}</code>],
          ]}
        />
      </div>
    </>
  );
}

interface FailureProperties<Notice> {
  title: string;
  items: Notice[];
  columns: Column<Notice>[];
}

// There can be hundreds, and the name of each key is a request.
const step = 10;

function Failures<Notice extends UndeliveredNotice>({
  title,
  items,
  columns,
}: FailureProperties<Notice>): ReactElement | null {
  const [shown, setShown] = useState(step);
  if (items.length === 0) return null;
  return (
    <section>
      <h2>
        {title} <span className="muted">{number(items.length)}</span>
      </h2>
      <Table
        caption={title}
        items={items.slice(0, shown)}
        keyOf={(one) => one.seq}
        columns={[
          [text.eventsEvent, 'c1 fit', (one) => number(one.seq)],
          [text.webhookNotice, 'c2 wide', noticeOf],
          [text.keysKey, 'wide', ({ keyId }) => keyId && <KeyLink id={keyId} />],
          ...columns,
        ]}
      />
      {items.length > shown && (
        <div className="pages">
          <button type="button" onClick={() => setShown(shown + 5 * step)}>
            {text.actionsMore}
          </button>
        </div>
      )}
    </section>
  );
}
