// A key's checks on each of the last seven days.

import { useEffect, useMemo, type ReactElement } from 'react';
import { query } from '../api';
import { useReading } from '../reading';
import type { UsageRanking } from '../schema';
import { Shared, useShared } from '../store';
import { text } from '../text';
import { date, number } from '../text/formats';
import type { Key } from '../types';

const [height, step] = [20, 8];
// A quiet day must not look like a day without checks.
const lowest = 2;

// Null while the node builds its usage index.
function weekPath(workspace: string, keys: Key[]): string | null {
  if (keys.some((key) => key.health?.refusalsUnknown)) return null;
  const ids = keys.map((key) => key.id).sort();
  return `workspaces/${workspace}/usage:rank${query({ bucket: '1d', keys: ids.join() })}`;
}

type Weeks = UsageRanking | 'loading' | 'unknown';

// One request reads the weeks of a page of keys.
interface WeeksPage {
  keys: Key[];
  path: string | null;
  answer: Shared<Weeks>;
}

// A page stays the same object while its keys do, so that only new pages cost anything.
export function useWeeksPages(workspace: string, keys: Key[], pageSize: number): WeeksPage[] {
  const pages = useMemo((): WeeksPage[] => [], [workspace]);
  pages.length = Math.ceil(keys.length / pageSize);
  for (let at = 0; at < pages.length; at++) {
    const [page, old] = [keys.slice(at * pageSize, (at + 1) * pageSize), pages[at]];
    if (page.every((key, index) => key === old?.keys[index])) continue;
    const path = weekPath(workspace, page);
    const answer = old?.path === path ? old.answer : new Shared<Weeks>('loading');
    pages[at] = { keys: page, path, answer };
  }
  return pages;
}

// It passes the answer straight to the cells, so that neither the table nor a row renders again.
export function WeeksReader({ path, answer }: Omit<WeeksPage, 'keys'>): null {
  const { body, problem } = useReading<UsageRanking>(path);
  const result = problem || !path ? 'unknown' : (body ?? 'loading');
  useEffect(() => answer.set(result), [answer, result]);
  return null;
}

const said = (allowed: number, denied: number): string =>
  `${text.keyChecks(allowed + denied)}, ${denied ? text.keyRefused(denied) : text.keyAllAllowed}`;

export function Week({ id, answer }: { id: string; answer: Shared<Weeks> }): ReactElement {
  const body = useShared(answer);
  if (body === 'unknown') return <span className="muted">{text.keysWeekUnknown}</span>;
  if (body === 'loading') return <span className="week" aria-busy />;
  const { allowed = 0, denied = 0, days = [] } = body.items.find((one) => one.keyId === id) ?? {};
  const peak = Math.max(...days.map((day) => day.allowed + day.denied));
  const sizeOf = (checks: number): number => checks && Math.max(lowest, (height * checks) / peak);
  return (
    <span className="week" role="img" aria-label={said(allowed, denied)}>
      {peak > 0 && (
        <svg viewBox={`0 0 ${7 * step} ${height}`}>
          {days.map((day, index) => {
            const size = sizeOf(day.allowed + day.denied);
            if (!size) return null;
            const refused = (size * day.denied) / (day.allowed + day.denied);
            const place = { x: index * step, y: height - size, width: step - 2 };
            const name = date(`${day.start.slice(0, 10)}T12:00`);
            return (
              <g key={day.start}>
                <title>{`${name}: ${said(day.allowed, day.denied)}`}</title>
                <rect {...place} height={size} />
                {refused > 0 && <rect {...place} height={refused} className="refused" />}
              </g>
            );
          })}
        </svg>
      )}
      {number(allowed + denied)}
    </span>
  );
}
