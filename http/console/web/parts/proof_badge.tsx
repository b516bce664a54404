// Says of a key's history only what was verified, and how.

import { useId, useState, type ReactElement } from 'react';
import { trustedKey, type Verdict, type Verification } from '../proof/reading';
import { verifierKeyName } from '../proof/note';
import type { ProofError } from '../proof/tree';
import * as text from '../text';
import { exact, number } from '../text/formats';
import { Dialog } from './dialog';
import { Facts } from './facts';
import { Icon } from './icons';
import { sentence } from './trouble';

function faultOf(error: ProofError): string {
  const where = error.event === undefined ? '' : text.historyAtEvent(number(error.event));
  return where + text.historyFault[error.fault];
}

// A verifier key that was entered wrongly, or a newer format, says nothing about the history.
function isInconclusive(verdict: Verdict): boolean {
  const fault = verdict.state === 'failed' && verdict.error.fault;
  return fault === 'newer' || (fault === 'verifierKey' && !!trustedKey());
}

function Summary({ verdict }: { verdict: Verdict }): ReactElement {
  const [title, rest, help] = ((): [string, string, string] => {
    switch (verdict.state) {
      case 'checking':
        return [text.historyChecking, '', text.historyCheckingHelp];
      case 'failed':
        if (isInconclusive(verdict)) return [text.historyUnavailable, '', faultOf(verdict.error)];
        return [text.historyFailed, '', `${faultOf(verdict.error)} ${text.historyFailedHelp}`];
      case 'unavailable': {
        const { why } = verdict;
        const help = typeof why === 'string' ? text.notVerified[why] : sentence(why);
        return [text.historyUnavailable, '', help];
      }
      case 'verified': {
        const { history, verifierKey } = verdict;
        const signer = verifierKeyName(verifierKey);
        const by = trustedKey() ? text.historyOwnKey : text.historyServerKey;
        const help = text.historyVerified(history.events.length, signer) + by;
        if (!history.existed) return [text.historyNewer, '', help];
        return [text.historyComplete, text.historyUpTo(number(history.completeUpTo)), help];
      }
    }
  })();
  return (
    <div>
      <strong>{title}</strong> {rest}
      <br />
      <span className="muted small">{help}</span>
    </div>
  );
}

function save(document: object, name: string): void {
  const file = new Blob([JSON.stringify(document, null, 1)], { type: 'application/json' });
  const link = window.document.createElement('a');
  link.href = URL.createObjectURL(file);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60e3);
}

interface DetailsProperties {
  id: string;
  verdict: Extract<Verdict, { document: object }>;
  trust: (verifierKey: string) => void;
  onClose: () => void;
}

function Details({ id, verdict, trust, onClose }: DetailsProperties): ReactElement {
  const field = useId();
  const [key, setKey] = useState(trustedKey);
  const submit = (): void => {
    trust(key);
    onClose();
  };
  const file = `proof-${id}.json`;
  const history = verdict.state === 'verified' ? verdict.history : null;
  return (
    <Dialog title={text.historyDetailsTitle} onClose={onClose} onSubmit={submit}>
      {verdict.state === 'failed' && <p className="error">{faultOf(verdict.error)}</p>}
      {history && (
        <>
          <p>{text.historyMethod}</p>
          <Facts
            className="pairs"
            of={[
              [text.historyCovers, text.historyCoversChanges(number(history.completeUpTo))],
              [text.historyNotCovered, text.historyNotCoveredHelp],
              [text.historySealed, exact(history.sealedAt)],
              [
                text.historyLedger,
                `${history.checkpoint.signer}, ${text.historyEvents(history.checkpoint.size)}`,
              ],
            ]}
          />
        </>
      )}
      <div className="field">
        <p>{text.historyOffline}</p>
        <pre className="code">
          {`tools/verify_export.py --key '${verdict.verifierKey}' --id ${id} ${file}`}
        </pre>
        <div>
          <button type="button" onClick={() => save(verdict.document, file)}>
            {text.historySave}
          </button>
        </div>
      </div>
      <div className="field">
        <label htmlFor={field}>{text.historyTrusted}</label>
        <div className="trusted">
          <input
            id={field}
            className="mono"
            value={key}
            placeholder={verdict.verifierKey}
            spellCheck={false}
            autoComplete="off"
            aria-describedby={`${field}-help`}
            onChange={(event) => setKey(event.target.value)}
          />
          <button type="submit">{text.historyVerify}</button>
        </div>
        <p id={`${field}-help`} className="muted small">
          {text.historyTrustedHelp}
        </p>
      </div>
      <div className="actions">
        <button type="button" className="primary" onClick={onClose}>
          {text.actionsClose}
        </button>
      </div>
    </Dialog>
  );
}

export function ProofBadge({
  id,
  verdict,
  trust,
  again,
}: Verification & { id: string }): ReactElement {
  const [isOpen, setOpen] = useState(false);
  const isKnown = verdict.state === 'verified' || verdict.state === 'failed';
  const look = {
    verified: 'proof',
    failed: isInconclusive(verdict) ? 'banner warn' : 'proof failed',
    checking: 'banner',
    unavailable: 'banner',
  };
  return (
    <div className={look[verdict.state]} data-state={verdict.state}>
      <Icon
        name={verdict.state === 'verified' || verdict.state === 'checking' ? 'seal' : 'warn'}
      />
      <Summary verdict={verdict} />
      {isKnown && (
        <button type="button" className="end" onClick={() => setOpen(true)}>
          {text.historyDetails}
        </button>
      )}
      {verdict.state === 'unavailable' && (
        <button type="button" className="end" onClick={again}>
          {text.actionsAgain}
        </button>
      )}
      {isOpen && isKnown && (
        <Details id={id} verdict={verdict} trust={trust} onClose={() => setOpen(false)} />
      )}
    </div>
  );
}
