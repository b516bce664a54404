// What a recipe is filled in with, and the edits that all gateways share.

import type { ApiRoute } from './api_routes';
import { edit, type Edit } from './edit';
import { errorBody, errorType, type Dialect } from './own_errors';

export interface Addresses {
  listen: string;
  app: string;
  server: string;
  url: string;
}

export interface Setup extends Addresses, Dialect {
  slug: string;
  // The only one whose keys pass. Empty: any.
  environment: string;
  routes: ApiRoute[];
  // The one scope that a library's example asks for.
  scope: string;
  // The caller's own key. Without one, keyledger has to trust the caller's address.
  token: string;
}

export interface Recipe {
  name: string;
  kind: 'gateway' | 'kubernetes' | 'library';
  isUntested?: boolean;
  // By file name. The file that has the routes comes first.
  files: (setup: Setup) => Record<string, string>;
  start: (setup: Setup) => string;
}

export const hostOf = (address: string): string => address.replace(/:\d+$|[[\]]/g, '');
export const portOf = (address: string): string => address.replace(/.*:/, '');
export const isNumeric = (address: string): boolean => /^(\[|(\d+\.){3}\d+:)/.test(address);

export const isAddress = (value: string): boolean =>
  /^(\w[\w.-]*|\[[\da-f:]+\]):[1-9]\d*$/i.test(value) && Number(portOf(value)) < 65536;

// Values that pass need no escaping in any of the files.
export const isValid: Record<keyof Addresses | 'token', (value: string) => boolean> = {
  listen: (value) => isAddress(value) && isNumeric(value),
  app: isAddress,
  server: isAddress,
  url: (value) => /^https?:\/\/[\w[][\w.:/%~+@=,[\]-]*$/.test(value),
  token: (value) => /^\w*$/.test(value),
};

// A slug alone could be a name that the recipe has, such as "app", or a number in YAML.
// nginx limits the length of a variable's name.
export const nameOf = ({ slug }: Setup): string => `api-${slug.slice(0, 28).replace(/-+$/, '')}`;

// No name is the beginning of another, as Istio requires.
export const routeName = ({ scope }: ApiRoute, index: number): string =>
  `r${index + 1}-${scope.toLowerCase().slice(0, 40).match(/[a-z\d]+/g)?.join('-') ?? 'any'}`;

// How the path of a check begins.
export const workspacePath = ({ environment, slug }: Setup): string =>
  environment ? `environment=${environment}/${slug}` : slug;

// `forToken` applies only if the gateway has a key of its own.
export function fill(setup: Setup, source: string, edits: Edit[] = [], forToken: Edit[] = []) {
  return edit(source, setup.token ? [...edits, ...forToken] : edits, [
    [/\{"statusCode":(\d+),[^}]*\}/, (_, status) => errorBody(setup, Number(status))],
    ['application/json', errorType(setup)],
    ['127.0.0.1:8470', setup.server],
    ['127.0.0.1:9000', setup.app],
    ['127.0.0.1:8081', setup.listen],
    [/^# {5}.*tools\/gateways.*\n(#\n)?/, ''],
    ['../kubernetes.md', 'tools/gateways/kubernetes.md'],
    ['in nodes.caddy', 'in a copy of tools/gateways/caddy/nodes.caddy'],
    ['see nodes.conf', 'see tools/gateways/apisix/nodes.conf'],
    ['hree scopes of Hostreach', `he routes of ${setup.slug}`],
    ['Hostreach', setup.slug],
    ['hostreach_', `${nameOf(setup).replaceAll('-', '_')}_`],
    ['hostreach', nameOf(setup)],
  ]);
}
