// Fills in the recipes that have a block of YAML for each route.

import { pathsOf, patternOf, prefixOf, type ApiRoute } from './api_routes';
import { after, between, each, edit, type Edit } from './edit';
import { errorBody, errorType } from './own_errors';
import { fill, hostOf, isNumeric, nameOf, portOf, routeName, workspacePath } from './recipe';
import type { Recipe, Setup } from './recipe';
import * as originals from './originals';

const globs = (path: string): string => `${path}, ${prefixOf(path)}/*`;
const question = (setup: Setup, route: ApiRoute): Edit => [
  /environment=live\/hostreach\/leads:\w+/,
  `${workspacePath(setup)}/${route.scope}`,
];

// Replaces the recipe's three blocks, each of which begins with `start`. The first one defines the
// anchors, and the second is the pattern for all further routes.
function blocks(
  setup: Setup,
  [start, end]: [RegExp, RegExp],
  edits: (route: ApiRoute, isFirst: boolean) => Edit[],
): Edit {
  const block = `(${start.source}[^]*?)`;
  const write = (_: string, first: string, second: string): string =>
    each(setup.routes, (route, index) =>
      fill(setup, index ? second.replace(/ *# These requests cost.*\n/, '') : first, [
        ...edits(route, index === 0),
        [/leads[_-](read|write)/, routeName(route, index)],
      ]),
    );
  return [new RegExp(`${block.repeat(3)}(?=${end.source})`), write];
}

// Repeats the part that answers CORS preflights for each path.
const preflights = ({ routes }: Setup, part: RegExp): Edit => [
  part,
  (block) =>
    each(pathsOf(routes), (path) => edit(block, [['/(leads|extractions)', patternOf(path)]])),
];

export const envoy: Recipe = {
  name: 'Envoy',
  kind: 'gateway',
  start: () => 'envoy -c envoy.yaml',
  files(setup) {
    const socket = (port: number, address: string): Edit => [
      `127.0.0.1, port_value: ${port}`,
      `"${hostOf(address)}", port_value: ${portOf(address)}`,
    ];
    const lookup = 'STRICT_DNS\n      dns_lookup_family: V4_PREFERRED';
    const cluster = (name: string, address: string): Edit => [
      `${name}\n      type: STATIC`,
      `${name}\n      type: ${isNumeric(address) ? 'STATIC' : lookup}`,
    ];
    const caller: Edit = [
      /^( +)# - \{ key: x-keyledger-key-header/,
      (line, indent) => `${indent}- { key: x-keyledger-caller, value: "${setup.token}" }\n${line}`,
    ];
    const filled = fill(setup, originals.envoyMain, [
      blocks(setup, [/^ +- name: \w+_(?:read|write)/, /^ +- name: envoy/], (route, isFirst) => [
        question(setup, route),
        ...(isFirst && setup.token ? [caller] : []),
      ]),
      blocks(setup, [/^ +- match:\n.*"\/\w/, /^ +# All else/], ({ path, methods }) => [
        ['/leads', patternOf(path)],
        [/(GET|POST)[|A-Z]+/, methods.join('|')],
      ]),
      preflights(setup, /^ +- match:\n.*\(leads[^]*?max-age.*\n/),
      socket(8081, setup.listen),
      socket(8470, setup.server),
      socket(9000, setup.app),
      cluster('keyledger', setup.server),
      cluster('app', setup.app),
    ]);
    return { 'envoy.yaml': filled };
  },
};

const lists = ({ path, methods }: ApiRoute): Edit[] => [
  ['/leads, /leads/*', globs(path)],
  [/methods: \[.*?\]/, `methods: [${methods.join(', ')}]`],
];

export const apisix: Recipe = {
  name: 'APISIX',
  kind: 'gateway',
  isUntested: true,
  start: () => 'cp -i apisix.yaml /usr/local/apisix/conf/apisix.yaml',
  files(setup) {
    const setCaller = (value: string) =>
      `              core.request.set_header(ctx, "X-Keyledger-Caller", ${value})\n`;
    const invalid: Edit = [
      /( +)return 400, .*/,
      (_, indent) =>
        `${indent}ngx.header["Content-Type"] = "${errorType(setup)}"\n` +
        `${indent}return 400, [=[${errorBody(setup, 400)}]=]`,
    ];
    const caller = [
      after('name, nil) end\n              end\n', setCaller(`"${setup.token}"`)),
      after('"X-Api-Key", nil)\n', setCaller('nil')),
    ];
    const filled = fill(setup, originals.apisixMain, [
      blocks(setup, [/^ {2}- id: /, /^ {2}# A CORS/], (route, isFirst) => [
        question(setup, route),
        ...lists(route),
        after('Origin, Referer', setup.token && ', X-Keyledger-Caller'),
        ...(isFirst ? [invalid] : []),
        ...(isFirst && setup.token ? caller : []),
      ]),
      [/\/leads, .*\/extractions\/\*/, pathsOf(setup.routes).map(globs).join(', ')],
    ]);
    return { 'apisix.yaml': filled };
  },
};

const apply = 'kubectl apply -f gateway.yaml -f routes.yaml';

export const envoyGateway: Recipe = {
  name: 'Envoy Gateway',
  kind: 'kubernetes',
  start: () => apply,
  files(setup) {
    const match = (method: string, path: string, more = '') =>
      `            - {method: ${method}, path: {type: PathPrefix, value: ${path}}${more}}\n`;
    const [first, ...others] = pathsOf(setup.routes);
    const further = each(others, (path) => match('OPTIONS', path, ', headers: *preflight'));
    return {
      'routes.yaml': fill(setup, originals.envoyGatewayRoutes, [
        blocks(setup, [/^.*\n +kind: HTTPRoute\n/, /^ +# The gateway answers/], (route) => [
          question(setup, route),
          [/(^ +- \{method.*\n)+/, each(route.methods, (method) => match(method, route.path))],
        ]),
        ['value: /leads}\n', `value: ${first}}\n`],
        [/^ +- \{method: OPTIONS.*\n/, further],
      ]),
      'gateway.yaml': fill(setup, originals.envoyGatewayMain),
    };
  },
};

export const istio: Recipe = {
  name: 'Istio',
  kind: 'kubernetes',
  start: (setup) =>
    'helm upgrade istiod istio/istiod --namespace istio-system --version YOUR_VERSION \\\n' +
    '  --reuse-values --values istiod-values.yaml\n' +
    `helm install ${nameOf(setup)} istio/gateway --set service.externalTrafficPolicy=Local\n` +
    apply,
  files(setup) {
    const match = ({ path, methods }: ApiRoute) =>
      `            - {uri: {regex: "${patternOf(path)}(/.*)?"}, ` +
      `method: {regex: "${methods.join('|')}"}}\n`;
    return {
      'routes.yaml': fill(setup, originals.istioRoutes, [
        blocks(setup, [/^ +- apiVersion: security/, /^ +# Without this/], lists),
        preflights(setup, between('            - uri: {regex', '          directResponse')),
        [/(^ +- \{uri: .*\n)+/, each(setup.routes, match)],
      ]),
      'istiod-values.yaml': fill(setup, originals.istioValues, [
        blocks(setup, [/^ +- name: keyledger-/, /(?![^])/], (route) => [question(setup, route)]),
      ]),
      'gateway.yaml': fill(setup, originals.istioMain),
    };
  },
};
