// Makes customers of one owner or of all, after a preview.

import { useEffect, useRef, useState, type ReactElement, type ReactNode } from 'react';
import { asProblem, call, Problem, query } from '../api';
import { useForm } from '../form';
import { Ask, Reason } from '../parts/ask';
import { Tick } from '../parts/fields';
import { More } from '../parts/more';
import { Table } from '../parts/table';
import { Trouble } from '../parts/trouble';
import { planLimits } from '../plans/known_plans';
import { address } from '../routes';
import type { AdoptedOwner, Adoption } from '../schema';
import { announce } from '../store';
import { text } from '../text';
import { number } from '../text/formats';

const ownersPerRequest = 200;
// A session may make 20 requests a second.
const pause = 100;
const step = 10;

const having = (result: AdoptedOwner['result'], items: AdoptedOwner[] = []): AdoptedOwner[] =>
  items.filter((one) => one.result === result);

async function preview(path: string, asked: object, signal: AbortSignal): Promise<AdoptedOwner[]> {
  const items: AdoptedOwner[] = [];
  const dryRun = { method: 'POST', body: { ...asked, dryRun: true }, reads: true, signal } as const;
  let cursor: string | null = null;
  do {
    const page: Adoption = (await call<Adoption>(path + query({ cursor }), dryRun)).body;
    items.push(...page.items);
    cursor = page.nextCursor;
  } while (cursor);
  return items;
}

function useAdoptionPreview(path: string, asked: object) {
  const [found, setFound] = useState<AdoptedOwner[] | Problem>();
  const [turn, setTurn] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    setFound(undefined);
    void preview(path, asked, stop.signal)
      .catch(asProblem)
      .then((outcome) => stop.signal.aborted || setFound(outcome));
    return () => stop.abort();
  }, [path, JSON.stringify(asked), turn]);
  const again = (): void => setTurn(turn + 1);
  if (found instanceof Problem) return { problem: found, again };
  return { items: found, problem: null, again };
}

interface Properties {
  workspace: string;
  // Without one, all owners of the workspace.
  owner?: string;
  // Offered if the owner can't be adopted as they are.
  otherwise?: ReactNode;
  onAdopted: () => void;
  onClose: () => void;
}

export function Adopt(properties: Properties): ReactElement {
  const { workspace, owner, otherwise, onAdopted, onClose } = properties;
  const { form, field, writing } = useForm({ mergeLimits: false, ignoreExpiry: false, reason: '' });
  const { reason, ...choices } = form;
  const path = `workspaces/${workspace}/customers:adopt`;
  const asked = { ...choices, owners: owner ? [owner] : undefined };
  const { items, problem, again } = useAdoptionPreview(path, asked);
  const [ready, unclear] = [having('adopted', items), having('ambiguous', items)];
  const [done, setDone] = useState<number | null>(null);
  // Closing the dialog stops the remaining requests.
  const isClosed = useRef(false);
  useEffect(() => () => void (isClosed.current = true), []);
  // Only the owners of the preview are sent, so nobody is adopted unseen.
  const send = async (): Promise<void> => {
    let count = 0;
    for (let at = 0; at < ready.length; at += ownersPerRequest) {
      setDone(at);
      await new Promise((resolve) => setTimeout(resolve, pause));
      if (isClosed.current) return undefined;
      const owners = ready.slice(at, at + ownersPerRequest).map((one) => one.owner);
      const body = { ...choices, owners, reason: reason.trim() || undefined };
      const found = (await writing.write<Adoption>(path, { method: 'POST', body }))?.body?.items;
      if (!found) return setDone(null);
      count += having('adopted', found).length + having('already_customer', found).length;
    }
    setDone(null);
    announce(text.adoptDone(count, ready.length));
    return count === ready.length ? onAdopted() : again();
  };
  return (
    <Ask
      title={owner ? text.adoptOne : text.adoptAll}
      label={text.adoptConfirm}
      wide
      isHeld={ready.length === 0 || done !== null}
      beside={done === null ? items && !ready.length && otherwise : `${done} / ${ready.length}`}
      {...{ writing, send, onClose }}
    >
      <p>{text.adoptHelp}</p>
      <fieldset disabled={done !== null}>
        <Tick {...field} name="mergeLimits" label={text.adoptMerge} />
        <Tick {...field} name="ignoreExpiry" label={text.adoptExpiring} />
      </fieldset>
      <Trouble problem={problem} again={again} />
      <p role="status" aria-busy={!items && !problem}>
        {items && <strong>{text.adoptPreview(ready.length, unclear.length)}</strong>}
        {!items && !problem && <span className="skeleton" />}
      </p>
      <Owners of={unclear} head={text.adoptObstacle} />
      <Owners of={ready.filter((one) => one.warnings)} head={text.adoptWarned} />
      <Owners of={ready.filter((one) => !one.warnings)} head={text.adoptTerms} />
      <Reason {...field} />
    </Ask>
  );
}

const obstacleOf = ({ rule = '', detail }: AdoptedOwner): string | undefined =>
  text.adoptObstacles[rule] ?? detail;

function termsOf(one: AdoptedOwner): string {
  const { keys = 0, plan, quota = null, rateLimit = null, remaining, suspended } = one;
  const left = remaining !== undefined && `${text.quotaRemaining}: ${number(remaining)}`;
  const parts = [text.countKeys(keys), plan, planLimits({ quota, rateLimit }), left];
  const warnings = (one.warnings ?? []).map((name) => text.adoptWarnings[name]);
  return [...parts, suspended && text.statuses.suspended, ...warnings].filter(Boolean).join(' · ');
}

function Owners({ of, head }: { of: AdoptedOwner[]; head: string }): ReactElement | null {
  const [shown, setShown] = useState(step);
  if (of.length === 0) return null;
  const pageOf = (owner: string): string => address('customers', 'owner', { owner });
  return (
    <div>
      <Table
        caption={head}
        items={of.slice(0, shown)}
        keyOf={({ owner }) => owner}
        mark={() => []}
        columns={[
          [text.keysOwner, 'wide', ({ owner }) => <a href={pageOf(owner)}>{owner}</a>],
          [head, 'wide', (one) => obstacleOf(one) ?? termsOf(one)],
        ]}
      />
      <More of={{ isWhole: shown >= of.length, more: () => setShown(shown + 10 * step) }} />
    </div>
  );
}
