// The keys of a pasted list, already selected, and the entries that matched none.

import { useEffect, useRef, useState, type ReactElement } from 'react';
import { CopyButton } from '../parts/copy';
import { More } from '../parts/more';
import { Trouble } from '../parts/trouble';
import { lastUseOf } from '../past';
import { useSelection } from '../selection';
import { may } from '../session';
import { useSorted } from '../sorting';
import { text } from '../text';
import type { Key, Workspace } from '../types';
import { Actions } from './actions';
import { ExportKeys } from './export_keys';
import { canChange, KeyTable, pageSize } from './key_table';
import { useLookup } from './lookup';
import type { Matches, Missing } from './pasted_text';

interface Properties {
  workspace: Workspace;
  matches: Matches<Key>;
  onLeave: () => void;
}

const orders = {
  name: (key: Key) => key.name ?? '',
  lastUsed: (key: Key) => Date.parse(lastUseOf(key) ?? '') || 0,
  expires: (key: Key) => (key.expiresAt ? Date.parse(key.expiresAt) : Number.MAX_VALUE),
};

export function PastedKeys({ workspace, matches, onLeave }: Properties): ReactElement {
  const { missing, repeated, ignored } = matches;
  const [keys, setKeys] = useState(matches.keys);
  const [shown, setShown] = useState(pageSize);
  const [sorted, sorting] = useSorted(keys, orders, '-lastUsed');
  const selection = useSelection<Key>((key) => key.id, keys);
  const { busy, problem, find } = useLookup(workspace.slug);
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    if (may('keys:write')) selection.set(keys.filter(canChange), true);
    heading.current?.focus();
  }, []);
  const again = async (): Promise<void> => {
    const known = await find(keys.map((key) => key.id));
    if (known) setKeys([...known.values()]);
  };
  const revoked = keys.length - keys.filter(canChange).length;
  const notes = [
    revoked && text.pasteRevoked(revoked),
    repeated && text.pasteRepeated(repeated),
    ignored && text.pasteIgnored(ignored),
  ];
  return (
    <>
      <div className="row key-summary">
        <h2 ref={heading} tabIndex={-1}>
          {text.pasteFound(keys.length)}
        </h2>
        <p className="muted">{notes.filter(Boolean).join(' ')}</p>
        <button type="button" className="end" onClick={onLeave}>
          {text.pasteLeave}
        </button>
        {keys.length > 0 && <ExportKeys workspace={workspace} rows={keys} />}
      </div>
      {missing.length > 0 && <NotFound missing={missing} workspace={workspace.name} />}
      <Trouble problem={problem} again={again} />
      {/* Before the rows, so that the keyboard needn't pass through all of them. */}
      <Actions
        {...{ workspace, selection }}
        matches={keys}
        total={keys.length - revoked}
        onChanged={again}
      />
      {keys.length > 0 && (
        <KeyTable
          keys={sorted?.slice(0, shown) ?? null}
          {...{ workspace, busy, sorting, selection }}
        />
      )}
      <More of={{ isWhole: shown >= keys.length, more: () => setShown(shown + pageSize) }} />
    </>
  );
}

function NotFound({ missing, workspace }: { missing: Missing[]; workspace: string }): ReactElement {
  const lines = missing.map(({ line, shown }) => `${text.pasteLine(line)}: ${shown}`).join('\n');
  return (
    <div className="banner warn note not-found">
      <div>
        <p role="alert">
          <strong>{text.pasteMissing(missing.length, workspace)}</strong>
          <span className="small">{text.pasteMissingHelp}</span>
        </p>
        <pre className="mono scrolls" tabIndex={0}>
          {lines}
        </pre>
      </div>
      <CopyButton text={lines} />
    </div>
  );
}
