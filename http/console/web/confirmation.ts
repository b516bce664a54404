// The two questions that can come between a form and its change.
//
// A session hands out nothing that outlasts it, so such a change is sent with an admin key instead.
// The key is asked for each time, and kept nowhere. parts/confirm.tsx is the dialog.
//
// A change with `asksFirst` is sent on the condition that the server has no warning about it. If it
// has, parts/warnings.tsx shows them, and the user can send the change without the condition.

import { asProblem, call, Problem, type Answer, type Call } from './api';
import { Shared } from './store';

export interface Confirmation {
  // Sends the change with this key. A problem is one that another try may solve: the question stays
  // open. Every other outcome goes to whoever made the change.
  send: (token: string) => Promise<Problem | null>;
  cancel: () => void;
}

export const confirmation = new Shared<Confirmation | null>(null);

// Without a token that fits in a header, the server would go by the session's cookie.
const tokenForm = /^[!-~]+$/;

export interface Warned {
  details: string[];
  answer: (saves: boolean) => void;
}

export const warned = new Shared<Warned | null>(null);

export async function change<Body>(path: string, options: Call = {}): Promise<Answer<Body>> {
  if (!options.asksFirst) return authorized(path, options);
  const body = { ...(options.body as object), refuseWarnings: true };
  // A retry begins here again, and the server refuses one Idempotency-Key for two bodies.
  const idempotencyKey = options.idempotencyKey && `${options.idempotencyKey}-if`;
  try {
    return await authorized<Body>(path, { ...options, body, idempotencyKey });
  } catch (error) {
    const { rule, warnings: details } = asProblem(error);
    if (rule !== 'has_warnings') throw error;
    const saves = await new Promise((answer) => warned.set({ details, answer }));
    warned.set(null);
    if (!saves) throw error;
    return authorized(path, options);
  }
}

async function authorized<Body>(path: string, options: Call): Promise<Answer<Body>> {
  // The server wouldn't refuse these: it would let the new key end with the session.
  if (['workspaces/system/keys', 'people', 'workloads'].includes(path)) {
    return confirmed(path, options);
  }
  try {
    return await call<Body>(path, options);
  } catch (error) {
    if (asProblem(error).rule !== 'exceeds_caller') throw error;
    return confirmed(path, options);
  }
}

// Every try has the Idempotency-Key of `options`. The server shares it between an admin key and its
// sessions, so nothing happens twice.
async function confirmed<Body>(path: string, options: Call): Promise<Answer<Body>> {
  let ifCanceled = new Problem(403, { rule: 'not_confirmed' });
  // The open dialog is about another change.
  if (confirmation.value) throw ifCanceled;
  return new Promise<Answer<Body>>((resolve, reject) => {
    const send = async (token: string): Promise<Problem | null> => {
      if (!tokenForm.test(token)) return new Problem(401, {});
      try {
        resolve(await call<Body>(path, { ...options, token, signsIn: true }));
      } catch (error) {
        const problem = asProblem(error);
        if (problem.unknown) ifCanceled = problem;
        if (problem.unknown || [401, 403, 429, 503].includes(problem.status)) return problem;
        reject(problem);
      }
      return null;
    };
    confirmation.set({ send, cancel: () => reject(ifCanceled) });
  }).finally(() => confirmation.set(null));
}
