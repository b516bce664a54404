// The scopes that the screens offer.

import { offeredScopes } from '../../http/console/web/scopes';
import { isEqual, run } from './testing';

function offered(slug: string, catalogue: string[], held?: string[]): string[] {
  const scopes = catalogue.map((name) => ({ name }));
  return offeredScopes({ slug, scopes }, held).map(({ name }) => name);
}

export default run({
  'admin keys are offered portal:write once, whether the catalogue lists it or not': () => {
    const both = ['keys:read', 'portal:write'];
    isEqual(offered('system', ['keys:read']), both);
    isEqual(offered('system', ['keys:read'], ['portal:write']), both);
    isEqual(offered('system', both), both);
  },
  'other workspaces are not': () => {
    isEqual(offered('acme', ['leads:read']), ['leads:read']);
  },
  'what a key holds is offered too, except full access': () => {
    isEqual(offered('acme', ['a:read'], ['*', 'b:*', 'a:read']), ['a:read', 'b:*']);
  },
});
