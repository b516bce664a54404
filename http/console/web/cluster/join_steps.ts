// The commands that add a node, as docs/operate/cluster.md explains them.

import { hostOf, isNumeric, portOf } from '../connect/recipe';
import { quoted } from '../parts/curl';

// Addresses are HOST:PORT, and have passed `isAddress`.
export interface Joining {
  // The API of the server that shows the console.
  url: string;
  // Where that server will listen for other nodes. Empty if it already does.
  firstPeer: string;
  // The number in the names of the new node's files.
  ordinal: number;
  api: string;
  peer: string;
  data: string;
  // The nodes are on one machine, and talk to each other without TLS.
  isInsecure: boolean;
}

export type Step = 'certificates' | 'restart' | 'key' | 'start';

export const isLoopback = (address: string): boolean =>
  /^(localhost|127(\.\d+){3}|::1)$/.test(hostOf(address));

const word = (value: string): string => (/^[\w./:-]+$/.test(value) ? value : quoted(value));
const lines = (...parts: (string | false)[]): string => parts.filter(Boolean).join(' \\\n  ');

// A host name may belong to a router in front of the machine, so the node can't listen on it.
function listenOn(address: string): string {
  if (isNumeric(address)) return word(address);
  return `${isLoopback(address) ? '127.0.0.1' : '0.0.0.0'}:${portOf(address)}`;
}

const request = 'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes';

const authority = lines(
  request,
  '-days 3650 -subj /CN=keyledger-cluster',
  '-addext keyUsage=critical,keyCertSign,cRLSign -keyout cluster.key -out cluster.pem',
);

function certificate(name: string, addresses: string[]): string {
  const names = addresses.map((one) => `${isNumeric(one) ? 'IP' : 'DNS'}:${hostOf(one)}`);
  return lines(
    request,
    `-days 365 -subj /CN=${name} -CA cluster.pem -CAkey cluster.key`,
    `-addext basicConstraints=CA:FALSE -keyout ${name}.key -out ${name}.pem`,
    `-addext subjectAltName=${[...new Set(names)].join()}`,
  );
}

export function joinSteps(of: Joining): [Step, string][] {
  const { firstPeer, api, peer, isInsecure } = of;
  const [url, name] = [word(of.url), `node-${of.ordinal}`];
  const peerFlags = (node: string, address: string): string[] => [
    `--peer-listen ${listenOn(address)} --peer-address ${word(address)}`,
    isInsecure
      ? '--peer-insecure'
      : `--peer-cert ${node}.pem --peer-key ${node}.key --peer-ca cluster.pem`,
  ];
  const hasTls = !isInsecure && !(isLoopback(api) && of.url.startsWith('http:'));
  const certificates = [
    ...(firstPeer ? [authority, certificate('node-1', [firstPeer])] : []),
    certificate(name, [api, peer]),
  ];
  const key = lines(
    `keyledger keys create --url ${url}`,
    '--workspace system --environment admin --name join',
    '--scopes cluster:write,cluster:read --quiet > join.key',
  );
  const start = lines(
    `keyledger serve --data ${word(of.data)}`,
    `--listen ${listenOn(api)} --api-address ${word(`${hasTls ? 'https' : 'http'}://${api}`)}`,
    hasTls && `--tls-cert ${name}.pem --tls-key ${name}.key`,
    ...peerFlags(name, peer),
    `--join ${url} --join-token-file join.key`,
  );
  const steps: [Step, string][] = [
    ['certificates', isInsecure ? '' : certificates.join('\n')],
    ['restart', firstPeer && lines(`--api-address ${url}`, ...peerFlags('node-1', firstPeer))],
    ['key', key],
    ['start', start],
  ];
  return steps.filter(([, command]) => command);
}
