// The address of a screen is the page's fragment: #/keys/key_01...?workspace=acme

import { useEffect } from 'react';
import { Shared, useShared } from './store';
import { makePublic, toParameter, withTypedText } from './typed_filters';

export interface Route {
  screen: string;
  id: string;
  query: URLSearchParams;
}

export interface ScreenProperties {
  // What follows the screen's name in the address: #/keys/ID
  id: string;
  query: URLSearchParams;
}

function parse(hash: string): Route {
  const [path = '', search = ''] = hash.replace(/^#\/?/, '').split('?', 2);
  const [screen = '', ...rest] = path.split('/');
  return { screen, id: safely(rest.join('/')), query: withTypedText(search) };
}

function safely(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export const route = new Shared(parse(location.hash));

// Asked before the way back, or a link, leads to another screen. False: it stays.
let mayLeave: (() => boolean) | null = null;
let here = location.hash;
export function guard(ask: (() => boolean) | null): void {
  mayLeave = ask;
}

addEventListener('hashchange', () => {
  if (mayLeave && !mayLeave()) {
    history.pushState(null, '', here || '#');
    return;
  }
  here = location.hash;
  route.set(parse(here));
});

export function useRoute(): Route {
  return useShared(route);
}

// The past moment that the page shows; null: now. It stays in the address from screen to screen.
export function pastMoment(): string | null {
  const at = route.value.query.get('at');
  return at && !Number.isNaN(Date.parse(at)) ? at : null;
}

export function address(
  screen: string,
  id = '',
  fields: Record<string, string | null | undefined> = {},
): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries({ at: pastMoment(), ...fields })) {
    if (value) search.set(...toParameter(name, value));
  }
  const text = search.toString();
  return `#/${screen}${id && `/${encodeURIComponent(id)}`}${text && `?${text}`}`;
}

export function go(to: string): void {
  location.hash = to;
}

// Changes the address in place: the way back leads to the screen before, not to each letter typed.
export function replace(to: string): void {
  history.replaceState(null, '', to);
  here = to;
  route.set(parse(to));
}

// Spells out a typed filter in the address once `isKnown` says that it is part of a name, a scope
// or other data from the server. The link can then be shared and reloaded.
export function usePublicFilter(name: string, value: string, isKnown: boolean): void {
  useEffect(() => {
    // The browser may already be on its way to another screen.
    if (!isKnown || here !== location.hash || !makePublic(name, value)) return;
    const { screen, id, query } = route.value;
    here = address(screen, id, Object.fromEntries(query));
    history.replaceState(null, '', here);
  });
}

// Keeps a screen's filters in its address, so that a link or the Back button restores them.
export function useFilter<Filter extends { [Name in keyof Filter]: string }>(
  defaults: Filter,
): [Filter, (part: Partial<Filter>) => void] {
  const { query } = useRoute();
  const entries = Object.entries(defaults).map(([name, usual]) => [name, query.get(name) ?? usual]);
  const change = (part: Partial<Filter>): void => {
    const now = route.value;
    replace(address(now.screen, now.id, { ...Object.fromEntries(now.query), ...part }));
  };
  return [Object.fromEntries(entries), change];
}
