// The page of a customer, or of an account that is none.

import { useCallback, useEffect, useState, type ReactElement } from 'react';
import { query } from '../api';
import { RecentChecks } from '../checks/recent_checks';
import { EraseDialog } from '../data/erase';
import { usePages } from '../pages';
import { Trouble } from '../parts/trouble';
import { Status } from '../parts/words';
import { useReading, useRefresh } from '../reading';
import { address, pastMoment, replace } from '../routes';
import type { RefusalCauses } from '../schema';
import { EditMetadata } from '../screens/edit_metadata';
import { History } from '../screens/history';
import { KeyFacts } from '../screens/key_facts';
import { SharedBy, sharedKeyOf } from '../screens/shared_account';
import { may } from '../session';
import { CustomerStatements, ErasedStatements } from '../statements/statements';
import { text } from '../text';
import type { Key, Workspace } from '../types';
import { useWorkspaceOf } from '../workspaces';
import { Adopt } from './adopt';
import { Closed, NextPlan, NotACustomer } from './banners';
import { Causes, causesPath } from './causes';
import { ChangePlan } from './change_plan';
import { CloseAccount } from './close';
import { EditCustomer } from './customer_form';
import { CustomerKeys } from './customer_keys';
import { CustomerHead, type Action } from './head';
import { health, keysPath } from './keys_of';
import { CustomerMeters } from './meters';
import { customerName } from './record';
import { RemedyDialog, type Remedy } from './remedy';
import { StackedUsage } from './stacked_usage';
import { SuspendOrResume } from './suspend';

interface Properties {
  id: string;
  workspace: Workspace;
  // The dialog that somebody wanted when they made a customer of an owner.
  then: string | null;
}

function actionsOf(account: Key): Action[] {
  const { customerSince, closedAt, owner } = account;
  if (closedAt) return customerSince && owner ? ['reopen', 'erase'] : ['erase'];
  const pause = account.suspendedAt ? 'resume' : 'suspend';
  // An account that the portal created follows the plan of its keys.
  if (sharedKeyOf(account)) return [pause];
  return ['plan', pause, 'close', 'erase', ...(owner && !customerSince ? ['adopt' as const] : [])];
}

function useCustomer(id: string, slug: string) {
  const record = useReading<Key>(`keys/${encodeURIComponent(id)}${query({ health: health() })}`);
  const { body } = record;
  const item = body?.origin === 'account' && body.workspace === slug ? body : null;
  const subject = { account: id };
  const keys = usePages<Key>(item && keysPath(slug, subject), 20);
  const causes = useReading<RefusalCauses>(
    item && !pastMoment() ? causesPath(slug, subject) : null,
  );
  useWorkspaceOf(body?.workspace);
  useEffect(() => {
    if (body && body.origin !== 'account') replace(address('keys', id));
  }, [body, id]);
  const again = useCallback(() => {
    record.again();
    keys.again();
    causes.again();
  }, [record.again, keys.again, causes.again]);
  return { item, subject, keys, causes, again, problem: record.problem };
}

export function Customer({ id, workspace, then }: Properties): ReactElement {
  const { slug } = workspace;
  const { item, subject, keys, causes, again, problem } = useCustomer(id, slug);
  const owner = item?.owner ?? null;
  const [open, setOpen] = useState(/^(plan|suspend)$/.test(then ?? '') ? then : null);
  const [remedy, setRemedy] = useState<Remedy | null>(null);
  useRefresh(again, !open && !remedy && !problem && !causes.busy && !pastMoment(), 15);
  const onClose = (): void => {
    if (then) replace(address('customers', id));
    setOpen(null);
    setRemedy(null);
    again();
  };
  const name = item ? customerName(item) : text.customerOne;
  const isOpen = !item?.closedAt;
  return (
    <main className="customer" aria-busy={!item && !problem}>
      <CustomerHead
        {...{ name, workspace: slug }}
        owner={isOpen ? owner : null}
        badge={item && <Status of={item} />}
        actions={item ? actionsOf(item) : []}
        onAction={setOpen}
      />
      <Trouble problem={problem} again={again} />
      {item && (
        <>
          <SharedBy account={item} />
          {item.closedAt && <Closed at={item.closedAt} />}
          {!pastMoment() && isOpen && (
            <Causes reading={causes} account={item} onRemedy={setRemedy} />
          )}
          <NextPlan {...{ item, again }} />
          <NotACustomer item={item} />
          <div className="columns">
            <KeyFacts
              {...{ item, workspace }}
              onOpen={may('keys:write') ? (kind) => setRemedy({ kind, id }) : undefined}
              onMetadata={() => setOpen('metadata')}
            />
            {/* An erasure changes the names in all of these. */}
            <div className="sections" key={name}>
              <CustomerMeters item={item} />
              {!pastMoment() && <StackedUsage workspace={slug} subject={subject} />}
              {!pastMoment() && item.customerSince && owner && (
                <CustomerStatements {...{ owner, workspace }} />
              )}
              {!pastMoment() && item.customerSince && !owner && (
                <ErasedStatements {...{ item, workspace }} />
              )}
              <CustomerKeys {...{ subject, owner, keys, workspace: slug }} account={item} />
              {!pastMoment() && may('events:read') && <RecentChecks key={id} of={item} />}
              {may('events:read') && <History id={id} seq={item.seq} isAccount />}
            </div>
          </div>
          <ActionDialog {...{ open, item, onClose }} />
          {remedy && <RemedyDialog {...remedy} {...{ workspace, onClose }} />}
        </>
      )}
    </main>
  );
}

interface DialogProperties {
  open: string | null;
  item: Key;
  onClose: () => void;
}

function ActionDialog({ open, ...shared }: DialogProperties): ReactElement | null {
  const { item, onClose } = shared;
  const { id, workspace, owner } = item;
  switch (open) {
    case 'plan':
      return <ChangePlan {...shared} />;
    case 'suspend':
    case 'resume':
      return <SuspendOrResume action={open} {...shared} />;
    case 'close':
      return <CloseAccount {...shared} />;
    case 'reopen':
      return <EditCustomer {...shared} />;
    case 'metadata':
      return <EditMetadata {...shared} />;
    case 'adopt':
      return owner ? <Adopt {...{ workspace, owner, onClose }} onAdopted={onClose} /> : null;
    case 'erase':
      return <EraseDialog subject={{ account: id }} name={customerName(item)} onClose={onClose} />;
    default:
      return null;
  }
}
