// What a proved event says, in the form in which the API describes events. Everything here comes
// from the bytes that were verified, or was disclosed for them.

import type { LedgerEvent } from '../types';
import type { Struct } from './entry';
import { formatKeyId, type ProvedEvent } from './key_proof';

// In the order of the bits in KeyChanged, and of the pointers in Settings.
const settings = [
  'name',
  'owner',
  'metadata',
  'expiresAt',
  'rateLimit',
  'quota',
  'allowedIps',
  'resource',
  'notBefore',
  'account',
  'allowedOrigins',
  'trust',
  'plan',
  'billingAnchor',
  'customerSince',
  'closedAt',
  'quotaOverride',
  'nextPlan',
  'nextPlanAt',
  'namedLimits',
  'overageCaps',
];
const texts = ['plan', 'billingAnchor', 'nextPlan'];
const moments = ['expiresAt', 'notBefore', 'customerSince', 'closedAt', 'nextPlanAt'];

const origins = ['mint', 'import', 'account', 'person', 'workload'];

const toTime = (milliseconds: bigint): string => new Date(Number(milliseconds)).toISOString();

function resourceIn(of: Struct): { kind: string; id: string } | null {
  return of.text(0) ? { kind: of.text(0), id: of.text(1) } : null;
}

function changesIn({ body, disclosed }: ProvedEvent): Record<string, unknown> {
  const changed = settings.filter((_, bit) => body.bits(0, bit, 1) === 1);
  const valuesOf = (suffix: string, from: Struct): object =>
    Object.fromEntries(
      changed.map((name) => {
        const pointer = settings.indexOf(name);
        if (texts.includes(name)) return [name, from.text(pointer) || null];
        if (!moments.includes(name)) return [name, disclosed.get(name + suffix) ?? null];
        const time = from.struct(pointer).word(0);
        return [name, time ? toTime(time) : null];
      }),
    );
  return { before: valuesOf('Before', body.struct(0)), after: valuesOf('', body.struct(1)) };
}

function dataOf(event: ProvedEvent): Record<string, unknown> {
  const { body, disclosed } = event;
  switch (event.type) {
    case 'KeyCreated':
      return {
        name: disclosed.get('name') ?? null,
        owner: disclosed.get('owner') ?? null,
        origin: origins[body.number(0)],
        environment: body.text(1),
        hint: body.text(3),
        scopes: body.texts(4),
        resource: resourceIn(body.struct(5)),
        ...(body.text(7) ? { oldHash: body.text(7).split('$')[0] } : {}),
      };
    case 'KeyScoped':
      return { before: { scopes: body.texts(0) }, after: { scopes: body.texts(1) } };
    case 'KeyChanged':
      return changesIn(event);
    case 'KeyCredited':
      return {
        units: body.number(0) - body.number(1),
        ...(body.text(0) ? { meter: body.text(0) } : {}),
      };
    case 'KeyRotated':
      return {
        secretVersion: body.number(0),
        olderValidUntil: toTime(body.word(1)),
        hint: body.text(1),
      };
    default:
      return {};
  }
}

// The event proves who acted, but the name belongs to that person's own history.
function identityIn(of: Struct): Pick<LedgerEvent['actor'], 'identity'> {
  const kind = origins[of.number(2)];
  if (kind !== 'person' && kind !== 'workload') return {};
  return { identity: { id: formatKeyId(of.key(0)), kind, name: null } };
}

export function toLedgerEvent(event: ProvedEvent): LedgerEvent {
  const { seq, type, revision, actor, disclosed } = event;
  return {
    seq,
    type,
    revision,
    time: new Date(event.time).toISOString(),
    workspace: event.event.text(0),
    stream: event.key === undefined ? 'uses' : formatKeyId(event.key),
    actor: {
      kind: actor === undefined ? 'system' : 'admin_key',
      id: actor === undefined ? null : formatKeyId(actor),
      address: disclosed.get('actorAddress') ?? null,
      ...identityIn(event.event.struct(7)),
    },
    requestId: event.event.text(2) || null,
    reason: disclosed.get('reason') ?? null,
    data: dataOf(event),
  };
}
