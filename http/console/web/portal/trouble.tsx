// What went wrong, and what can be done about it.

import type { ReactElement } from 'react';
import type { Problem } from '../api';
import { Icon } from '../parts/icons';
import { useShared } from '../store';
import { isOver, session } from './session';
import { text } from './text';

function sentence({ status, rule, message }: Problem, { change, unreadable }: Properties): string {
  const texts = text.problem;
  const company = session.value?.workspace.name ?? '';
  if (!change && status !== 0 && status !== 429) return unreadable ?? texts.unreadable;
  if (rule === 'too_many_keys') return texts.tooManyKeys(session.value?.keysMax ?? 0);
  if (rule === 'owner_suspended') return `${texts.ownerSuspended} ${texts.contact(company)}`;
  if (rule === 'owner_expired') return `${texts.ownerExpired} ${texts.contact(company)}`;
  if (rule === 'customer_required') return `${texts.noFurtherKey} ${texts.contact(company)}`;
  if (rule === 'adoption_required') return texts.adoptionRequired(company);
  if (rule === 'too_many_new_keys') return texts.tooManyNewKeys;
  if (rule === 'key_revoked') return texts.revoked;
  if (status === 0) return texts.noAnswer;
  if (status === 403) return texts.forbidden;
  if (status === 404) return texts.notFound;
  if (status === 429) return texts.busy;
  if (status === 503) return texts.unavailable;
  return message || texts.other;
}

// It may be said below the part of a dialog that is in sight.
export function show(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

interface Properties {
  problem: Problem | null;
  // Sends the same request again.
  again: () => void;
  // A change, of which it may be unknown whether it was saved.
  change?: boolean;
  // What to say if something other than the keys can't be read.
  unreadable?: string;
}

export function Trouble(of: Properties): ReactElement | null {
  const { problem, again, change } = of;
  const hasEnded = useShared(isOver);
  if (change && hasEnded) {
    return (
      <p ref={show} className="banner bad" role="alert">
        {text.session.ended}. {text.session.endedHelp}
      </p>
    );
  }
  if (!problem) return null;
  const isUnsure = change && problem.unknown;
  return (
    <div ref={show} className="banner bad" role="alert">
      <Icon name="warn" />
      <p>
        {isUnsure ? text.problem.unknown : sentence(problem, of)}
        {isUnsure && <span className="small">{text.problem.unknownHelp}</span>}
      </p>
      {(isUnsure || !change) && (
        <button type="button" onClick={again}>
          {isUnsure ? text.problem.sendAgain : text.actions.again}
        </button>
      )}
    </div>
  );
}
