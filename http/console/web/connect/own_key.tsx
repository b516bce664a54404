// Makes the key with which a gateway or an application checks the keys of one workspace.

import { useState, type ReactElement } from 'react';
import { Reveal } from '../parts/reveal';
import { Trouble } from '../parts/trouble';
import { useWriting } from '../reading';
import { may, session } from '../session';
import { text } from '../text';
import type { KeyAndToken } from '../types';
import { systemWorkspace } from '../workspaces';

const scope = 'keys:check';

interface Properties {
  slug: string;
  name: string;
  isFirst: boolean;
  onMade: (made: KeyAndToken) => void;
}

export function OwnKey({ slug, name, isFirst, onMade }: Properties): ReactElement {
  const [made, setMade] = useState<KeyAndToken | null>(null);
  const { busy, problem, write } = useWriting();
  if (session.value?.workspace || !may('keys:write') || !may(scope)) {
    return <p>{text.connectAskAdmin(scope)}</p>;
  }
  const create = async (): Promise<void> => {
    const resource = { kind: 'workspace', id: slug };
    const body = { name, environment: 'admin', scopes: [scope], resource };
    const path = `workspaces/${systemWorkspace}/keys`;
    setMade((await write<KeyAndToken>(path, { method: 'POST', body }))?.body ?? null);
  };
  const finish = (stored: KeyAndToken): void => {
    setMade(null);
    onMade(stored);
  };
  return (
    <div>
      <p className="muted">{text.connectOwnChecks}</p>
      <button type="button" className="beneath" disabled={busy} onClick={() => void create()}>
        {isFirst ? text.connectCreateOwn : text.connectCreateAnother}
      </button>
      <Trouble problem={problem} change again={() => void create()} />
      {made && <Reveal made={made} withoutTrial onDone={finish} />}
    </div>
  );
}
