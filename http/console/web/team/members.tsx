// The list of people, or of workloads.

import { useState, type ReactElement } from 'react';
import { usePages } from '../pages';
import { Empty } from '../parts/empty';
import { Export } from '../parts/export';
import { FilterBar } from '../parts/filter_bar';
import { Icon } from '../parts/icons';
import { More } from '../parts/more';
import { SearchField } from '../parts/search';
import { Table } from '../parts/table';
import { Trouble } from '../parts/trouble';
import { Warning } from '../parts/warning';
import { Status, When } from '../parts/words';
import { useReading, useWriting } from '../reading';
import { address } from '../routes';
import { SuspendDialog } from '../screens/key_dialogs';
import { hasWords } from '../search';
import { may, session } from '../session';
import { useSorted, type Sorting } from '../sorting';
import { announce } from '../store';
import { text } from '../text';
import type { Key, SsoStatus } from '../types';
import { memberCsv, memberOrders } from './columns';
import { ChangeRole, Invite } from './person_dialogs';
import { RoleOf, useRoles } from './roles';
import { WorkloadDialog } from './workload';

const step = 100;

export function Members({ arePeople }: { arePeople: boolean }): ReactElement {
  const all = usePages<Key>(arePeople ? 'people' : 'workloads', Infinity);
  const sso = useReading<SsoStatus>(arePeople ? 'sso' : null).body;
  const [search, setSearch] = useState('');
  const [shown, setShown] = useState(step);
  const [isAdding, setAdding] = useState(false);
  const matching = all.items
    .filter(({ id, name, owner, trust }) => hasWords(search, [id, name, owner, trust?.issuer]))
    .sort((a, b) => Number(a.status === 'revoked') - Number(b.status === 'revoked'));
  const [found, sorting] = useSorted(matching, memberOrders);
  const Adding = arePeople ? Invite : WorkloadDialog;
  const close = (): void => {
    setAdding(false);
    all.again();
  };
  const help = arePeople ? text.teamPeopleHelp : text.teamWorkloadsHelp;
  return (
    <>
      {sso?.enabled === false && (
        <Warning action={may('*') && <a href={address('team', 'sign-on')}>{text.teamSetUp}</a>}>
          {text.signOnOff}
        </Warning>
      )}
      {all.items.length > 0 && <p className="muted note">{help}</p>}
      <FilterBar>
        <SearchField label={text.teamSearch} value={search} onChange={setSearch} />
        {found.length > 0 && (
          <Export name={arePeople ? 'people' : 'workloads'} rows={found} columns={memberCsv} />
        )}
        {may('keys:write') && (
          <button type="button" className="primary" onClick={() => setAdding(true)}>
            <Icon name="plus" />
            {arePeople ? text.teamInvite : text.workloadNew}
          </button>
        )}
      </FilterBar>
      <Trouble problem={all.problem} again={all.again} />
      {found.length > 0 && (
        <MemberTable
          items={found.slice(0, shown)}
          {...{ arePeople, sorting }}
          onChanged={all.again}
        />
      )}
      {all.isWhole && !all.items.length && (
        <Empty title={arePeople ? text.teamNoPeople : text.teamNoWorkloads} help={help} />
      )}
      {all.items.length > 0 && !found.length && <p className="empty">{text.nothingMatches}</p>}
      <More of={{ isWhole: found.length <= shown, more: () => setShown(shown + step) }} />
      {isAdding && <Adding onClose={close} />}
    </>
  );
}

interface TableProperties {
  items: Key[];
  arePeople: boolean;
  sorting: Sorting;
  onChanged: () => void;
}

function MemberTable({ items, arePeople, sorting, onChanged }: TableProperties): ReactElement {
  const roles = useRoles();
  const [suspending, setSuspending] = useState<Key | null>(null);
  const [changing, setChanging] = useState<Key | null>(null);
  const { busy, problem, write } = useWriting();
  const resume = async (key: Key): Promise<void> => {
    if (!(await write(`keys/${key.id}:resume`, { method: 'POST', body: {} }))) return;
    announce(text.teamResumed(key.name ?? key.id));
    onChanged();
  };
  const action = (key: Key): ReactElement | null => {
    if (key.id === session.value?.key.id) return <span className="muted">{text.sessionsYou}</span>;
    if (!may('keys:write') || key.status === 'revoked') return null;
    const resumes = key.status === 'suspended';
    const label = resumes ? text.keyResume : text.keySuspend;
    const act = (): void => (resumes ? void resume(key) : setSuspending(key));
    return (
      <button aria-label={`${label} ${key.name ?? key.id}`} disabled={busy} onClick={act}>
        {label}
      </button>
    );
  };
  // The provider decides the role of everybody who wasn't invited.
  const role = (key: Key): ReactElement => {
    const name = <RoleOf roles={roles} scopes={key.scopes} />;
    const isInvited = arePeople && key.metadata?.invited;
    if (!isInvited || !may('keys:write') || key.status === 'revoked') return name;
    return (
      <button className="link" title={text.teamChangeRole} onClick={() => setChanging(key)}>
        {name}
      </button>
    );
  };
  const close = (): void => {
    setSuspending(null);
    setChanging(null);
    onChanged();
  };
  return (
    <>
      <Trouble problem={problem} change />
      <Table
        caption={arePeople ? text.teamPeople : text.teamWorkloads}
        items={items}
        sorting={sorting}
        keyOf={(key) => key.id}
        mark={() => [roles.body, busy, arePeople, onChanged]}
        classOf={(key) => (key.status === 'revoked' ? 'ended' : undefined)}
        columns={[
          [
            text.keysName,
            'c2 wide',
            (key) => <a href={address('keys', key.id)}>{key.name ?? text.keysErased}</a>,
            'name',
          ],
          [text.keysStatus, 'c3', (key) => <Status of={key} />],
          arePeople
            ? [text.teamEmail, 'wide', (key) => key.owner !== key.id && key.owner]
            : [text.teamIssuer, 'wide', (key) => key.trust?.issuer],
          [text.adminsRole, 'wide named', role],
          [text.screens.workspaces, 'c2 named', (key) => key.resource?.id ?? text.adminsEverywhere],
          [text.teamLastSignIn, 'c2 named', (key) => <When at={key.lastUsedAt} />, '-lastUsed'],
          [null, 'c3 fit action', action],
        ]}
      />
      {changing && <ChangeRole item={changing} onClose={close} />}
      {suspending && <SuspendDialog item={suspending} onClose={close} />}
    </>
  );
}
