// Says what an older ledger format lacks, and that a change moves it, which can't be undone.

import type { ReactElement } from 'react';
import { useReading } from '../reading';
import { mayOpen } from '../screens';
import { session } from '../session';
import { text } from '../text';
import type { Cluster } from '../types';

export function UnrecordedRequestsNote(): ReactElement | null {
  const mayRead = mayOpen('cluster');
  const { body, problem } = useReading<Cluster>(mayRead ? 'cluster' : null);
  if (!mayRead || problem) return <p className="muted small">{text.formatLacksRequests}</p>;
  if (!body || body.requestsSince) return null;
  return <p className="banner warn">{text.formatLacksRequests}</p>;
}

// In a long dialog, the warning would appear behind the button that saves.
const bringIntoView = (note: HTMLElement | null) => note?.scrollIntoView({ block: 'nearest' });

// `because` adds to the warning what needs the format, and what to do first.
export function FormatNote(of: { needs: number; because?: string }): ReactElement | null {
  const { needs, because } = of;
  const mayRead = mayOpen('cluster');
  const { body, problem } = useReading<Cluster>(mayRead ? 'cluster' : null);
  const isUnknown = !mayRead || problem;
  if ((body?.format ?? session.value?.ledgerFormat ?? 0) >= needs) return null;
  if (!isUnknown && !body) return null;
  return (
    <p
      ref={because ? bringIntoView : undefined}
      className={isUnknown && !because ? 'muted small' : 'banner warn'}
    >
      {isUnknown ? text.formatNeeded(needs) : text.formatMoves(needs)} {because}
    </p>
  );
}
