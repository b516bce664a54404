// Says of a key's history only what was verified.

import type { ReactElement, ReactNode } from 'react';
import type { ProvedHistory } from '../proof/key_proof';
import { verifierKeyName } from '../proof/note';
import { trustedKey, type Verdict } from '../proof/reading';
import type { ProofError } from '../proof/tree';
import { text } from '../text';
import { exact, number } from '../text/formats';
import { Icon } from './icons';
import { sentence } from './trouble';

export function faultOf(error: ProofError): string {
  const where = error.event === undefined ? '' : text.historyAtEvent(number(error.event));
  const what = text.historyFault[error.fault]
    .replace('{page}', number(error.page ?? 0))
    .replace('{line}', number(error.line ?? 0));
  return where + what;
}

// A wrong verifier key or encoding, or a newer format, says nothing about the history.
function isInconclusive(verdict: Verdict): boolean {
  const fault = verdict.state === 'failed' && verdict.error.fault;
  return fault === 'newer' || fault === 'encoding' || (fault === 'verifierKey' && !!trustedKey());
}

type Words = [title: string, rest: string, help: string];

function wordsOfHistory(history: ProvedHistory, verifierKey: string): Words {
  const { changes, checks, period, removed } = history;
  const signer = verifierKeyName(verifierKey);
  let help = history.withChecks
    ? text.historyVerifiedWithChecks(changes, checks, signer)
    : text.historyVerified(changes, signer);
  help += trustedKey() ? text.historyOwnKey : text.historyServerKey;
  if (removed) help += ` ${text.historyRemoved(removed.checks, number(removed.until))}`;
  for (const account of history.accounts) help += ` ${text.historyAccount(account)}`;
  if (!history.existed) return [text.historyNewer, '', help];
  const whole = period ? text.historyRangeComplete : text.historyComplete;
  const extent = period
    ? text.historyPeriod(period.since > -Infinity ? exact(period.since) : '', exact(period.until))
    : text.historyUpTo(number(history.completeUpTo));
  return [removed ? text.historyRemaining : whole, extent, help];
}

function wordsOf(verdict: Verdict): Words {
  switch (verdict.state) {
    case 'checking': {
      const { progress } = verdict;
      const rest = progress ? text.historyProgress(number(progress.page), progress.events) : '';
      return [text.historyChecking, rest, text.historyCheckingHelp];
    }
    case 'failed':
      if (isInconclusive(verdict)) return [text.historyUnavailable, '', faultOf(verdict.error)];
      return [text.historyFailed, '', `${faultOf(verdict.error)} ${text.historyFailedHelp}`];
    case 'unavailable': {
      const { why } = verdict;
      const help = typeof why === 'string' ? text.notVerified[why] : sentence(why);
      return [text.historyUnavailable, '', help];
    }
    case 'verified':
      return wordsOfHistory(verdict.history, verdict.verifierKey);
  }
}

interface Properties {
  verdict: Verdict;
  children: ReactNode;
}

export function ProofSummary({ verdict, children }: Properties): ReactElement {
  const [title, rest, help] = wordsOf(verdict);
  const { state } = verdict;
  const look = {
    verified: 'proof',
    failed: isInconclusive(verdict) ? 'banner warn' : 'proof failed',
    checking: 'banner',
    unavailable: 'banner',
  };
  return (
    <div className={look[state]} data-state={state}>
      <Icon name={state === 'verified' || state === 'checking' ? 'seal' : 'warn'} />
      <div>
        <strong>{title}</strong> {rest}
        <br />
        <span className="muted small">{help}</span>
      </div>
      {children}
    </div>
  );
}
