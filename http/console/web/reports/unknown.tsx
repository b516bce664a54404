// The periods for which a report may lack something. The server appends them to the report's title
// (http/reports/unknown_text.cpp), because released verifiers refuse any new member of its head.

import type { ReactElement } from 'react';
import { Warning } from '../parts/warning';
import { address } from '../routes';
import { text } from '../text';
import { exact } from '../text/formats';

const periodForm = new RegExp(
  /^(\w+)(?: \((?:event (\d+)|(\d+) periods)\))?: /.source +
    /(?:counts of (.+) are minimums|(.+) may be missing) from (the start|\S+) until (\S+)$/.source,
);

// Translates a word, or a list of them with commas.
export function unknownWords(list: string): string {
  const known: Record<string, string> = text.unknownTerms;
  return list
    .split(', ')
    .map((word) => known[word] ?? word)
    .join(', ');
}

const timeText = (time: string): string =>
  Number.isNaN(Date.parse(time)) ? unknownWords(time) : exact(time);

function periodText(period: string): string {
  if (period.startsWith('not_visible')) return text.reportLacksGaps;
  const [, cause, seq, merged, counted, missing = '', from, until] = periodForm.exec(period) ?? [];
  // A newer server's wording is shown as it is.
  if (!cause || !from || !until) return period;
  const which = seq ? text.unknownEvent(seq) : merged && text.unknownMerged(merged);
  const what = counted
    ? text.unknownMinimums(unknownWords(counted))
    : text.unknownMissing(unknownWords(missing));
  const when = text.unknownSpan(timeText(from), timeText(until));
  return `${unknownWords(cause)}${which ? ` (${which})` : ''}: ${what} ${when}.`;
}

export function UnknownPeriods({ title }: { title?: string }): ReactElement | null {
  const periods = title?.split('. Unknown: ')[1]?.split('; ');
  if (!periods) return null;
  return (
    <Warning>
      <strong>{text.unknownTitle}</strong>{' '}
      <a href={address('reports', 'unknown')}>{text.reportKinds.unknown[0]}</a>
      {periods.map((period, index) => (
        <span key={index} className="unknown-period">
          {periodText(period)}
        </span>
      ))}
    </Warning>
  );
}
