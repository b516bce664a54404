// Renew and revoke. Both show the last use next to the button that ends access.

import type { ReactElement } from 'react';
import { Dialog } from '../parts/dialog';
import { When } from '../parts/when';
import { useReading, useWriting } from '../reading';
import type { Key, KeyAndToken } from '../types';
import { fill, nameOf, text } from './text';
import { Trouble } from './trouble';

interface Properties {
  item: Key;
  onClose: () => void;
}

// Read again, since the list may be older than the key's first use. `then` follows if it was used.
function LastUse({ of, then }: { of: Key; then?: string }): ReactElement | null {
  const { body } = useReading<Key>(`keys/${of.id}`);
  const at = (body ?? of).lastUsedAt;
  if (!at) return body && <>{text.dialogs.neverUsed}</>;
  return (
    <>
      {fill(text.dialogs.used, { time: <When at={at} inline /> })} {then}
    </>
  );
}

interface ActionProperties {
  busy: boolean;
  label: string;
  danger?: boolean;
  onClose: () => void;
}

export function Actions({ busy, label, danger, onClose }: ActionProperties): ReactElement {
  return (
    <div className="actions">
      <button type="button" onClick={onClose}>
        {text.actions.cancel}
      </button>
      <button className={danger ? 'danger primary' : 'primary'} disabled={busy}>
        {label}
      </button>
    </div>
  );
}

interface RenewProperties extends Properties {
  onMade: (made: KeyAndToken) => void;
}

export function RenewDialog({ item, onClose, onMade }: RenewProperties): ReactElement {
  const { busy, problem, write } = useWriting();
  const send = async (): Promise<void> => {
    const options = { method: 'POST', body: { grace: '0s' } } as const;
    const answer = await write<KeyAndToken>(`keys/${item.id}:rotate`, options);
    if (answer) onMade(answer.body);
  };
  const title = text.dialogs.renewTitle(nameOf(item));
  return (
    <Dialog title={title} onClose={onClose} onSubmit={() => void send()}>
      <p>
        {text.dialogs.renew} <LastUse of={item} />
      </p>
      <Trouble problem={problem} change again={() => void send()} />
      <Actions {...{ busy, onClose }} label={text.dialogs.renewSubmit} />
    </Dialog>
  );
}

interface RevokeProperties extends Properties {
  onRevoked: (said: string) => void;
}

export function RevokeDialog({ item, onClose, onRevoked }: RevokeProperties): ReactElement {
  const { busy, problem, write } = useWriting();
  const name = nameOf(item);
  const send = async (): Promise<void> => {
    const answer = await write<Key>(`keys/${item.id}:revoke`, { method: 'POST', body: {} });
    if (!answer) return;
    // Some nodes may accept it until they are reached again.
    const isLeased = answer.headers.get('X-Ledger-Effective') === 'leased';
    onRevoked(isLeased ? text.dialogs.revokedSoon(name) : text.dialogs.revoked(name));
  };
  return (
    <Dialog
      title={text.dialogs.revokeTitle(name)}
      onClose={onClose}
      onSubmit={() => void send()}
    >
      <p>
        <LastUse of={item} then={text.dialogs.refused} /> {text.dialogs.final}
      </p>
      <Trouble problem={problem} change again={() => void send()} />
      {busy && <p className="waiting delayed">{text.dialogs.waiting}</p>}
      <Actions {...{ busy, onClose }} label={text.dialogs.revokeSubmit} danger />
    </Dialog>
  );
}
