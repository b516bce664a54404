// Who is signed in, and what they may do. The cookie that proves it is out of the page's reach.

import { asProblem, call, caller, Problem } from './api';
import { consoleHeaders, ownName } from './base';
import { change } from './confirmation';
import { pastMoment } from './routes';
import type { Session } from './schema';
import { Shared } from './store';
import { text } from './text';

// undefined: not known yet. null: nobody.
export const session = new Shared<Session | null | undefined>(undefined);
// The session has ended over a page: a dialog asks to sign in again, and what was typed stays.
export const ended = new Shared(false);

const tabs = new BroadcastChannel(ownName('keyledger-session'));
const signIns = new BroadcastChannel(ownName('keyledger-sign-ins'));
let waiting: (() => void)[] = [];

// The page can't see the cookie. Without this mark nobody has signed in here, and the server isn't
// asked.
const mark = ownName('keyledger-signed-in');

export const wasSignedIn = (): boolean => localStorage.getItem(mark) !== null;

export async function findSession(): Promise<void> {
  if (!wasSignedIn()) return session.set(null);
  try {
    return session.set((await call<Session>('session', { signsIn: true })).body);
  } catch (error) {
    const { status } = asProblem(error);
    // The node can't tell yet. Nobody has to sign in again for that.
    if (status === 0 || status === 503) {
      await new Promise((resolve) => setTimeout(resolve, 2000));
      return findSession();
    }
    if (status === 401) localStorage.removeItem(mark);
    return session.set(null);
  }
}

export async function signIn(token: string, person: string): Promise<void> {
  const body = person ? { person } : {};
  await call('sessions', { method: 'POST', body, token, signsIn: true });
  await adoptSession();
}

// The server has just set the cookie.
export async function adoptSession(): Promise<void> {
  localStorage.setItem(mark, '1');
  await findSession();
  // The browser keeps no cookies for this page.
  if (!session.value) throw new Problem(400, { detail: text.signInNoCookie });
  signIns.postMessage(session.value);
  goOn();
}

function goOn(): void {
  ended.set(false);
  for (const resume of waiting) resume();
  waiting = [];
}

// Another tab has replaced the cookie. Waiting changes must not be sent in somebody else's name.
signIns.onmessage = ({ data }: MessageEvent<Session>): void => {
  if (!session.value) return;
  if (session.value.key.id !== data.key.id) return location.reload();
  session.set(data);
  goOn();
};

export const isPerson = (): boolean => session.value?.identity?.kind === 'person';

export async function signOut(): Promise<void> {
  await endOnServer();
  tabs.postMessage('signed-out');
  leave();
}

const withTerminal = ownName('keyledger-terminal');

// A terminal's session ends with the one that created its code.
export function noteTerminal(): void {
  localStorage.setItem(withTerminal, session.value?.id ?? '');
}

// Nobody has touched the page for long: what was typed stays, and goes on after the next sign-in.
export async function signOutIdle(): Promise<void> {
  // The terminal may still be in use. A new session overwrites the cookie and is ended instead,
  // so that the browser loses its access and the terminal doesn't.
  if (localStorage.getItem(withTerminal) === session.value?.id) {
    await call('sessions', { method: 'POST', body: {}, signsIn: true }).catch(() => undefined);
  }
  await endOnServer();
  ended.set(true);
}

async function endOnServer(): Promise<void> {
  await call('session', { method: 'DELETE', signsIn: true }).catch(() => undefined);
  localStorage.removeItem(mark);
}

// Nothing of what was shown may stay in memory.
function leave(): void {
  history.replaceState(null, '', '#');
  location.reload();
}
tabs.onmessage = leave;

// Resolves when somebody has signed in again.
export function endSession(): Promise<void> {
  if (!session.value) session.set(null);
  ended.set(true);
  return new Promise((resolve) => waiting.push(resolve));
}

// Nobody can change the past.
export function may(scope: string): boolean {
  return holds(scope) && !(pastMoment() && scope.endsWith(':write'));
}

export function holds(scope: string): boolean {
  if (scope === 'portal:write' && holds('keys:write')) return true;
  if (scope === 'keys:check' && holds('keys:verify')) return true;
  const held = session.value?.scopes ?? [];
  const [area] = scope.split(':');
  return held.some((one) => one === '*' || one === scope || one === `${area}:*`);
}

// Keys are shown as they were at the moment that the page shows.
function atMoment(path: string): string {
  const at = pastMoment();
  if (!at || !/^(workspaces\/[^/?]+\/(keys|accounts)|keys\/[^/?:]+)(\?|$)/.test(path)) return path;
  return `${path}${path.includes('?') ? '&' : '?'}asOf=${encodeURIComponent(at)}`;
}

caller.api = '../v1/';
caller.headers = consoleHeaders;
caller.place = atMoment;
caller.signInAgain = endSession;
// A person who may do everything can give lasting access without an admin key.
caller.change = (path, options) =>
  (isPerson() && may('*') && !session.value?.workspace ? call : change)(path, options);
