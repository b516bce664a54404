// The steps from a first key to an API that checks keys, in a gateway or with a library.

import { useEffect, useMemo, useState, type ReactElement, type ReactNode } from 'react';
import { curlWithKey } from '../parts/curl';
import { Icon } from '../parts/icons';
import type { WorkspaceProperties } from '../parts/in_workspace';
import { Segments } from '../parts/segments';
import { SelectField } from '../parts/select';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { When } from '../parts/words';
import { address, useFilter } from '../routes';
import { ended, may } from '../session';
import { text } from '../text';
import { fill } from '../text/formats';
import type { Key, KeyAndToken } from '../types';
import { guessRoutes, readRoutes, type ApiRoute } from './api_routes';
import './connect.css';
import { Files, Listing } from './files';
import { go, python, typescript } from './libraries';
import { apisix, envoy, envoyGateway, istio } from './manifests';
import { OwnKey } from './own_key';
import { useProgress } from './progress';
import { caddy, haproxy, nginx, traefik } from './proxies';
import type { Recipe } from './recipe';
import { RoutesField, SettingFields, usualSettings, wrongSettings } from './settings';
import { TryToken } from './try_token';

const gateways = { nginx, caddy, haproxy, traefik, envoy, apisix, istio, envoyGateway };
const libraries = { typescript, python, go };
const recipes: Record<string, Recipe> = { ...gateways, ...libraries };
const anyRoute: ApiRoute = { methods: ['GET'], path: '/', scope: '-' };

function Step(of: { title: string; isDone: boolean; children: ReactNode }): ReactElement {
  return (
    <li>
      <span className="step-mark" aria-hidden>
        {of.isDone && <Icon name="check" />}
      </span>
      <h2 aria-live="polite" aria-atomic>
        {of.title}
        {of.isDone && <span className="unseen"> ({text.connectDone})</span>}
      </h2>
      {of.children}
    </li>
  );
}

function About({ item, words }: { item: Key; words: string }): ReactElement {
  const key = <a href={address('keys', item.id)}>{item.name ?? text.keysErased}</a>;
  const when = item.lastUsedAt && <When at={item.lastUsedAt} inline />;
  return <p>{fill(words, { key, when })}</p>;
}

const abilitiesOf = ({ scopes }: Key): string =>
  scopes.join() === 'keys:check' ? text.connectOwnExists : text.connectOwnAlsoBills;

// The example request should pass with the newest key.
function routeFor(key: Key | undefined, routes: ApiRoute[]): ApiRoute {
  const isHeld = ({ scope }: ApiRoute) =>
    key?.scopes.some((held) => [scope, scope.replace(/:.*/, ':*')].includes(held));
  return routes.find(isHeld) ?? routes[0] ?? anyRoute;
}

export function Connect({ workspace }: WorkspaceProperties): ReactElement {
  const { slug } = workspace;
  const [filter, choose] = useFilter({ with: 'nginx' });
  const id = Object.hasOwn(recipes, filter.with) ? filter.with : 'nginx';
  const recipe = recipes[id];
  const [isLibrary, isKubernetes] = [recipe.kind === 'library', recipe.kind === 'kubernetes'];
  const [settings, setSettings] = useState(usualSettings);
  const [edited, setEdited] = useState<string>();
  const [chosenScope, setScope] = useState<string>();
  const [chosenEnvironment, setEnvironment] = useState<string>();
  const [made, setMade] = useState<Key>();
  const [isDownloaded, setDownloaded] = useState(false);
  const { key, ownKey, usedKey, failed, isLoading } = useProgress(slug, made);
  // The page stays when its session ends, but no secret may stay on it.
  useEffect(() => ended.listen(() => setSettings((old) => ({ ...old, token: '' }))), []);

  const environments = workspace.environments.map(({ name }) => name);
  const production = environments.find((name) => /^(live|prod)/i.test(name)) ?? environments[0];
  const environment = chosenEnvironment ?? production;
  const catalogue = workspace.scopes.map(({ name }) => name);
  const known = catalogue.length ? catalogue : key?.scopes ?? [];
  const lines = edited ?? guessRoutes(known);
  const { routes, fault } = useMemo(() => readRoutes(lines), [lines]);
  const route = routeFor(key, routes);
  const scope = chosenScope ?? (fault ? known[0] : undefined) ?? route.scope;
  const scopes = [...new Set([...known, ...routes.map((one) => one.scope), scope, '-'])];
  const isRight = (isLibrary || !fault) && wrongSettings(settings, recipe).length === 0;
  const host = (isLibrary ? settings.app : settings.listen).replace(/^0\.0\.0\.0/, '127.0.0.1');
  const target = (isKubernetes ? 'https://YOUR_GATEWAY' : `http://${host}`) + route.path;
  const request = curlWithKey(target, key, route.methods[0]);

  const adopt = (own: KeyAndToken): void => {
    setMade(own.key);
    setSettings({ ...settings, token: own.token ?? '' });
  };
  const tabs = (legend: string, group: Record<string, Recipe>) => (
    <Segments
      legend={legend}
      value={id}
      options={Object.entries(group).map(([value, { name }]) => ({ value, label: name }))}
      onChange={(value) => choose({ with: value })}
    />
  );
  return (
    <main className="connect" aria-busy={isLoading}>
      <Title>{text.screens.connect}</Title>
      <p className="muted">{text.connectIntro(workspace.name)}</p>
      <div className="row connect-tabs">
        {tabs(text.connectGateways, gateways)}
        {tabs(text.connectLibraries, libraries)}
      </div>
      {failed && <Trouble problem={failed.problem} again={failed.again} />}
      <div className="columns">
        <ol>
          <Step title={text.connectStepKey} isDone={Boolean(key)}>
            {key && <About item={key} words={text.connectNewest} />}
            {!key && !isLoading && <p className="muted">{text.connectNoKey}</p>}
            {/* The last step needs a token, and the newest key may be somebody else's. */}
            {!isLoading && may('keys:write') && (
              <a
                className={key ? 'button' : 'button primary'}
                href={address('keys', 'new', { workspace: slug })}
              >
                {text.keysCreate}
              </a>
            )}
          </Step>
          {!isKubernetes && (
            <Step
              title={isLibrary ? text.connectStepAppKey : text.connectStepGatewayKey}
              isDone={Boolean(ownKey)}
            >
              {ownKey && <About item={ownKey} words={abilitiesOf(ownKey)} />}
              {!ownKey && <p className="muted">{text.connectOwnHelp}</p>}
              <OwnKey slug={slug} name={`${slug}-${id}`} isFirst={!ownKey} onMade={adopt} />
            </Step>
          )}
          <Step
            title={text.connectStepSetUp(recipe.name)}
            isDone={ownKey && !isKubernetes ? Boolean(ownKey.lastUsedAt) : isDownloaded}
          >
            {ownKey?.lastUsedAt && <About item={ownKey} words={text.connectUsed} />}
            {recipe.isUntested && <p className="banner warn">{text.connectUntested}</p>}
            {isKubernetes && <p className="banner warn">{text.connectKubernetes}</p>}
            <SettingFields {...{ recipe, settings }} onChange={setSettings} />
            <SelectField
              label={text.connectEnvironment}
              any={text.connectAnyEnvironment}
              value={environment}
              options={environments.map((name) => [name, name])}
              onChange={setEnvironment}
            />
            {isLibrary ? (
              <SelectField
                label={text.connectScope}
                value={scope}
                options={scopes.map((one) => [one, one === '-' ? text.connectAnyKey : one])}
                onChange={setScope}
              />
            ) : (
              <RoutesField {...{ routes, fault }} value={lines} onChange={setEdited} />
            )}
            {isRight && !isLoading && (
              <Files
                {...{ id, recipe }}
                setup={{ ...workspace, ...settings, environment, routes, scope }}
                onDownload={() => setDownloaded(true)}
              />
            )}
            {isLibrary && <p className="muted small">{text.connectRepo}</p>}
          </Step>
          <Step title={text.connectStepRequest} isDone={Boolean(usedKey)}>
            {isRight && <Listing label={text.connectRequest} code={request} />}
            {key && environment && key.environment !== environment && (
              <p className="banner warn">{text.connectOtherEnvironment(environment)}</p>
            )}
            {usedKey ? (
              <About item={usedKey} words={text.connectUsed} />
            ) : (
              <p className="waiting">
                <span className="pulse" />
                {text.connectWaiting}
              </p>
            )}
          </Step>
        </ol>
        <TryToken {...{ slug, environment }} />
      </div>
    </main>
  );
}
