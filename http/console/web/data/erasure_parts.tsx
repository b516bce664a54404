// What an erasure takes, what it leaves, and how far each node is.

import { useEffect, useState, type ReactElement } from 'react';
import { call } from '../api';
import { Export } from '../parts/export';
import { Facts } from '../parts/facts';
import type { Erasure, ErasureNode, RemainingValue } from '../schema';
import { may } from '../session';
import { text } from '../text';
import { number } from '../text/formats';
import type { Key } from '../types';
import './data.css';

interface Properties {
  of: Erasure;
}

export function Amounts({ of }: Properties): ReactElement {
  return (
    <Facts
      className="across"
      of={[
        [text.erasuresKeys, number(of.keys)],
        [text.erasuresAccounts, number(of.accounts ?? 0)],
        [text.erasuresValues, number(of.values ?? 0)],
      ]}
    />
  );
}

// These are out of reach, and their disks may still hold the data.
const unreached = (of: Erasure): ErasureNode[] => [...(of.absentEdges ?? []), ...of.removedNodes];

export function ErasureState({ of }: Properties): ReactElement {
  if (!of.finished) {
    const done = of.nodes.filter((node) => node.finished).length;
    return <span className="status expiring">{text.eraseProgress(done, of.nodes.length)}</span>;
  }
  const { length } = unreached(of);
  if (length > 0) return <span className="status revoked">{text.eraseDisksLeft(length)}</span>;
  return <span className="status active">{text.eraseFinished}</span>;
}

export function Nodes({ of }: Properties): ReactElement {
  const stateOf = (node: ErasureNode): [look: string, words: string] => {
    if (node.finished) return ['active', text.eraseNodeDone];
    const isGone = unreached(of).some(({ id }) => id === node.id);
    return isGone ? ['revoked', text.eraseNodeGone] : ['expiring', text.eraseNodeWaiting];
  };
  return (
    <ul className="rows" aria-label={text.eraseNodes}>
      {[...of.nodes, ...of.removedNodes].map((node) => {
        const [look, words] = stateOf(node);
        return (
          <li key={node.id}>
            <span title={node.id}>{node.api || text.eraseNode(node.id)}</span>
            <span className={`status ${look}`}>{words}</span>
          </li>
        );
      })}
      {of.feedCopies?.map(({ groupId, name }) => (
        <li key={groupId}>
          <span title={groupId}>{name}</span>
          <span className="status expiring">{text.eraseCopy}</span>
        </li>
      ))}
    </ul>
  );
}

// Each example costs a request. The saved list has the other records.
const mostExamples = 5;

// An erasure's answer holds no personal data, so the owners are read from their keys.
function SimilarOwners({ among }: { among: RemainingValue[] }): ReactElement | null {
  const [owners, setOwners] = useState<string[]>([]);
  const all = among.flatMap(({ why, id }) => (why === 'other_owner' && id) || []);
  const ids = [...new Set(all)].slice(0, mostExamples);
  useEffect(() => {
    if (!may('keys:read')) return;
    void Promise.all(ids.map((id) => call<Key>(`keys/${id}`).catch(() => null))).then((keys) =>
      setOwners([...new Set(keys.flatMap((key) => key?.body.owner ?? []))]),
    );
  }, [ids.join()]);
  return owners.length > 0 ? <strong> {text.eraseSimilar(owners.join('; '))}</strong> : null;
}

export function Remaining({ of }: Properties): ReactElement | null {
  const { remaining = [], remainingCount = 0 } = of;
  const advice: Record<string, string> = text.eraseLeftBecause;
  if (remainingCount === 0) return null;
  return (
    <div className="banner warn">
      <div className="stack close">
        <div>
          <strong>{text.eraseLeft(remainingCount)}</strong>
          <ul className="points">
            {[...new Set(remaining.map(({ why }) => why))].map((why) => (
              <li key={why}>
                {advice[why] ?? why}
                {why === 'other_owner' && <SimilarOwners among={remaining} />}
              </li>
            ))}
          </ul>
        </div>
        <div className="row">
          <Export<RemainingValue>
            name="not-erased"
            label={text.eraseSaveLeft(remaining.length, remainingCount)}
            rows={remaining}
            columns={[
              ['why', (one) => one.why],
              ['event', (one) => one.seq],
              ['id', (one) => one.id],
              ['field', (one) => one.field],
            ]}
          />
        </div>
      </div>
    </div>
  );
}

export function NeverErased({ of }: Properties): ReactElement {
  const names: Record<string, string> = text.notErased;
  return (
    <details>
      <summary className="quiet flush link">{text.eraseNever}</summary>
      <p>{text.erasuresLeft}</p>
      <ul className="points muted">
        {of.notErased.map((code) => (
          <li key={code}>{names[code] ?? code}</li>
        ))}
      </ul>
    </details>
  );
}
