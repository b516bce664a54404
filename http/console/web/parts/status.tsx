// The state of a key or an account. It is green only if nothing is known to stand in its way.

import type { ReactElement } from 'react';
import type { QuotaShare } from '../schema';
import { text } from '../text';
import { capital, relative } from '../text/formats';
import type { Key } from '../types';

const soon = 7 * 24 * 3600e3;

// A look is named after the status that has it: `revoked` is red, and `expiring` is amber.
type Badge = [look: string, label: string | undefined];

// The share's own `percent` counts the overage as room.
function nearText(share?: QuotaShare): string {
  const { used = 0, included, percent } = share ?? {};
  if (included && used > included) return text.healthInOverage;
  return text.keysQuotaFrom(`${included ? Math.floor((100 * used) / included) : percent}`);
}

function healthBadge({ health }: Key): Badge | null {
  switch (health?.state) {
    case 'revoked_tried':
      return ['revoked', text.keysFlags.revokedTried?.[0]];
    case 'quota_used_up':
    case 'account_quota_used_up':
      return ['revoked', text.healthUsedUp];
    case 'refused':
      return ['revoked', text.keysFlags.refused?.[0]];
    case 'quota_near':
      return ['expiring', nearText(health.quota)];
    case 'account_quota_near':
      return ['expiring', nearText(health.account?.quota)];
    case 'old_secret_in_use':
      return ['expiring', text.keysFlags.oldSecretInUse?.[0]];
    default:
      return null;
  }
}

function statusBadge(key: Key): Badge {
  if (key.status !== 'active') return [key.status, text.statuses[key.status]];
  if (key.accountClosedAt) return ['revoked', text.healthAccountClosed];
  if (key.accountSuspendedAt) return ['suspended', text.healthAccountSuspended];
  if (key.accountExpiredAt) return ['expired', text.healthAccountExpired];
  if (key.origin === 'person' && !key.metadata?.subject) return ['expired', text.teamInvitation];
  if (key.expiresAt && Date.parse(key.expiresAt) - Date.now() < soon) {
    return ['expiring', text.statusEnds(relative(key.expiresAt))];
  }
  return ['active', text.statuses.active];
}

export function causeOf({ health }: Key): string | undefined {
  if (health?.state.startsWith('quota')) return health.quota?.limitName;
  if (health?.state.startsWith('account_quota')) {
    const name = health.account?.quota?.limitName;
    return name ? `${text.healthOfAccount}: ${name}` : text.healthOfAccount;
  }
  const outcome = health?.state === 'refused' && text.keyOutcomes[health.refusal?.code ?? ''];
  return outcome ? capital(outcome) : undefined;
}

export function Status({ of }: { of: Key }): ReactElement {
  if (of.closedAt) return <span className="status expired">{text.customerClosed}</span>;
  const [look, label] = healthBadge(of) ?? statusBadge(of);
  return (
    <span className={`status ${look}`} title={causeOf(of)}>
      {label}
    </span>
  );
}
