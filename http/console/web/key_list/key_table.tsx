// The rows of the key list.

import { useMemo, type ReactElement } from 'react';
import { Scopes } from '../parts/scopes';
import { causeOf } from '../parts/status';
import { Table, type Column } from '../parts/table';
import { Hint, Status, When } from '../parts/words';
import { address, pastMoment } from '../routes';
import { scopesInForce } from '../scopes';
import type { Selection } from '../selection';
import { may } from '../session';
import type { Sorting } from '../sorting';
import { text } from '../text';
import type { Key, Workspace } from '../types';
import { Week, weekPath } from './week';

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

// For each row, the path that reads the weeks of its page. Only new pages cost anything.
function useWeekPaths(workspace: string, keys: Key[]): (row: number) => string | null {
  const pages = useMemo((): { keys: Key[]; path: string | null }[] => [], [workspace]);
  for (let at = 0; at * pageSize < keys.length; at++) {
    const page = keys.slice(at * pageSize, (at + 1) * pageSize);
    if (page.every((key, index) => key === pages[at]?.keys[index])) continue;
    pages[at] = { keys: page, path: weekPath(workspace, page) };
  }
  return (row) => pages[Math.floor(row / pageSize)].path;
}

export function KeyTable({ workspace, keys, busy, sorting, selection }: Properties): ReactElement {
  const pathOf = useWeekPaths(workspace.slug, keys ?? []);
  const week: Column<Key> = [
    text.keysWeek,
    'fit named',
    (key, row) => <Week id={key.id} path={pathOf(row)} />,
  ];
  const access = (key: Key): ReactElement => (
    <>
      <Hint hint={key.hint} />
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
        mark={(_, row) => [pathOf(row), workspace]}
        columns={[
          [text.keysName, 'c2 wide', nameCell, 'name'],
          [text.keysOwner, 'wide', ownerCell],
          [text.keysStatus, 'fit', healthCell],
          [text.keysKey, 'fit', access],
          pastMoment() ? undefined : week,
          [text.keysLastUsed, 'named time', (key) => <When at={key.lastUsedAt} />, '-lastUsed'],
          [text.newKeyExpires, 'named time', (key) => <When at={key.expiresAt} />, 'expires'],
        ]}
      />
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
