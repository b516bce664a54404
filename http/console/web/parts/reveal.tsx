// Shows the token of a new or rotated key, and how to try it.

import { useEffect, useState, type ReactElement } from 'react';
import { read } from '../api';
import { useWriting } from '../reading';
import { address } from '../routes';
import { text } from '../text';
import type { Key, KeyAndToken } from '../types';
import { CopyButton } from './copy';
import { curlWithKey, serverAddress } from './curl';
import { Dialog } from './dialog';
import { Cut, Icon } from './icons';
import { Once } from './once';
import { Trouble } from './trouble';

const pollEvery = 2000;
const polls = 150;

// Whether the key was used since it was made. Not asked of a rotated key, whose old secret may
// still be in use.
function useFirstUse(id: string, isAsked: boolean): boolean {
  const [used, setUsed] = useState(false);
  useEffect(() => {
    if (!isAsked || used) return undefined;
    const stop = new AbortController();
    let left = polls;
    const timer = setInterval(() => {
      if (document.hidden) return;
      if (--left < 0) return clearInterval(timer);
      read<Key>(`keys/${id}`, stop.signal).then(
        (key) => setUsed(key.lastUsedAt !== null),
        () => undefined,
      );
      return undefined;
    }, pollEvery);
    return () => {
      clearInterval(timer);
      stop.abort();
    };
  }, [id, isAsked, used]);
  return used;
}

function whyDenied(key: Key): string | undefined {
  if (key.status === 'expired') return text.revealExpired;
  if (key.status === 'suspended') return text.revealSuspended;
  if (key.accountSuspendedAt || key.accountExpiredAt) return text.revealAccount;
  return key.status === 'pending' ? text.revealPending : undefined;
}

interface Properties {
  made: KeyAndToken;
  isNew?: boolean;
  // Trying a gateway's key would look like the gateway's first check.
  withoutTrial?: boolean;
  // It gets the token that was shown, which is a new one if the first was lost.
  onDone: (shown: KeyAndToken) => void;
}

export function Reveal({ made, isNew, withoutTrial, onDone }: Properties): ReactElement {
  const [shown, setShown] = useState(made);
  const { token, key } = shown;
  const used = useFirstUse(key.id, Boolean(isNew && token));
  const { busy, problem, write } = useWriting();
  const finish = (): void => onDone(shown);

  const replace = async (): Promise<void> => {
    const body = { grace: '0s' };
    const next = await write<KeyAndToken>(`keys/${key.id}:rotate`, { method: 'POST', body });
    if (next) setShown(next.body);
  };
  if (token === null) {
    return (
      <Dialog title={text.revealLostTitle} onClose={finish} firm>
        <p>{text.revealLost}</p>
        <Trouble problem={problem} change again={() => void replace()} />
        <div className="actions">
          <button type="button" onClick={finish}>
            {text.actionsClose}
          </button>
          <button type="button" className="primary" disabled={busy} onClick={() => void replace()}>
            {text.revealLostAction}
          </button>
        </div>
      </Dialog>
    );
  }
  const denial = whyDenied(key);
  const command = curlWithKey(serverAddress('me'), key);
  const connect = address('connect', '', { workspace: key.workspace });
  return (
    <Once
      secret={token}
      words={[
        text.revealTitle,
        text.revealHelp,
        text.revealLabel,
        text.revealDone,
        text.revealCopy,
      ]}
      picture={<Cut hint={key.hint} large />}
      onDone={finish}
      onward={isNew ? [text.connectOffer, connect] : undefined}
    >
      {denial && <p className="banner warn">{denial}</p>}
      <section hidden={withoutTrial}>
        <div className="head">
          <h3>{text.revealTry}</h3>
          <CopyButton className="end" text={command} />
        </div>
        <pre className="code">{command}</pre>
        {key.allowedIps.length > 0 && (
          <p className="muted small">{text.revealFrom(key.allowedIps.join(', '))}</p>
        )}
        {isNew && (
          <p className="waiting" role="status">
            {used ? <Icon name="check" /> : <span className="pulse" />}
            {used ? text.revealUsed : text.revealWaiting}
          </p>
        )}
      </section>
    </Once>
  );
}
