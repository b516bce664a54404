// The customer's keys, newest first, and the dialog that is open over them.

import { useEffect, useRef, useState, type ReactElement, type RefObject } from 'react';
import { usePages, type Pages } from '../pages';
import { Cut, Icon } from '../parts/icons';
import { useReturn } from '../reading';
import { announce, useShared } from '../store';
import type { Key, KeyAndToken } from '../types';
import { CapDialog, Statements } from './billing';
import { RenewDialog, RetireDialog, RevokeDialog } from './dialogs';
import { findVisible } from './frame';
import { Gone } from './gone';
import { KeyTable, type Doing } from './key_table';
import { Logo } from './logo';
import { MeterCard } from './meter';
import { NamedMeters } from './named_meters';
import { NewKey } from './new_key';
import { OriginsDialog } from './origins';
import { Reveal } from './reveal';
import { findSession, isChangeable, isOver, type Session } from './session';
import { months, nameOf, rotateVerb, text, withoutPlus } from './text';
import { Trouble } from './trouble';

const pageSize = 50;

export function Keys({ session }: { session: Session }): ReactElement {
  const hasEnded = useShared(isOver);
  const path = `workspaces/${session.workspace.slug}/keys?order=newest`;
  const keys = usePages<Key>(session.meters ? `${path}&health=true` : path, pageSize);
  const [doing, setDoing] = useState<Doing | null>(null);
  const heading = useRef<HTMLHeadingElement>(null);
  const isButtonGone = useRef(false);
  useReturn(keys.again);
  useReturn(findSession);

  // The focus can't go back to a button that is gone.
  useEffect(() => {
    if (doing || !isButtonGone.current) return;
    isButtonGone.current = false;
    heading.current?.focus({ preventScroll: true });
  }, [doing]);

  const start = (next: Doing): void => void findVisible().then(() => setDoing(next));
  const close = (): void => setDoing(null);
  const readAgain = (): void => {
    keys.again();
    void findSession();
  };
  const reveal = (made: KeyAndToken, grace?: string): void => {
    setDoing({ what: 'reveal', made, grace });
    readAgain();
  };
  const onChanged = (said: string): void => {
    isButtonGone.current = doing?.what !== 'origins' && doing?.what !== 'cap';
    announce(said);
    close();
    readAgain();
  };
  const change = { onClose: close, onChanged };
  return (
    <>
      {hasEnded ? (
        <Gone title={text.session.ended} help={text.session.endedHelp} />
      ) : (
        <main className="portal" aria-busy={keys.isWhole === null && !keys.problem}>
          <List {...{ session, keys, start, heading }} />
        </main>
      )}
      {doing?.what === 'create' && <NewKey session={session} onClose={close} onMade={reveal} />}
      {doing?.what === 'renew' && (
        <RenewDialog {...doing} maxGrace={session.maxGrace} onClose={close} onMade={reveal} />
      )}
      {doing?.what === 'retire' && <RetireDialog item={doing.item} {...change} />}
      {doing?.what === 'origins' && <OriginsDialog item={doing.item} {...change} />}
      {doing?.what === 'cap' && <CapDialog {...doing.of} {...change} />}
      {doing?.what === 'revoke' && <RevokeDialog item={doing.item} {...change} />}
      {doing?.what === 'reveal' && <Reveal {...doing} rights={session.rights} onDone={close} />}
    </>
  );
}

interface ListProperties {
  session: Session;
  keys: Pages<Key>;
  start: (next: Doing) => void;
  heading: RefObject<HTMLHeadingElement>;
}

function List({ session, keys, start, heading }: ListProperties): ReactElement {
  const [showsRevoked, setShowsRevoked] = useState(false);
  const { items, isWhole, busy, problem, more } = keys;
  const standing = items.filter((key) => key.status !== 'revoked');
  const countRevoked = items.length - standing.length;
  const shown = showsRevoked ? items : standing;
  const isEmpty = isWhole === true && standing.length === 0;
  const mayCreate = session.rights.includes('create');
  const mayRenew = session.rights.includes('rotate');
  const isReadOnly = !session.rights.length && !session.customer?.caps;

  // Behind many revoked keys there can be others.
  useEffect(() => {
    if (isWhole === false && !busy && !problem && !standing.length) more();
  }, [isWhole, busy, problem, standing.length, more]);

  const create = mayCreate && (
    <button
      type="button"
      className={isEmpty ? 'primary' : 'primary end'}
      onClick={() => start({ what: 'create' })}
    >
      <Icon name="plus" />
      {withoutPlus(text.labels.newKey)}
    </button>
  );
  return (
    <>
      <Logo of={session.brand ?? {}} name={session.workspace.name} />
      <header className="head">
        <h1 ref={heading} tabIndex={-1}>
          {text.labels.title}
        </h1>
        {!isEmpty && create}
      </header>
      <p className="muted">{text.labels.intro}</p>
      {isReadOnly && <p className="muted">{text.list.readOnly}</p>}
      <Meters {...{ session, start }} keys={standing.length} />
      {/* Without usage between them, the page's title is the heading of the keys. */}
      {!!session.metersTotal && !isEmpty && <h2 className="keys">{text.list.heading}</h2>}
      <Trouble problem={problem} again={keys.again} />
      {mayRenew && <Old keys={standing.filter((key) => isChangeable(key, session))} />}
      {isEmpty && (
        <section className="empty" aria-labelledby="none">
          <Cut hint={null} large />
          <h2 id="none">{text.list.emptyTitle}</h2>
          <p>{mayCreate ? text.list.empty : text.list.emptyNoCreate}</p>
          {create}
        </section>
      )}
      {shown.length > 0 || (isWhole === null && !problem) ? (
        <KeyTable keys={isWhole === null ? null : shown} {...{ session, busy, start }} />
      ) : null}
      {(countRevoked > 0 || isWhole === false) && (
        <div className="pages">
          {countRevoked > 0 && (
            <button
              type="button"
              className="quiet flush"
              onClick={() => setShowsRevoked(!showsRevoked)}
            >
              {showsRevoked ? text.list.hideRevoked : text.list.showRevoked(countRevoked)}
            </button>
          )}
          {isWhole === false && (
            <button type="button" className="end" onClick={more} disabled={busy}>
              {text.actions.more}
            </button>
          )}
        </div>
      )}
      {!isEmpty && mayCreate && !mayRenew && (
        <p className="muted small note">{text.list.replace}</p>
      )}
    </>
  );
}

type MeterProperties = Pick<ListProperties, 'session' | 'start'> & { keys: number };

function Meters({ session, keys, start }: MeterProperties): ReactElement | null {
  const { meters = [], metersTotal = 0, customer } = session;
  if (metersTotal === 0) return null;
  const capButton = (meter: string): ReactElement | null => {
    const of = customer?.caps?.find((one) => one.meter === meter);
    if (!of) return null;
    return (
      <p>
        <button type="button" onClick={() => start({ what: 'cap', of })}>
          {text.billing.cap}…
        </button>
      </p>
    );
  };
  // A customer's `quota` is the main quota of `cost`, so its card has that meter's cap.
  const isOnQuota = (meter: string): boolean => meter === 'cost' && !!meters[0]?.quota;
  return (
    <>
      <section className="allowances" aria-label={text.quota.usage}>
        {meters.map((one, at) => (
          <MeterCard
            key={at}
            of={one}
            words={text.quota}
            namesKeys={one.keys < keys}
            customer={at === 0 ? customer : null}
          >
            {at === 0 && isOnQuota('cost') && capButton('cost')}
          </MeterCard>
        ))}
      </section>
      {metersTotal > meters.length && (
        <p className="muted small beneath">{text.quota.some(meters.length, metersTotal)}</p>
      )}
      <div className="allowances">
        <NamedMeters
          of={customer ?? {}}
          words={text.quota}
          below={(meter) => !isOnQuota(meter) && capButton(meter)}
        />
      </div>
      {customer?.statements && <Statements />}
    </>
  );
}

const oldAge = 183 * 24 * 3600e3;

function Old({ keys }: { keys: Key[] }): ReactElement | null {
  const ageOf = (key: Key): number => Date.now() - Date.parse(key.rotatedAt ?? key.createdAt);
  const old = keys.filter((key) => key.status === 'active' && ageOf(key) > oldAge);
  const [first] = old;
  if (!first) return null;
  return (
    <p className="banner">
      <Icon name="clock" />
      <span>
        {old.length > 1
          ? text.list.manyOld(old.length, rotateVerb())
          : text.list.old(nameOf(first), months(ageOf(first)), rotateVerb())}
      </span>
    </p>
  );
}
