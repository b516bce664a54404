// What a key, or the keys of a customer, just did. The ledger records each reading of this list,
// so it is read again only on request.

import { useEffect, useState, type ReactElement } from 'react';
import { asProblem, type Problem } from '../api';
import { More } from '../parts/more';
import { Trouble } from '../parts/trouble';
import type { RecordedCheckPage } from '../schema';
import { text } from '../text';
import { date, instant } from '../text/formats';
import type { Key } from '../types';
import { noChecks, readChecks } from './check_pages';
import { CheckTable } from './check_table';

const [firstRows, furtherRows] = [10, 50];

export function RecentChecks({ of }: { of: Key }): ReactElement {
  const [asked, ask] = useState({ denied: false, before: noChecks });
  const [found, setFound] = useState<RecordedCheckPage | null>(null);
  const [problem, setProblem] = useState<Problem | null>(null);
  const [busy, setBusy] = useState(true);
  const { denied, before } = asked;
  useEffect(() => {
    const stop = new AbortController();
    const wanted = before === noChecks ? firstRows : furtherRows;
    setBusy(true);
    setProblem(null);
    void readChecks(`keys/${of.id}/checks?denied=${denied}`, before, wanted, stop.signal)
      .then(setFound, (error) => stop.signal.aborted || setProblem(asProblem(error)))
      .finally(() => stop.signal.aborted || setBusy(false));
    return () => stop.abort();
  }, [of.id, asked]);

  const filter = (next: boolean): void => {
    setFound(null);
    ask({ denied: next, before: noChecks });
  };
  const nothing = denied ? text.recentNoneDenied : text.recentNone;
  return (
    <section aria-labelledby="recent" aria-busy={busy}>
      <div className="head">
        <h2 id="recent">{text.recentTitle}</h2>
        <div className="row end">
          <label className="choice">
            <input type="checkbox" checked={denied} onChange={() => filter(!denied)} />
            {text.recentOnlyDenied}
          </label>
          <button type="button" onClick={() => ask({ denied, before: noChecks })}>
            {text.reviewRefresh}
          </button>
        </div>
      </div>
      <Trouble problem={problem} again={() => ask({ ...asked })} />
      {found && (
        <>
          {found.items.length > 0 ? (
            <CheckTable {...{ of, busy }} items={found.items} />
          ) : (
            <p className="muted">{found.nextCursor ? text.recentNoneYet : nothing}</p>
          )}
          {found.gaps.map(({ from, until }, at) => (
            <p key={at} className="muted small note">
              {text.recentGap(instant(from), instant(until))}
            </p>
          ))}
          {found.detailsFrom && (
            <p className="muted small note">{text.recentRemoved(date(found.detailsFrom))}</p>
          )}
          <More
            of={{ isWhole: !found.nextCursor, busy, more: () => ask({ denied, before: found }) }}
          />
        </>
      )}
    </section>
  );
}
