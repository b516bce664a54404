// Asks where the next node will run, and shows the commands that add it.

import { useState, type ReactElement } from 'react';
import { isAddress } from '../connect/recipe';
import { CopyButton } from '../parts/copy';
import { serverAddress } from '../parts/curl';
import { TextField } from '../parts/fields';
import { Opener } from '../parts/icons';
import { text } from '../text';
import type { Node } from '../types';
import { isLoopback, joinSteps } from './join_steps';

const addressNames = ['firstPeer', 'api', 'peer'] as const;

export function AddNode({ nodes }: { nodes: Node[] }): ReactElement {
  const url = new URL('..', serverAddress(''));
  const [{ peer }] = nodes;
  // A node that has just joined hasn't reported its certificate yet.
  const hasCertificates = nodes.some((node) => node.certificateExpiresAt);
  const ordinal = nodes.length + 1;
  const here = peer || `${url.hostname.replace(/^localhost$/, '127.0.0.1')}:8480`;
  // A server that is known only by a loopback address can be joined only from its own machine.
  const isLocal = isLoopback(here);
  const host = isLocal ? here.replace(/:\d+$/, '') : `keys-${ordinal}.example.com`;
  const offset = isLocal ? nodes.length : 0;
  const [form, setForm] = useState({
    firstPeer: peer ? '' : here,
    api: `${host}:${8470 + offset}`,
    peer: `${host}:${8480 + offset}`,
    data: isLocal ? `node-${ordinal}` : '/var/lib/keyledger',
  });
  const field = { form, change: (part: Partial<typeof form>) => setForm({ ...form, ...part }) };
  const names = addressNames.slice(peer ? 1 : 0);
  const isComplete = form.data && names.every((name) => isAddress(form[name]));
  const steps = joinSteps({
    ...form,
    ordinal,
    url: url.href.slice(0, -1),
    firstPeer: peer ? '' : form.firstPeer,
    isInsecure: !!peer && isLocal && !hasCertificates,
  });
  const isUnreachable = isLoopback(url.hostname) && !isLoopback(form.peer);
  return (
    <details className="beneath">
      <Opener>{text.joinTitle}</Opener>
      <div className="fields beneath">
        {[...names, 'data' as const].map((name) => (
          <TextField key={name} {...{ ...field, name }} label={text.joinFields[name]} />
        ))}
      </div>
      {!isComplete && <p className="error note">{text.joinIncomplete}</p>}
      {isComplete && isUnreachable && <p className="banner warn note">{text.joinLoopback}</p>}
      {isComplete &&
        steps.map(([step, command], at) => (
          <div key={step}>
            <div className="head note">
              <p>{`${at + 1}. ${text.joinSteps[step]}`}</p>
              <CopyButton className="end" text={command} />
            </div>
            <pre className="code">{command}</pre>
          </div>
        ))}
    </details>
  );
}
