// What qualifies a scope: the wildcard that it is left of, an administrator's workspaces, and what
// the ledger can't know.

import type { ReactElement } from 'react';
import { text } from '../text';

interface Notes {
  heldScope?: string;
  boundTo?: string[];
  unknown?: string;
}

export function AccessNotes(of: Notes): ReactElement {
  const doubt = of.unknown === 'claims_not_seen' ? text.auditClaimsUnseen : text.auditClaimsOld;
  const held = of.heldScope && text.auditHolds(of.heldScope);
  const notes = [held, of.boundTo?.join(', '), of.unknown && doubt].filter(Boolean).join(' · ');
  return <>{notes && <div className="muted small">{notes}</div>}</>;
}
