// The screens for keys: the list, a new key, one key, and the accounts.

import { useEffect, useState, type ReactElement } from 'react';
import { asProblem, type Problem } from '../api';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { address, type ScreenProperties } from '../routes';
import { may } from '../session';
import { useShared } from '../store';
import * as text from '../text';
import { chosen, readWorkspaces, workspaces } from '../workspaces';
import { Accounts } from './accounts';
import { KeyScreen } from './key';
import { KeyList } from './key_list';
import { NewKey } from './new_key';

export function Keys({ id, query }: ScreenProperties): ReactElement {
  const all = useShared(workspaces);
  const [problem, setProblem] = useState<Problem | null>(null);
  const load = (): void => {
    setProblem(null);
    readWorkspaces().catch((error) => {
      setProblem(asProblem(error));
    });
  };
  useEffect(load, []);

  if (id && id !== 'new' && id !== 'accounts') return <KeyScreen id={id} />;
  const workspace = all && chosen(all, query.get('workspace'));
  if (workspace) {
    if (id === 'accounts') return <Accounts key={workspace.slug} workspace={workspace} />;
    return id === 'new' ? (
      <NewKey key={workspace.slug} workspace={workspace} account={query.get('account') ?? ''} />
    ) : (
      <KeyList key={workspace.slug} workspace={workspace} all={all} query={query} />
    );
  }
  return (
    <main aria-busy={!all && !problem}>
      <Title>{text.keysTitle}</Title>
      <Trouble problem={problem} again={load} />
      {all && (
        <section className="empty">
          <h2>{text.workspacesEmpty}</h2>
          <p>{text.keysNoWorkspace}</p>
          {may('workspaces:write') && (
            <a className="button primary" href={address('workspaces', 'new')}>
              {text.workspacesCreate}
            </a>
          )}
        </section>
      )}
    </main>
  );
}
