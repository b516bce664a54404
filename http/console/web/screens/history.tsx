// The history of a key, on its page, verified in this browser. Properties: `id` of the key; `seq`,
// its newest change: when it rises there is more to read.

import { useState, type ReactElement, type ReactNode } from 'react';
import { query } from '../api';
import { usePages } from '../pages';
import { changeOf } from '../parts/change';
import { Opener } from '../parts/icons';
import { More } from '../parts/more';
import { ProofBadge } from '../parts/proof_badge';
import { ProofOfChecks } from '../parts/proof_checks';
import { Trouble } from '../parts/trouble';
import { StatedReason, Who } from '../parts/who';
import { When } from '../parts/words';
import { toLedgerEvent } from '../proof/facts';
import { useKeyProof, type Verdict } from '../proof/reading';
import { useReading } from '../reading';
import { pastMoment } from '../routes';
import { text } from '../text';
import { fill, number } from '../text/formats';
import type { LedgerEvent, Page } from '../types';

interface Row {
  event: LedgerEvent;
  isSealed: boolean;
}

// What was verified comes from the proof. Only the names of people come from the list, because an
// admin who is bound to a workspace can't look them up.
function rowsOf(verdict: Verdict, listed: LedgerEvent[]): Row[] {
  if (verdict.state !== 'verified') return listed.map((event) => ({ event, isSealed: false }));
  const names = new Map(listed.map(({ actor }) => [actor.identity?.id, actor.identity?.name]));
  return verdict.history.events
    .map((proved) => {
      const event = toLedgerEvent(proved);
      const { identity } = event.actor;
      if (identity) identity.name = names.get(identity.id) ?? null;
      return { event, isSealed: proved.isSealed };
    })
    .reverse();
}

interface ItemProperties extends Row {
  // What was changed, where the page shows more than one key.
  subject?: ReactNode;
  note?: string;
  hintBefore?: unknown;
}

export function HistoryItem(properties: ItemProperties): ReactElement {
  const { event, isSealed, subject, note, hintBefore } = properties;
  return (
    <li className={isSealed ? undefined : 'unsealed'}>
      <span>{number(event.seq)}</span>
      <div>
        {subject && <>{subject} · </>}
        {changeOf(event, hintBefore)}{' '}
        <span className="muted">{fill(text.historyBy, { who: <Who {...event} /> })}</span>
        <StatedReason of={event} />
        {note && <p className="muted small">{note}</p>}
      </div>
      <When at={event.time} />
    </li>
  );
}

// Rows are newest first.
function hintBefore(rows: Row[], index: number): unknown {
  return rows.find(({ event }, at) => at > index && 'hint' in event.data)?.event.data.hint;
}

const step = 20;

interface Properties {
  id: string;
  seq: number;
  isAccount?: boolean;
}

export function History({ id, seq, isAccount }: Properties): ReactElement {
  const events = useReading<Page<LedgerEvent>>(
    `keys/${id}/events${query({ order: 'newest', limit: 200 })}#${seq}`,
  );
  const proof = useKeyProof(id, seq);
  const [shown, setShown] = useState(step);
  const [isOpen, setOpen] = useState(false);
  const [isProving, setProving] = useState(false);
  const until = Date.parse(pastMoment() ?? '') || Infinity;
  const rows = rowsOf(proof.verdict, events.body?.items ?? []).filter(
    ({ event }) => Date.parse(event.time) <= until,
  );
  const history = proof.verdict.state === 'verified' ? proof.verdict.history : undefined;
  const isVerified = history !== undefined;
  return (
    <section aria-labelledby="history" aria-busy={events.busy}>
      <h2 id="history">{text.historyTitle}</h2>
      <ProofBadge id={id} {...proof} />
      <Trouble problem={events.problem} again={events.again} />
      <ol className={isVerified ? 'history' : 'history unverified'} reversed>
        {rows.slice(0, shown).map((row, index) => (
          <HistoryItem
            key={row.event.seq}
            {...row}
            hintBefore={hintBefore(rows, index)}
            note={isVerified && !row.isSealed ? text.historyNotSealed : undefined}
          />
        ))}
      </ol>
      {rows.length > shown && (
        <div className="pages">
          <button type="button" onClick={() => setShown(shown + 5 * step)}>
            {text.actionsMore}
          </button>
        </div>
      )}
      {history && history.changes > history.events.length && rows.length <= shown && (
        <p className="muted small">{text.historyOlder}</p>
      )}
      {isAccount && !pastMoment() && (
        <details onToggle={(event) => setOpen(event.currentTarget.open)}>
          <Opener>{text.historyUses}</Opener>
          {isOpen && <BillingEvents id={id} />}
        </details>
      )}
      {/* Closing it doesn't stop a long verification. */}
      <details onToggle={() => setProving(true)}>
        <Opener>{text.checksTitle}</Opener>
        {isProving && <ProofOfChecks key={id} id={id} />}
      </details>
    </section>
  );
}

// Read only on request: a busy customer has an event of this kind every second.
function BillingEvents({ id }: { id: string }): ReactElement {
  const found = usePages<LedgerEvent>(`events?order=newest&type=KeysUsed&key=${id}`, step);
  return (
    <>
      <Trouble problem={found.problem} again={found.again} />
      <ol className="history unverified" reversed>
        {found.items.map((event) => (
          <HistoryItem key={event.seq} event={event} isSealed />
        ))}
      </ol>
      <More of={found} />
    </>
  );
}
