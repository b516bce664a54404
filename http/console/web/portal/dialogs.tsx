// Renew, stop the old token, and revoke. Each shows the last use before it ends access.

import { useState, type ReactElement } from 'react';
import { Dialog } from '../parts/dialog';
import { SelectField } from '../parts/select';
import { Hint, When } from '../parts/when';
import { lastUseOf } from '../past';
import { useReading, useWriting } from '../reading';
import type { Key, KeyAndToken } from '../types';
import { span } from './meter';
import { oldTokens, overlapsUpTo } from './overlap';
import { fill, nameOf, rotateVerb, text } from './text';
import { Trouble } from './trouble';

interface Properties {
  item: Key;
  onClose: () => void;
}

// Read again, since the list may be older than the key's first use. `then` follows if it was used.
function LastUse({ of, then }: { of: Key; then?: string }): ReactElement | null {
  const { body } = useReading<Key>(`keys/${of.id}`);
  const at = lastUseOf(body ?? of);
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
  maxGrace?: string;
  onMade: (made: KeyAndToken, grace: string) => void;
}

export function RenewDialog({ item, maxGrace, onClose, onMade }: RenewProperties): ReactElement {
  const { busy, problem, write } = useWriting();
  const overlaps = overlapsUpTo(maxGrace);
  const [grace, setGrace] = useState(overlaps.includes('1d') ? '1d' : maxGrace ?? '0s');
  const send = async (): Promise<void> => {
    const options = { method: 'POST', body: { grace } } as const;
    const answer = await write<KeyAndToken>(`keys/${item.id}:rotate`, options);
    if (answer) onMade(answer.body, grace);
  };
  const title = text.dialogs.renewTitle(nameOf(item), rotateVerb());
  return (
    <Dialog title={title} onClose={onClose} onSubmit={() => void send()}>
      <p>
        {grace === '0s' ? text.dialogs.renew : text.overlap.renew} <LastUse of={item} />
      </p>
      {maxGrace && (
        <SelectField
          label={text.overlap.label}
          options={['0s', ...overlaps].map((one) => [
            one,
            one === '0s' ? text.overlap.none : text.overlap.after(span(one)),
          ])}
          value={grace}
          onChange={setGrace}
        />
      )}
      <Trouble problem={problem} change again={() => void send()} />
      <Actions {...{ busy, onClose }} label={text.dialogs.renewSubmit(rotateVerb())} />
    </Dialog>
  );
}

export interface ChangeProperties extends Properties {
  onChanged: (said: string) => void;
}

export function RetireDialog({ item, onClose, onChanged }: ChangeProperties): ReactElement {
  const { busy, problem, write } = useWriting();
  const { body } = useReading<Key>(`keys/${item.id}`);
  const send = async (): Promise<void> => {
    const answer = await write(`keys/${item.id}:retire`, { method: 'POST', body: {} });
    if (answer) onChanged(text.overlap.stopped);
  };
  const title = text.overlap.stopTitle(nameOf(item));
  return (
    <Dialog title={title} onClose={onClose} onSubmit={() => void send()}>
      {oldTokens(body ?? item).map(({ version, hint, lastUsedAt: at }) => (
        <p key={version}>
          <Hint hint={hint} />
          {at && fill(text.dialogs.used, { time: <When at={at} inline /> })}
        </p>
      ))}
      <p>
        {text.dialogs.refused} {text.overlap.newStays}
      </p>
      <Trouble problem={problem} change again={() => void send()} />
      <Actions {...{ busy, onClose }} label={text.overlap.stopSubmit} danger />
    </Dialog>
  );
}

export function RevokeDialog({ item, onClose, onChanged }: ChangeProperties): ReactElement {
  const { busy, problem, write } = useWriting();
  const name = nameOf(item);
  const send = async (): Promise<void> => {
    const answer = await write<Key>(`keys/${item.id}:revoke`, { method: 'POST', body: {} });
    if (!answer) return;
    // Some nodes may accept it until they are reached again.
    const isLeased = answer.headers.get('X-Ledger-Effective') === 'leased';
    onChanged(isLeased ? text.dialogs.revokedSoon(name) : text.dialogs.revoked(name));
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
