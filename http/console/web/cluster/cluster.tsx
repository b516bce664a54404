// The nodes, and what to do about one that does not respond.

import { useState, type ReactElement } from 'react';
import { Table } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { When } from '../parts/words';
import { useReading, useRefresh } from '../reading';
import { may } from '../session';
import { text } from '../text';
import { duration, fill, number } from '../text/formats';
import type { Cluster, Node } from '../types';
import { AddNode } from './add_node';
import { nameOf, RemoveNode, Transfer } from './cluster_dialogs';
import { Edges } from './edges';

export function ClusterScreen(): ReactElement {
  const { body, problem, again } = useReading<Cluster>('cluster');
  const [open, setOpen] = useState<'transfer' | Node | null>(null);
  useRefresh(again);

  const nodes = body?.nodes ?? [];
  const voters = nodes.filter((node) => node.role !== 'learner');
  const live = voters.filter((node) => node.live).length;
  const spare = live - (Math.floor(voters.length / 2) + 1);
  const close = (): void => {
    setOpen(null);
    again();
  };
  const mayChange = may('cluster:write');
  return (
    <main className="sections">
      <header>
        <div className="head">
          <Title>{text.screens.cluster}</Title>
          {mayChange && voters.length > 1 && (
            <button type="button" className="end" onClick={() => setOpen('transfer')}>
              {text.clusterTransfer}
            </button>
          )}
        </div>
        {body && voters.length > 1 && (
          <p className="muted">
            {live === voters.length
              ? text.clusterWell(live)
              : text.clusterSome(live, voters.length)}
          </p>
        )}
        {body && (
          <p className="muted">
            {text.clusterFormat} {body.format}
            {body.newestBackupAt && (
              <>
                {' · '}
                {text.clusterBackup}: <When at={body.newestBackupAt} inline />
              </>
            )}
          </p>
        )}
      </header>
      <Trouble problem={problem} again={again} />
      {body && !body.leader && <p className="banner bad">{text.clusterNoLeader}</p>}
      {body?.leader &&
        nodes
          .filter((node) => !node.live)
          .map((node) => (
            <Silent
              key={node.id}
              node={node}
              spare={Math.max(spare, 0)}
              onRemove={mayChange ? () => setOpen(node) : undefined}
            />
          ))}
      {nodes
        .filter(({ disk }) => disk && disk.level !== 'ok')
        .map((node) => (
          <section key={node.id} className="panel trouble">
            <h2>{text.clusterFull(nameOf(node))}</h2>
            <p>{node.disk?.level === 'low' ? text.clusterDiskLow : text.clusterDiskCritical}</p>
          </section>
        ))}
      {body && <Nodes cluster={body} />}
      {body && <Edges />}
      {nodes.length > 0 && nodes.length < 3 && <TooFew nodes={nodes} />}
      {open === 'transfer' && <Transfer nodes={voters} leader={body?.leader} onClose={close} />}
      {open && open !== 'transfer' && <RemoveNode node={open} onClose={close} />}
    </main>
  );
}

// Where nodes are replaced, they are gone for longer than a restart takes.
const removableAfter = 10 * 60e3;

interface SilentProperties {
  node: Node;
  spare: number;
  onRemove?: () => void;
}

function Silent({ node, spare, onRemove }: SilentProperties): ReactElement {
  const silent = node.silentMs ?? 0;
  return (
    <section className="panel trouble">
      <h2>{text.clusterSilent(nameOf(node))}</h2>
      <p>
        {silent > 0 && text.clusterSilentFor(duration(silent))} {text.clusterCanLose(spare)}
      </p>
      {node.linkProblem && <pre className="code">{node.linkProblem}</pre>}
      <ol className="steps">
        <li>
          <div>{text.clusterStart}</div>
          <pre className="code">systemctl restart keyledger</pre>
        </li>
        {onRemove && silent > removableAfter && (
          <li>
            <div>{text.clusterLost}</div>
            <button type="button" className="danger" onClick={onRemove}>
              {text.clusterRemove}
            </button>
          </li>
        )}
      </ol>
    </section>
  );
}

// More than this, and the node answers no checks.
const clockLimit = 1000;

function Nodes({ cluster }: { cluster: Cluster }): ReactElement {
  return (
    <Table
      caption={text.clusterCaption}
      items={cluster.nodes}
      keyOf={(node) => node.id}
      columns={[
        [
          text.clusterNode,
          'c2 wide',
          (node) => (
            <>
              {nameOf(node)}{' '}
              {node.id === cluster.self && <span className="tag">{text.clusterHere}</span>}
              {node.api && <div className="muted small mono">{node.id}</div>}
            </>
          ),
        ],
        [text.clusterState, 'c3', (node) => <State of={node} />],
        [text.adminsRole, 'c2', (node) => text.clusterRoles[node.edge ? 'edge' : node.role]],
        [
          text.clusterApplied,
          'c3 named',
          ({ appliedSeq }) => (appliedSeq === null ? '–' : number(appliedSeq)),
        ],
        [
          text.clusterLag,
          'c2 named',
          ({ lagMs }) =>
            lagMs === null ? '–' : lagMs < 1000 ? `${number(lagMs)} ms` : duration(lagMs),
        ],
        [text.clusterDisk, 'c3 named', (node) => <Disk of={node} />],
        [text.clusterCertificate, 'c2 named', (node) => <Certificate of={node} />],
        [text.clusterVersion, 'c3 named', (node) => node.version ?? '–'],
      ]}
    />
  );
}

function State({ of }: { of: Node }): ReactElement {
  const ahead = Math.abs(of.clockAheadMs ?? 0);
  return (
    <>
      <span className={`status ${of.live ? 'active' : 'expiring'}`}>
        {of.live ? text.clusterLive : text.clusterDown}
      </span>
      {!of.live && of.lastContactAt && (
        <div className="muted small">
          {fill(text.clusterContact, { time: <When at={of.lastContactAt} inline /> })}
        </div>
      )}
      {ahead > clockLimit && (
        <p className="error small">{text.clusterClock(number(Math.round(ahead / 1000)))}</p>
      )}
    </>
  );
}

function Disk({ of: { disk } }: { of: Node }): ReactElement {
  if (!disk) return <>–</>;
  const gigabytes = disk.freeBytes / 1e9;
  return (
    <span className={disk.level === 'ok' ? undefined : 'error'}>
      {number(gigabytes < 10 ? Math.round(10 * gigabytes) / 10 : Math.round(gigabytes))} GB
    </span>
  );
}

const soon = 14 * 24 * 3600e3;

function Certificate({ of: { certificateExpiresAt: end } }: { of: Node }): ReactElement {
  if (!end) return <>–</>;
  return (
    <span className={Date.parse(end) - Date.now() < soon ? 'error' : undefined}>
      <When at={end} />
    </span>
  );
}

// Below three nodes, the loss of one stops the service.
function TooFew({ nodes }: { nodes: Node[] }): ReactElement {
  return (
    <section className="panel alone">
      <h2>{nodes.length === 1 ? text.clusterSingle : text.clusterPair}</h2>
      <p>{text.clusterSingleHelp}</p>
      <AddNode key={nodes.length + nodes[0].peer} nodes={nodes} />
    </section>
  );
}
