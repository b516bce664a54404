// One key, person or workload: what it may do, its secrets, its use, and its history.

import { useEffect, useState, type ReactElement } from 'react';
import { query } from '../api';
import { RecentChecks } from '../checks/recent_checks';
import { health } from '../customers/keys_of';
import { RemedyDialog, type Remedy } from '../customers/remedy';
import { useName } from '../names';
import { Icon } from '../parts/icons';
import { Reveal } from '../parts/reveal';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { Status } from '../parts/words';
import { useReading, useRefresh, useWriting } from '../reading';
import { address, pastMoment, replace } from '../routes';
import { may } from '../session';
import { isIdentity, signInOf } from '../sign_ins';
import { announce } from '../store';
import { ChangeRole } from '../team/person_dialogs';
import { Trust, WorkloadDialog } from '../team/workload';
import { text } from '../text';
import type { Key, KeyAndToken, Workspace } from '../types';
import { systemWorkspace, useWorkspaceOf } from '../workspaces';
import { EditKey } from './edit_key';
import { EditMetadata } from './edit_metadata';
import { Why } from './explanation';
import { History } from './history';
import { RevokeDialog, RotateDialog, SuspendDialog } from './key_dialogs';
import { mayOffboard } from './offboarding';
import { KeyFacts } from './key_facts';
import { RetireDialog, Secrets } from './secrets';
import { UnitsDialog, type UnitsKind } from './units_dialog';
import { UsageChart } from './usage';

type Edited = 'edit' | 'metadata' | 'trust';
type Open = 'rotate' | 'retire' | 'suspend' | 'revoke' | UnitsKind | Edited;

function listOf(key: Key | null): [href: string, name: string] {
  const fields = { workspace: key?.workspace };
  if (key?.origin === 'person') return [address('team'), text.teamPeople];
  if (key?.origin === 'workload') return [address('team', 'workloads'), text.teamWorkloads];
  if (key?.workspace === systemWorkspace) return [address('admins'), text.screens.admins];
  return [address('keys', '', fields), text.keysTitle];
}

export function KeyScreen({ id }: { id: string }): ReactElement {
  const path = `keys/${encodeURIComponent(id)}${query({ health: health() })}`;
  const { body, problem, again } = useReading<Key>(path);
  const isAccount = body?.origin === 'account';
  const key = isAccount ? null : body;
  useEffect(() => {
    if (isAccount) replace(address('customers', id));
  }, [isAccount, id]);
  const workspace = useReading<Workspace>(key && `workspaces/${key.workspace}`).body;
  useWorkspaceOf(key?.workspace);
  const [open, setOpen] = useState<Open | null>(null);
  const [made, setMade] = useState<KeyAndToken | null>(null);
  const [whySince, setWhySince] = useState('');
  const [remedy, setRemedy] = useState<Remedy | null>(null);
  const resuming = useWriting();
  // An open dialog goes on showing the key that it was opened for.
  useRefresh(again, open === null && !problem && !pastMoment());

  const hasToken = !isIdentity(key);
  const isFromProvider = key?.origin === 'person' && !key.metadata?.invited;
  const Edit = key?.origin === 'person' ? ChangeRole : EditKey;
  const [list, listName] = listOf(key);
  const name = useName(key) ?? text.keysErased;
  const close = (): void => {
    setOpen(null);
    setRemedy(null);
    again();
  };
  const resume = async (): Promise<void> => {
    if (!(await resuming.write(`keys/${id}:resume`, { method: 'POST', body: {} }))) return;
    announce((hasToken ? text.keyResumed : text.teamResumed)(name));
    again();
  };
  const isOver = key?.status === 'revoked';
  const mayRevoke = may('keys:write') && !isOver;
  // Sessions and sign-in links can only be revoked.
  const mayChange = mayRevoke && !signInOf(key);
  return (
    <main aria-busy={!key && !problem}>
      <a className="back" href={list}>
        <Icon name="left" />
        {listName}
      </a>
      <header className="head">
        <Title>{key ? name : text.keysKey}</Title>
        {key && <Status of={key} />}
        {key && (mayRevoke || mayOffboard(key)) && (
          <div className="row end">
            {mayChange && (
              <>
                {hasToken && (
                  <button type="button" className="primary" onClick={() => setOpen('rotate')}>
                    {text.keyRotate}
                  </button>
                )}
                {key.status === 'suspended' ? (
                  <button type="button" onClick={() => void resume()} disabled={resuming.busy}>
                    {text.keyResume}
                  </button>
                ) : (
                  <button type="button" onClick={() => setOpen('suspend')}>
                    {text.keySuspend}
                  </button>
                )}
              </>
            )}
            <button type="button" className="danger" onClick={() => setOpen('revoke')}>
              {isOver ? text.offboardRest : text.keyRevoke}
            </button>
          </div>
        )}
      </header>
      {isFromProvider && !isOver && <p className="muted">{text.teamFromProvider}</p>}
      <Trouble problem={problem} again={again} />
      {key && (
        <>
          <Trouble problem={resuming.problem} change again={() => void resume()} />
          <div className="columns">
            <div className="sections">
              {key.trust && (
                <Trust item={key} onEdit={mayChange ? () => setOpen('trust') : undefined} />
              )}
              {hasToken && (
                <Secrets
                  secrets={key.secrets}
                  isOver={isOver}
                  onRetire={mayChange ? () => setOpen('retire') : undefined}
                />
              )}
              {hasToken && !pastMoment() && (
                <UsageChart of={`keys/${key.id}`} secrets={key.secrets} onWhy={setWhySince} />
              )}
              {hasToken && !pastMoment() && may('events:read') && (
                <RecentChecks key={key.id} of={key} />
              )}
              {may('events:read') && <History id={key.id} seq={key.seq} />}
            </div>
            <KeyFacts
              item={key}
              workspace={workspace}
              onOpen={mayChange && !isFromProvider ? setOpen : undefined}
              onMetadata={() => setOpen('metadata')}
            />
          </div>
          {open === 'rotate' && (
            <RotateDialog
              item={key}
              onClose={close}
              onRotated={(next) => {
                setMade(next);
                close();
              }}
            />
          )}
          {open === 'retire' && <RetireDialog item={key} onClose={close} />}
          {whySince && !remedy && (
            <Why item={key} since={whySince} onRemedy={setRemedy} onClose={() => setWhySince('')} />
          )}
          {remedy && <RemedyDialog {...remedy} workspace={workspace} onClose={close} />}
          {open === 'suspend' && <SuspendDialog item={key} onClose={close} />}
          {open === 'revoke' && (
            <RevokeDialog
              item={{ ...key, name: key.name && name }}
              onClose={close}
              onSuspend={() => setOpen('suspend')}
            />
          )}
          {open === 'edit' && <Edit item={key} workspace={workspace} onClose={close} />}
          {open === 'metadata' && <EditMetadata item={key} onClose={close} />}
          {open === 'trust' && <WorkloadDialog item={key} onClose={close} />}
          {(open === 'credit' || open === 'withdraw' || open === 'refund') && (
            <UnitsDialog kind={open} item={key} onClose={close} />
          )}
          {made && <Reveal made={made} onDone={() => setMade(null)} />}
        </>
      )}
    </main>
  );
}
