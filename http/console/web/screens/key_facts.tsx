// What is set for a key or account, beside its history.

import type { ReactElement } from 'react';
import { useKey } from '../names';
import { Facts } from '../parts/facts';
import { LastUsed, OldSystem } from '../parts/old_system';
import { Scopes } from '../parts/scopes';
import { KeyLink } from '../parts/subject';
import { When } from '../parts/words';
import { meterWords, usePlanOf } from '../plans/known_plans';
import { useReading } from '../reading';
import { address } from '../routes';
import { scopeLimit, scopesInForce, withheldFrom, withinLimit } from '../scopes';
import { claimOf, signInOf } from '../sign_ins';
import { roleName, roleWith, useRoles } from '../team/roles';
import { text } from '../text';
import { date } from '../text/formats';
import type { Key, Workspace } from '../types';
import { systemWorkspace } from '../workspaces';
import { LostUnits } from './lost_units';
import { quotaOf, QuotaUsed, rateLimitOf, rateLimitText } from './quota';
import { metersFor, type UnitsKind } from './units_dialog';

interface Properties {
  item: Key;
  workspace: Workspace | null;
  // Missing if it can't be changed.
  onOpen?: (dialog: 'edit' | UnitsKind) => void;
  onMetadata?: () => void;
}

export function KeyFacts({ item, workspace, onOpen, onMetadata }: Properties): ReactElement {
  const { owner, account, resource, plan, billingAnchor } = item;
  const quota = quotaOf(item);
  const rate = rateLimitOf(item, workspace);
  const terms = usePlanOf(item.workspace, plan);
  const planName = terms?.name ?? plan ?? text.planNone;
  const isAdmin = item.workspace === systemWorkspace;
  // A record of the past has no health, and today's leases say nothing about it.
  const hasLeases = !!quota?.lease && !!item.health && !isAdmin;
  const role = roleWith(useRoles(isAdmin), item.scopes);
  const isKey = item.origin !== 'account';
  const isFree =
    isKey && workspace?.environments.find((one) => one.name === item.environment)?.free;
  const isPerson = item.origin === 'person';
  // The key's health tells when the account's meter has moved, so the account needs no polling.
  const share = item.health?.account?.quota;
  const moved = share ? `?health=true#${share.used}/${share.total}` : '';
  const { body } = useReading<Key>(account ? `keys/${account}${moved}` : null);
  const payer = body?.id === account ? body : null;
  const [ofResource, ofPlan] = [scopeLimit(workspace, resource?.kind), item.limits?.scopes];
  // Only lists of keys have `limitedTo`.
  const limitedTo = [ofPlan, payer?.limits?.scopes].reduce<string[] | undefined>(
    (both, one) => (one ? withinLimit(one, both) : both),
    ofResource,
  );
  const inForce = scopesInForce({ ...item, limitedTo }, workspace);
  const withheld = withheldFrom({ ...item, limitedTo }, ofResource);
  const emptyIsAll = workspace || isAdmin ? inForce.emptyIsAll : undefined;
  const signIn = signInOf(item);
  const claim = claimOf(item, useKey(signIn?.admin));
  return (
    <aside aria-label={text.historyDetails}>
      <Facts
        of={[
          signIn && [text.sessionsOf, <KeyLink id={signIn.admin} />],
          claim !== null && [text.sessionsWho, claim],
          isPerson && owner !== item.id && [text.teamEmail, owner],
          owner !== null && !signIn && !isPerson && [
            item.customerSince ? text.customerId : text.keysOwner,
            isKey && !isAdmin ? (
              <a href={address('customers', 'owner', { workspace: item.workspace, owner })}>
                {owner}
              </a>
            ) : (
              owner
            ),
          ],
          isKey && !isAdmin && [text.keysEnvironment, item.environment],
          isFree && [text.workspacesFree, text.workspacesFreeHelp],
          isAdmin && !!role && [text.adminsRole, roleName(role)],
          isKey && [text.keysScopes, <HeldScopes of={inForce.of} emptyIsAll={emptyIsAll} />],
          !isKey && ofPlan && [text.keysScopes, <HeldScopes of={ofPlan} emptyIsAll={false} />],
          !!withheld && [meterWords.withheld, withheld],
          (isKey || !!item.expiresAt) && [text.newKeyExpires, <When at={item.expiresAt} />],
          (!isKey || !!plan) && [text.planOne, <strong>{planName}</strong>],
          !item.closedAt && quota && [text.keyQuota, <QuotaUsed of={item} />],
          hasLeases && [text.quotaLost, <LostUnits id={item.id} mayChange={!!onOpen} />],
          !!billingAnchor && [text.planBillingDate, date(`${billingAnchor}T12:00`)],
          (rate || !item.limits?.namedLimits) && [
            text.keyRateLimit,
            account && !rate ? text.keyNoOwnLimit : rateLimitText(rate),
          ],
          terms?.keyRateLimit && [text.planKeyRate, rateLimitText(terms.keyRateLimit)],
          !!account && [text.customerOne, <Account id={account} of={item} body={payer} />],
          isKey && [text.newKeyAddresses, item.allowedIps.join(', ') || text.keyAnywhere],
          item.allowedOrigins && [text.keyOrigins, item.allowedOrigins.join(', ')],
          isKey && resource && !signIn && [text.keyResource, `${resource.kind}/${resource.id}`],
          Object.keys(item.metadata ?? {}).length > 0 && [
            text.keyMetadata,
            <pre className="code">{JSON.stringify(item.metadata, null, 2)}</pre>,
          ],
          !!item.oldHash && [text.keyOldHash, item.oldHash],
          !!item.beforeImport?.hint && [
            text.keyOldHint,
            <>
              <span className="mono">{item.beforeImport.hint}</span>
              <OldSystem />
            </>,
          ],
          isKey && [text.keysLastUsed, <LastUsed of={item} />],
          !!item.beforeImport?.createdAt && [
            text.keyCreated,
            <>
              <When at={item.beforeImport.createdAt} />
              <OldSystem />
            </>,
          ],
          [item.beforeImport ? text.keyImported : text.keyCreated, <When at={item.createdAt} />],
          [text.keyId, <span className="mono">{item.id}</span>],
        ]}
      />
      {onOpen && (
        <div className="row">
          {!item.closedAt && (
            <button type="button" onClick={() => onOpen('edit')}>
              {text.actionsEdit}
            </button>
          )}
          {onMetadata && !isAdmin && !item.closedAt && (
            <button type="button" onClick={onMetadata}>
              {text.metadataOpen}
            </button>
          )}
          {unitsKindsOf(item).map((kind) => (
            <button key={kind} type="button" onClick={() => onOpen(kind)}>
              {text.unitsActions[kind]}…
            </button>
          ))}
        </div>
      )}
    </aside>
  );
}

// A closed customer's bill can still be corrected.
function unitsKindsOf(item: Key): UnitsKind[] {
  const quota = item.closedAt ? null : quotaOf(item);
  const kinds = (['credit', 'withdraw'] as const).filter((kind) => metersFor(kind, item).length);
  if (item.customerSince) return [...kinds, 'charge', 'refund'];
  const mayRefund = item.workspace !== systemWorkspace && (item.origin !== 'account' || quota);
  return mayRefund ? [...kinds, 'refund'] : kinds;
}

function HeldScopes({ of, emptyIsAll }: { of: string[]; emptyIsAll?: boolean }): ReactElement {
  if (!of.length || of.includes('*')) return <Scopes {...{ of, emptyIsAll }} />;
  return (
    <ul>
      {of.map((scope) => (
        <li key={scope}>
          <code>{scope}</code>
        </li>
      ))}
    </ul>
  );
}

// The account's limits apply to the key too, so they may be the ones that refuse it.
function Account({ id, of, body }: { id: string; of: Key; body: Key | null }): ReactElement {
  const rate = body && rateLimitOf(body, null);
  const keyRate = usePlanOf(of.workspace, body?.plan)?.keyRateLimit;
  return (
    <>
      <p>
        <a href={address('customers', id)}>{body?.name ?? body?.owner ?? id}</a>
      </p>
      {body && <QuotaUsed of={body} />}
      {rate && <p>{`${text.keyRateLimit}: ${rateLimitText(rate)}`}</p>}
      {keyRate && <p>{`${text.planKeyRate}: ${rateLimitText(keyRate)}`}</p>}
    </>
  );
}
