// Every change to the ledger as it happens, newest first.

import { useEffect, useState, type ReactElement } from 'react';
import { query as toQuery } from '../api';
import { usePages } from '../pages';
import { changeOf } from '../parts/change';
import { CopyButton } from '../parts/copy';
import { Empty } from '../parts/empty';
import { Icon } from '../parts/icons';
import { More } from '../parts/more';
import { Subject } from '../parts/subject';
import { Table } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { StatedReason, Who } from '../parts/who';
import { announce } from '../store';
import { useStream } from '../stream';
import { text } from '../text';
import { clock, date, exact, number, relative } from '../text/formats';
import type { LedgerEvent } from '../types';

const kinds = {
  changes:
    'WorkspaceCreated,WorkspaceChanged,KeyCreated,KeyScoped,KeyChanged,KeyRotated,' +
    'PlanSet,KeySuspended,KeyResumed,KeyRevoked,KeyCredited,KeyRehashed',
  readings: 'HistoryRead',
  refusals: 'RequestAnswered',
  uses: 'KeysUsed',
  webhooks: 'WebhookSet,NoticeRaised,DeliveriesStated',
  access: 'IdentitySet,ReviewOpened,ReviewDecided,ReviewClosed',
  server:
    'LedgerStarted,LedgerStopped,UsageGap,LogKeyRotated,NodeAdded,NodeRemoved,RetentionSet,' +
    'DetailsRemoved,ValuesErased,EdgeGroupSet,EdgeStarted,EdgeStopped,TokenKeySet,' +
    'FormatRaised,SettingsStated',
};
type Kind = keyof typeof kinds;
const allKinds = Object.keys(kinds) as Kind[];
const most = 500;

// Checks have none; a charge has.
function hasActor(event: LedgerEvent): boolean {
  return event.type !== 'KeysUsed' || event.actor.id !== null;
}

function time(event: LedgerEvent): ReactElement {
  const isToday = date(event.time) === date(Date.now());
  return (
    <time dateTime={event.time} title={exact(event.time)}>
      {isToday ? clock(event.time) : `${date(event.time)}, ${clock(event.time)}`}
    </time>
  );
}

function Opened({ event }: { event: LedgerEvent }): ReactElement {
  const json = JSON.stringify(event, null, 2);
  return (
    <>
      <pre className="code">{json}</pre>
      <CopyButton text={json} label={text.eventsCopy} />
    </>
  );
}

export function Events(): ReactElement {
  const [chosen, setChosen] = useState<Kind[]>(['changes']);
  const [isPaused, setPaused] = useState(false);
  const [open, setOpen] = useState<number | null>(null);
  const [fresh, setFresh] = useState<LedgerEvent[]>([]);
  const [waiting, setWaiting] = useState<LedgerEvent[]>([]);
  const type = chosen.map((kind) => kinds[kind]).join();
  // Successful requests, such as this page's own, would bury everything else.
  const filter = { type, refused: chosen.includes('refusals') ? 'true' : '' };
  const found = usePages<LedgerEvent>(`events${toQuery({ order: 'newest', ...filter })}`, 50);

  useEffect(() => {
    setFresh([]);
    setWaiting([]);
  }, [type]);
  const isHeld = isPaused || open !== null;
  const start = found.isCurrent ? (found.items[0]?.seq ?? 0) : null;
  const lostAt = useStream(`events${toQuery(filter)}`, start, (events) => {
    const add = isHeld ? setWaiting : setFresh;
    add((old) => [...events.reverse(), ...old].slice(0, most));
  });
  const release = (): void => {
    setFresh([...waiting, ...fresh].slice(0, most));
    setWaiting([]);
    setOpen(null);
  };
  const events = [...fresh.filter(({ seq }) => seq > (start ?? 0)), ...found.items];
  const choose = (kind: Kind, isOn: boolean): void => {
    const next = allKinds.filter((one) => (one === kind ? isOn : chosen.includes(one)));
    if (next.length) setChosen(next);
    else announce(text.eventsNone);
  };
  const state = lostAt ? text.eventsLost(relative(lostAt)) : text.eventsLive;

  return (
    <main>
      <header className="head">
        <Title>{text.screens.events}</Title>
        <span className={`status ${isPaused ? 'expired' : lostAt ? 'expiring' : 'active'}`}>
          {isPaused ? text.eventsPaused : state}
        </span>
        <button
          type="button"
          className="end"
          onClick={() => {
            setPaused(!isPaused);
            if (isPaused) release();
          }}
        >
          <Icon name={isPaused ? 'play' : 'pause'} />
          {isPaused ? text.keyResume : text.eventsPause}
        </button>
      </header>
      <p className="muted">{text.eventsHelp}</p>
      <fieldset className="chips">
        <legend className="unseen">{text.eventsKind}</legend>
        {allKinds.map((kind) => (
          <label key={kind} className="choice card">
            <input
              type="checkbox"
              checked={chosen.includes(kind)}
              onChange={(event) => choose(kind, event.target.checked)}
            />
            {text.eventsKinds[kind]}
          </label>
        ))}
      </fieldset>
      <Trouble problem={found.problem} again={found.again} />
      {waiting.length > 0 && (
        <div className="pages">
          <button type="button" onClick={release}>
            {text.eventsNewer(waiting.length)}
          </button>
        </div>
      )}
      {events.length > 0 && (
        <Table
          caption={text.screens.events}
          items={events}
          keyOf={(event) => event.seq}
          busy={found.busy}
          classOf={(event) => (open === event.seq ? 'open' : undefined)}
          below={(event) => open === event.seq && <Opened event={event} />}
          mark={(event) => [open === event.seq]}
          columns={[
            [
              text.eventsEvent,
              'c1 fit',
              ({ seq }) => (
                <button
                  type="button"
                  className="opens"
                  aria-expanded={open === seq}
                  onClick={() => setOpen(open === seq ? null : seq)}
                >
                  <Icon name={open === seq ? 'down' : 'right'} />
                  {number(seq)}
                </button>
              ),
            ],
            [text.keyTime, 'c3 fit', time],
            [text.eventsTo, 'c2 wide', (event) => <Subject event={event} />],
            [text.eventsChange, 'c2 wide', (event) => changeOf(event)],
            [text.eventsBy, 'c2 wide named', (event) => hasActor(event) && <Who {...event} />],
            [text.formReason, 'c2 wide muted', (event) => <StatedReason of={event} />],
          ]}
        />
      )}
      {found.isWhole && !events.length && (
        <Empty title={text.eventsNothing} help={text.eventsWaiting} />
      )}
      <More of={found} />
    </main>
  );
}
