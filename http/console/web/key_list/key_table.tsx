// The rows of the key list.

import type { ReactElement } from 'react';
import { KeyHint, LastUsed } from '../parts/old_system';
import { Scopes } from '../parts/scopes';
import { causeOf } from '../parts/status';
import { Table, type Column } from '../parts/table';
import { Status, When } from '../parts/words';
import { address, pastMoment } from '../routes';
import { scopesInForce } from '../scopes';
import type { Selection } from '../selection';
import { may } from '../session';
import type { Sorting } from '../sorting';
import { text } from '../text';
import type { Key, Workspace } from '../types';
import { useWeeksPages, Week, WeeksReader } from './week';

export const pageSize = 50;
export const canChange = (key: Key): boolean => key.status !== 'revoked';
const nameOf = (key: Key): string => key.name ?? text.keysErased;

interface Properties {
  workspace: Workspace;
  // Null while the first page loads.
  keys: Key[] | null;
  busy: boolean;
  sorting?: Sorting;
  selection: Selection<Key>;
}

export function KeyTable({ workspace, keys, busy, sorting, selection }: Properties): ReactElement {
  const pages = useWeeksPages(workspace.slug, (!pastMoment() && keys) || [], pageSize);
  const weeksOf = (row: number) => pages[Math.floor(row / pageSize)]?.answer;
  const week: Column<Key> = [
    text.keysWeek,
    'fit named',
    (key, row) => <Week id={key.id} answer={weeksOf(row)} />,
  ];
  const access = (key: Key): ReactElement => (
    <>
      <KeyHint of={key} />
      <span className="access">
        <span className="tag" title={text.keysEnvironment}>
          {key.environment}
        </span>{' '}
        <Scopes {...scopesInForce(key, workspace)} />
      </span>
    </>
  );
  return (
    <div className="key-rows">
      <Table
        caption={text.keysCaption(workspace.name)}
        items={keys}
        keyOf={(key) => key.id}
        {...{ busy, sorting, nameOf }}
        selection={may('keys:write') ? selection : undefined}
        canSelect={canChange}
        classOf={(key) => (/revoked|expired/.test(key.status) ? 'ended' : undefined)}
        mark={(_, row) => [weeksOf(row), workspace]}
        columns={[
          [text.keysName, 'c2 wide', nameCell, 'name'],
          [text.keysOwner, 'wide', ownerCell],
          [text.keysStatus, 'fit', healthCell],
          [text.keysKey, 'fit', access],
          pastMoment() ? undefined : week,
          [text.keysLastUsed, 'named time', (key) => <LastUsed of={key} />, '-lastUsed'],
          [text.newKeyExpires, 'named time', (key) => <When at={key.expiresAt} />, 'expires'],
        ]}
      />
      {pages.map(({ path, answer }, at) => (
        <WeeksReader key={path ?? at} {...{ path, answer }} />
      ))}
    </div>
  );
}

function nameCell(key: Key): ReactElement {
  return <a href={address('keys', key.id)}>{nameOf(key)}</a>;
}

function ownerCell({ workspace, owner, account, health }: Key): ReactElement | null {
  const name = owner ?? health?.account?.name;
  if (!name) return null;
  const ofOwner = address('customers', 'owner', { workspace, owner });
  return <a href={account ? address('customers', account) : ofOwner}>{name}</a>;
}

function healthCell(key: Key): ReactElement {
  return (
    <>
      <Status of={key} />
      <span className="cause">{causeOf(key)}</span>
    </>
  );
}
