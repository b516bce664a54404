// Shows a new key, once. It closes by its own button alone: whoever leaves has lost the key.

import { useEffect, useRef, useState, type ReactElement } from 'react';
import { CopyButton } from '../parts/copy';
import { Dialog } from '../parts/dialog';
import { Cut } from '../parts/icons';
import { useWriting } from '../reading';
import type { KeyAndToken } from '../types';
import { Deadline } from './meter';
import { overlapEnd } from './overlap';
import { session, type Right } from './session';
import { fill, rotateVerb, text } from './text';
import { Trouble } from './trouble';

interface Properties {
  made: KeyAndToken;
  // The overlap of a renewal. A new key has none.
  grace?: string;
  rights: Right[];
  onDone: () => void;
}

export function Reveal({ made, grace, rights, onDone }: Properties): ReactElement {
  const [shown, setShown] = useState(made);
  const [isRefused, setRefused] = useState(false);
  const output = useRef<HTMLOutputElement>(null);
  const { token, key } = shown;
  const until = overlapEnd(key);
  const isDenied = key.status !== 'active' || key.accountSuspendedAt || key.accountExpiredAt;

  useEffect(() => {
    if (token === null) return undefined;
    const closing = (event: BeforeUnloadEvent): void => event.preventDefault();
    addEventListener('beforeunload', closing);
    return () => removeEventListener('beforeunload', closing);
  }, [token]);

  if (token === null) {
    const mayRenew = rights.includes('rotate');
    return <Lost id={key.id} onMade={setShown} {...{ grace, mayRenew, onDone }} />;
  }
  return (
    <Dialog title={text.reveal.title} onClose={() => undefined} firm wide>
      <p className="muted">
        {text.reveal.help} {grace && !until && text.reveal.renewed}
        {until && fill(text.overlap.switchBy, { time: <Deadline at={until} /> })}{' '}
        {made.fullAccess && text.reveal.fullAccess}
      </p>
      {isDenied && (
        <p className="error">
          {text.reveal.denied} {text.problem.contact(session.value?.workspace.name ?? '')}
        </p>
      )}
      <Cut hint={key.hint} large />
      <div>
        <output ref={output} className="token" aria-label={text.reveal.label}>
          {token}
        </output>
        <CopyButton
          className="primary"
          label={text.reveal.copy}
          text={token}
          shown={output}
          onRefused={() => setRefused(true)}
        />
        {isRefused && (
          <p className="small beneath" role="alert">
            {text.reveal.manual}
          </p>
        )}
      </div>
      <button type="button" onClick={onDone}>
        {text.reveal.done}
      </button>
    </Dialog>
  );
}

interface LostProperties {
  id: string;
  grace?: string;
  mayRenew: boolean;
  onMade: (made: KeyAndToken) => void;
  onDone: () => void;
}

// The answer with the key did not arrive, and the repeated one has none. The next renewal keeps the
// overlap, or it would end the token that is still in use.
function Lost({ id, grace = '0s', mayRenew, onMade, onDone }: LostProperties): ReactElement {
  const { busy, problem, write } = useWriting();
  const renew = async (): Promise<void> => {
    const options = { method: 'POST', body: { grace } } as const;
    const answer = await write<KeyAndToken>(`keys/${id}:rotate`, options);
    if (answer) onMade(answer.body);
  };
  return (
    <Dialog title={text.reveal.lostTitle} onClose={onDone} firm>
      <p>{mayRenew ? text.reveal.lost(rotateVerb()) : text.reveal.lostForGood}</p>
      <Trouble problem={problem} change again={() => void renew()} />
      <div className="actions">
        <button type="button" onClick={onDone}>
          {text.actions.close}
        </button>
        {mayRenew && (
          <button type="button" className="primary" disabled={busy} onClick={() => void renew()}>
            {text.dialogs.renewSubmit(rotateVerb())}
          </button>
        )}
      </div>
    </Dialog>
  );
}
