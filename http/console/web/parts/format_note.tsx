// Says what an older ledger format lacks, and that a change moves it, which can't be undone.

import type { ReactElement } from 'react';
import { useReading } from '../reading';
import { mayOpen } from '../screens';
import { text } from '../text';
import type { Cluster } from '../types';

export function UnrecordedRequestsNote(): ReactElement | null {
  const mayRead = mayOpen('cluster');
  const { body, problem } = useReading<Cluster>(mayRead ? 'cluster' : null);
  if (!mayRead || problem) return <p className="muted small">{text.formatLacksRequests}</p>;
  if (!body || body.requestsSince) return null;
  return <p className="banner warn">{text.formatLacksRequests}</p>;
}

export function FormatNote({ needs }: { needs: number }): ReactElement | null {
  const mayRead = mayOpen('cluster');
  const { body, problem } = useReading<Cluster>(mayRead ? 'cluster' : null);
  if (!mayRead || problem) return <p className="muted small">{text.formatNeeded(needs)}</p>;
  if (!body || body.format >= needs) return null;
  return <p className="banner warn">{text.formatMoves(needs)}</p>;
}
