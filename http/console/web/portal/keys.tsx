// The customer's keys, newest first, and the dialog that is open over them.

import { useEffect, useRef, useState, type ReactElement, type RefObject } from 'react';
import { usePages, type Pages } from '../pages';
import { Cut, Icon } from '../parts/icons';
import { useReturn } from '../reading';
import { announce, useShared } from '../store';
import type { Key, KeyAndToken } from '../types';
import { RenewDialog, RevokeDialog } from './dialogs';
import { findVisible } from './frame';
import { Gone } from './gone';
import { KeyTable, type Doing } from './key_table';
import { NewKey } from './new_key';
import { Reveal } from './reveal';
import { isOver, type Session } from './session';
import { months, nameOf, text, withoutPlus } from './text';
import { Trouble } from './trouble';

const pageSize = 50;

export function Keys({ session }: { session: Session }): ReactElement {
  const hasEnded = useShared(isOver);
  const path = `workspaces/${session.workspace.slug}/keys?order=newest`;
  const keys = usePages<Key>(path, pageSize);
  const [doing, setDoing] = useState<Doing | null>(null);
  const heading = useRef<HTMLHeadingElement>(null);
  const isRowGone = useRef(false);
  useReturn(keys.again);

  // The focus can't go back to a row that is gone.
  useEffect(() => {
    if (doing || !isRowGone.current) return;
    isRowGone.current = false;
    heading.current?.focus({ preventScroll: true });
  }, [doing]);

  const start = (next: Doing): void => void findVisible().then(() => setDoing(next));
  const close = (): void => setDoing(null);
  const reveal = (made: KeyAndToken, isRenewed: boolean): void => {
    setDoing({ what: 'reveal', made, isRenewed });
    keys.again();
  };
  const revoked = (said: string): void => {
    isRowGone.current = true;
    announce(said);
    close();
    keys.again();
  };
  return (
    <>
      {hasEnded ? (
        <Gone title={text.session.ended} help={text.session.endedHelp} />
      ) : (
        <main className="portal" aria-busy={keys.isWhole === null && !keys.problem}>
          <List {...{ session, keys, start, heading }} />
        </main>
      )}
      {doing?.what === 'create' && (
        <NewKey session={session} onClose={close} onMade={(made) => reveal(made, false)} />
      )}
      {doing?.what === 'renew' && (
        <RenewDialog item={doing.item} onClose={close} onMade={(made) => reveal(made, true)} />
      )}
      {doing?.what === 'revoke' && (
        <RevokeDialog item={doing.item} onClose={close} onRevoked={revoked} />
      )}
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
      <header className="head">
        <h1 ref={heading} tabIndex={-1}>
          {text.labels.title}
        </h1>
        {!isEmpty && create}
      </header>
      <p className="muted">{text.labels.intro}</p>
      <Trouble problem={problem} again={keys.again} />
      {mayRenew && <Old keys={standing} />}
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
          ? text.list.manyOld(old.length)
          : text.list.old(nameOf(first), months(ageOf(first)))}
      </span>
    </p>
  );
}
