// Fills in the recipes that list their routes in one table.

import { pathsOf, patternOf, type ApiRoute } from './api_routes';
import { after, between, each, type Edit } from './edit';
import { fill, hostOf, nameOf, portOf, routeName, workspacePath } from './recipe';
import type { Recipe, Setup } from './recipe';
import * as originals from './originals';

const anyPath = ({ routes }: Setup): string => `(${pathsOf(routes).map(patternOf).join('|')})`;

const requireEnvironment = ({ environment }: Setup): Edit =>
  environment
    ? ['environment=live', `environment=${environment}`]
    : [/^ +# Keys of other environments.*\n.*\n/, ''];

export const nginx: Recipe = {
  name: 'nginx',
  kind: 'gateway',
  start: () => 'nginx -e stderr -p "$PWD" -c nginx.conf',
  files(setup) {
    const row = ({ methods, path, scope }: ApiRoute) =>
      `    "~^(?:${methods.join('|')}) ${patternOf(path)}(?:[/?]|$)" "${scope}";\n`;
    const preflight = (path: string) => row({ methods: ['preflight'], path, scope: '-' });
    const rows = each(setup.routes, row) + each(pathsOf(setup.routes), preflight);
    const caller = `    proxy_set_header X-Keyledger-Caller "${setup.token}";\n`;
    return {
      [`conf.d/${nameOf(setup)}.conf`]: fill(setup, originals.nginxServer, [
        [between('    "~^preflight', '}\n\n'), rows],
        ['"extractions:write"', `# "${setup.routes[0].scope}"`],
        ['workspace hostreach', `workspace ${setup.slug}`],
        requireEnvironment(setup),
      ]),
      'conf.d/keyledger.conf': fill(setup, originals.nginxUpstreams),
      'snippets/keyledger-locations.conf': fill(setup, originals.nginxPlaces, [], [
        after('$http_x_api_key;\n', caller),
      ]),
      'snippets/keyledger-check.conf': originals.nginxCheck,
      'snippets/keyledger-path.conf': fill(setup, originals.nginxPath),
      'nginx.conf': fill(setup, originals.nginxMain, [[/-p \S+ -c/, '-p "$PWD" -c']]),
    };
  },
};

export const caddy: Recipe = {
  name: 'Caddy',
  kind: 'gateway',
  start: () => 'caddy run --config Caddyfile --adapter caddyfile',
  files(setup) {
    const { routes, listen, token } = setup;
    const matcher = (route: ApiRoute, index: number) =>
      `\t\t@${routeName(route, index)} {\n\t\t\tmethod ${route.methods.join(' ')}\n` +
      `\t\t\tvars_regexp {http.request.orig_uri} \`^${patternOf(route.path)}([/?]|$)\`\n\t\t}\n`;
    const check = (route: ApiRoute, index: number) =>
      `\t\troute @${routeName(route, index)} {\n` +
      `\t\t\timport keyledger ${workspacePath(setup)} ${route.scope}\n\t\t}\n`;
    const filled = fill(
      setup,
      originals.caddyfile,
      [
        [/\nhttp:\S+:8082 [^]*/, ''],
        ['127.0.0.1:8081 {', `:${portOf(listen)} {\n\tbind ${hostOf(listen)}`],
        [/\/\(me\|.*?\)/, anyPath(setup)],
        [between('\t\t@me {', '\t\troute @preflight'), each(routes, matcher)],
        [between('\t\troute @me', '\t\terror 404'), each(routes, check)],
      ],
      [after('{args.1}?\n', `\t\theader_up X-Keyledger-Caller ${token}\n`)],
    );
    return { Caddyfile: filled };
  },
};

export const haproxy: Recipe = {
  name: 'HAProxy',
  kind: 'gateway',
  start: () => 'haproxy -db -f haproxy.cfg',
  files(setup) {
    const { routes, listen, slug, token } = setup;
    const rule = (question: string, condition: string, path: string) =>
      `    http-request set-var-fmt(txn.keyledger_question) "${question}" if ${condition} ` +
      `{ path -m reg '^${patternOf(path)}(/|$)' }\n`;
    const check = ({ methods, path, scope }: ApiRoute) =>
      rule(`${slug}/${scope}`, `{ method ${methods.join(' ')} }`, path);
    const preflights = each(pathsOf(routes), (path) => rule('preflight', 'preflight', path));
    // Two HAProxys on one machine would share an abstract socket of the same name.
    const socket = after('abns@keyledger', `-${portOf(listen)}`);
    return {
      'haproxy.cfg': fill(
        setup,
        originals.haproxyMain,
        [
          [between('frontend horneross', 'defaults\n'), ''],
          [between('    acl reads', '    http-request deny'), each(routes, check) + preflights],
          socket,
          requireEnvironment(setup),
        ],
        [after('retries 0\n', `    http-request set-header X-Keyledger-Caller ${token}\n`)],
      ),
      'keyledger.lua': fill(setup, originals.haproxyScript, [socket]),
    };
  },
};

export const traefik: Recipe = {
  name: 'Traefik',
  kind: 'gateway',
  start: () => 'traefik --configFile=traefik.yaml',
  files(setup) {
    const row = (route: ApiRoute, index: number): string => {
      const methods = route.methods.map((method) => `Method(\`${method}\`)`).join(' || ');
      const path = `^${patternOf(route.path)}(/|$)`;
      const cells = [routeName(route, index), setup.slug, route.scope, methods, path];
      return `\n  (list "${cells.join('" "')}")`;
    };
    const preflights = `"${nameOf(setup)}" "^${anyPath(setup)}(/|$)"`;
    const only = setup.environment && `/environment=${setup.environment}`;
    const table = `{{ $routes := list${each(setup.routes, row)} }}\n`;
    return {
      'dynamic.yaml': fill(
        setup,
        originals.traefikRoutes,
        [
          [between('#\n# The question of', '\n# The headers'), ''],
          [between('{{ $read :=', '# Routes that cost'), table],
          [between('"hostreach" "/environment', ' }}'), `"${setup.slug}" "${only}"`],
          ['"extractions-write"', '"name-of-a-route"'],
          [between('"hostreach" (printf "^', ' }}'), preflights],
          ['[{{ index . 1 }}]', `[${nameOf(setup)}]`],
        ],
        [
          after('"Authorization" "X-Api-Key"', ' "X-Keyledger-Caller"'),
          ['X-Keyledger-Caller: ""', `X-Keyledger-Caller: "${setup.token}"`],
        ],
      ),
      'traefik.yaml': fill(setup, originals.traefikMain, [
        [between('  horneross:', '\nproviders'), ''],
        ['127.0.0.1:8081', `"${setup.listen}"`],
      ]),
    };
  },
};
