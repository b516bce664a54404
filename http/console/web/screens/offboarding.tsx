// What an administrator leaves behind, and the choice to end it with them.

import { useMemo, useState, type ReactNode } from 'react';
import { query, type Answer } from '../api';
import { usePreview } from '../data/preview';
import { Tick } from '../parts/fields';
import { SelectField } from '../parts/select';
import { Trouble } from '../parts/trouble';
import type { Writing } from '../reading';
import type { Descendant } from '../schema';
import { may } from '../session';
import { signInOf } from '../sign_ins';
import { text } from '../text';
import type { Key, Page } from '../types';

interface Offboarding {
  descendants: ReactNode;
  end: (action: 'suspend' | 'revoke', reason?: string) => Promise<Answer<unknown> | undefined>;
}

export function mayOffboard(item: Key): boolean {
  return item.workspace === 'system' && !signInOf(item) && may('events:read') && may('keys:write');
}

export function useOffboarding(item: Key, { write }: Writing): Offboarding {
  const [endsAll, setEndsAll] = useState(item.status === 'revoked');
  const [keep, setKeep] = useState<string[]>([]);
  const [choice, setChoice] = useState('');
  const [endWidened, setEndWidened] = useState(false);
  const [endRules, setEndRules] = useState(false);
  const path = `keys/${item.id}:`;
  const request = useMemo(
    () => ({ keep, customerKeys: choice || 'keep', endWidened, endRules }),
    [keep, choice, endWidened, endRules],
  );
  const preview = usePreview<Page<Descendant>>(
    mayOffboard(item) ? `${path}offboard?preview=true&limit=10` : null,
    request,
  );
  const { items = [], nextCursor = null } = preview.body ?? {};

  const end: Offboarding['end'] = async (action, reason) => {
    if (!endsAll) return write(path + action, { method: 'POST', body: { reason } });
    const body = { ...request, reason, suspend: action === 'suspend' };
    for (let cursor = ''; ; ) {
      const page: string = `${path}offboard${query({ cursor })}`;
      const answer = await write<Page<Descendant>>(page, { method: 'POST', body });
      if (!answer?.body.nextCursor || body.customerKeys === 'keep') return answer;
      cursor = answer.body.nextCursor;
    }
  };
  const row = ({ kind, id, name, seq, action, obstacle }: Descendant, at: number): ReactNode => {
    const stays = action === 'review' && id && kind !== 'node';
    const note = endsAll && obstacle ? text.offboardObstacle : stays && text.offboardStays;
    const label = `${text.offboardKinds[kind]}: ${name ?? id ?? seq}${note ? ` (${note})` : ''}`;
    const isFixed = action === 'review' || kind === 'customer_key' || kind === 'invitation';
    if (!endsAll || !id || isFixed) return <p key={at}>{label}</p>;
    const others = keep.filter((one) => one !== id);
    return box(label, !keep.includes(id), (ends) => setKeep(ends ? others : [...others, id]), at);
  };
  const has = (kind: Descendant['kind']): boolean => items.some((one) => one.kind === kind);
  const hasCustomers = nextCursor !== null || has('customer_key');
  // If the preview is refused because of a choice, its checkbox must stay to take it back.
  const offersWidened = endWidened || has('widening');
  const offersRules = endRules || has('identity_edit');
  const descendants = (
    <>
      <Trouble problem={preview.problem} again={preview.again} />
      {(items.length > 0 || hasCustomers || endWidened || endRules) && (
        <fieldset className="stack close">
          <legend>{text.offboardLeft}</legend>
          {items.map(row)}
          {nextCursor && <p>…</p>}
          {box(text.offboardEnd, endsAll, setEndsAll)}
          {endsAll && offersWidened && box(text.offboardWidened, endWidened, setEndWidened)}
          {endsAll && offersRules && box(text.offboardRules, endRules, setEndRules)}
        </fieldset>
      )}
      {endsAll && hasCustomers && (
        <SelectField
          label={text.offboardCustomers}
          any=""
          options={Object.entries(text.offboardChoices)}
          value={choice}
          onChange={setChoice}
          required
        />
      )}
    </>
  );
  return { descendants, end };
}

function box(label: string, on: boolean, set: (on: boolean) => void, key?: number): ReactNode {
  return <Tick key={key} form={{ on }} name="on" label={label} change={() => set(!on)} />;
}
