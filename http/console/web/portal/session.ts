// The session that the company's server has opened for one customer. Its token comes in the
// fragment of the address: `#session=TOKEN`.

import { asProblem, call, caller, type Problem } from '../api';
import type { PortalBrand } from '../schema';
import { covers } from '../scopes';
import { Shared } from '../store';
import type { Key, Scope } from '../types';
import { brandVariables } from './brand';
import { isFramed, tell } from './frame';
import type { Customer, Meter } from './meter';
import { chooseTexts, language, type Wording } from './text';

export type Right = 'create' | 'rotate' | 'revoke' | 'origins' | 'caps';

export interface Resource {
  kind: string;
  id: string;
  label?: string | null;
  // The most that a key for it can do, if the workspace limits that.
  scopes?: string[];
}

// Only this page reads the portal's session, so openapi.yaml doesn't describe it.
export interface Session extends Wording {
  workspace: { slug: string; name: string };
  owner: string;
  person: string | null;
  rights: Right[];
  environments: string[];
  freeEnvironments?: string[];
  // Empty if the workspace has no catalogue.
  scopes: Scope[];
  // Present where a key without scopes has full access, even if the page offers no such key.
  emptyScopes?: 'all';
  // The most that a key can have, for the session to create or change it.
  scopesMax?: string[];
  // A key without scopes is allowed, and grants everything.
  fullAccess: boolean;
  // What a new key can be bound to; null among them: nothing. Without a list there is no choice.
  resources: (Resource | null)[] | null;
  keysMax: number | null;
  maxGrace?: string;
  brand?: PortalBrand;
  // A node that hasn't been upgraded yet sends neither.
  meters?: Meter[];
  metersTotal?: number;
  // The first meter is then theirs.
  customer?: Customer | null;
  expiresAt: string;
}

export const isFree = (of: { environment: string }, within: Session): boolean =>
  !!within.freeEnvironments?.includes(of.environment);

// The session can only revoke a key that it couldn't create.
export function isChangeable({ scopes }: Key, { scopesMax, emptyScopes }: Session): boolean {
  const held = !scopes.length && emptyScopes ? ['*'] : scopes;
  return !scopesMax || held.every((one) => covers(scopesMax, one));
}

// undefined: not known yet. null: the address has no token.
export const session = new Shared<Session | null | undefined>(undefined);
export const isOver = new Shared(false);
// Why the session could not be read.
export const trouble = new Shared<Problem | null>(null);

const inAddress = (name: string): string =>
  new URLSearchParams(location.hash.slice(1)).get(name) ?? '';
const place = `keyledger-portal ${location.pathname}`;

// A page of its own keeps the token for this tab, and clears the address. In a frame on another
// site there may be no storage: the token stays where it is, so that a reload works.
function findToken(): string {
  const found = inAddress('session');
  if (isFramed) return found;
  try {
    if (!found) return sessionStorage.getItem(place) ?? '';
    sessionStorage.setItem(place, found);
    history.replaceState(null, '', location.pathname + location.search);
  } catch {
    // This browser stores nothing for the page.
  }
  return found;
}

let token = '';
let waiting: (() => void)[] = [];

caller.api = 'v1/';
caller.headers = () => ({ Authorization: `Bearer ${token}` });
caller.signInAgain = () => {
  if (!isOver.value) tell({ type: 'session-ended' });
  isOver.set(true);
  return new Promise((resolve) => waiting.push(resolve));
};

const soonest = 10e3;
let timer = 0;

// Asks the server whether the session has ended, once it should have: this clock may be wrong.
function askAgainAt(end: string): void {
  clearTimeout(timer);
  const left = Math.max(Date.parse(end) - Date.now(), soonest);
  timer = window.setTimeout(() => void findSession(), left);
}

function learn(body: Session): void {
  chooseTexts(body);
  const { style } = document.documentElement;
  for (const name in brandVariables(session.value?.brand ?? {})) style.removeProperty(name);
  for (const variable of Object.entries(brandVariables(body.brand ?? {}))) {
    style.setProperty(...variable);
  }
  const scopes = body.scopes.map(({ name, description }) => ({
    name,
    description: body.texts[language]?.[name] ?? description,
  }));
  session.set({ ...body, scopes });
  askAgainAt(body.expiresAt);
}

export async function findSession(): Promise<void> {
  token = findToken();
  trouble.set(null);
  if (!token) return session.set(null);
  try {
    learn((await call<Session>('session')).body);
  } catch (error) {
    trouble.set(asProblem(error));
  }
}

// The company's page, or a link, has brought a new session. If it is the same customer's, what was
// typed goes on with it.
async function replaceSession(): Promise<void> {
  const old = session.value;
  const next = findToken();
  const found = await call<Session>('session', { token: next, signsIn: true }).catch(() => null);
  const now = found?.body;
  if (!old || now?.owner !== old.owner || now.workspace.slug !== old.workspace.slug) {
    return location.reload();
  }
  token = next;
  learn(now);
  isOver.set(false);
  for (const resume of waiting) resume();
  waiting = [];
}
addEventListener('hashchange', () => {
  if (inAddress('session')) void replaceSession();
});

const theme = inAddress('theme');
if (theme) document.documentElement.dataset.theme = theme;
