// Changes that need the admin key, against a server that answers from a list.

import { asProblem, type Problem } from '../../http/console/web/api';
import { change, confirmation, warned } from '../../http/console/web/confirmation';
import type { Confirmation } from '../../http/console/web/confirmation';
import { isEqual, run } from './testing';

type Reply = [status: number, body?: object] | 'lost';
const exceeds: Reply = [403, { rule: 'exceeds_caller' }];
const rotate = 'keys/key_1:rotate';
const create = 'workspaces/system/keys';

if (typeof document === 'undefined') {
  Object.assign(globalThis, { document: { documentElement: { lang: 'en' } } });
}

interface Started {
  // The Authorization and the Idempotency-Key of each request.
  sent: (string | null)[][];
  outcome: Promise<number | Problem>;
}

// Resolves when the change has ended or waits for the key.
async function start(path: string, ...replies: Reply[]): Promise<Started> {
  const sent: Started['sent'] = [];
  globalThis.fetch = async (_, request) => {
    const headers = new Headers(request?.headers);
    sent.push([headers.get('Authorization'), headers.get('Idempotency-Key')]);
    const reply = replies.shift() ?? 'lost';
    if (reply === 'lost') throw new TypeError('no connection');
    return new Response(JSON.stringify(reply[1] ?? {}), { status: reply[0] });
  };
  let stop = (): void => undefined;
  const asked = new Promise<void>((resolve) => (stop = confirmation.listen(resolve)));
  const options = { method: 'POST', body: {}, idempotencyKey: 'once' } as const;
  const outcome = change(path, options).then(({ status }) => status, asProblem);
  if (!confirmation.value) await Promise.race([asked, outcome]);
  stop();
  return { sent, outcome };
}

function question(): Confirmation {
  if (!confirmation.value) throw new Error('nobody was asked');
  return confirmation.value;
}

// Returns the Idempotency-Key and the body of each request, the warnings shown, and the outcome.
async function askingFirst(saves: boolean, ...replies: [number, object?][]): Promise<unknown[]> {
  const seen: unknown[] = [];
  globalThis.fetch = async (_, request) => {
    seen.push(`${new Headers(request?.headers).get('Idempotency-Key')} ${request?.body}`);
    const [status, body = {}] = replies.shift() ?? [500];
    return new Response(JSON.stringify(body), { status });
  };
  const stop = warned.listen(() => {
    seen.push(...(warned.value?.details ?? []));
    warned.value?.answer(saves);
  });
  const options = { method: 'PATCH', body: {}, idempotencyKey: 'once', asksFirst: true } as const;
  const { status } = await change('keys/key_1', options).catch(asProblem);
  stop();
  return [...seen, status];
}

export default run({
  'a change with warnings is made only if the user accepts them': async () => {
    const [first, second] = ['once-if {"refuseWarnings":true}', 'once {}'];
    const warnings = { rule: 'has_warnings', warnings: [{ detail: 'It pays.' }] };
    isEqual(await askingFirst(true, [200]), [first, 200]);
    isEqual(await askingFirst(true, [409, warnings], [200]), [first, 'It pays.', second, 200]);
    isEqual(await askingFirst(false, [409, warnings]), [first, 'It pays.', 409]);
    isEqual(await askingFirst(true, [400, { errors: [{ pointer: '/quota' }] }]), [first, 400]);
  },
  'what the session may do, or the key may not, asks nothing': async () => {
    isEqual(await (await start(rotate, [200])).outcome, 200);
    const { outcome } = await start(rotate, [403, { rule: 'beyond_authority' }]);
    isEqual(asProblem(await outcome).rule, 'beyond_authority');
    isEqual(confirmation.value, null);
  },
  'a refused change is repeated with the key and the same Idempotency-Key': async () => {
    const { sent, outcome } = await start(rotate, exceeds, [200]);
    isEqual(await question().send('kl_a'), null);
    isEqual(await outcome, 200);
    isEqual(sent, [
      [null, 'once'],
      ['Bearer kl_a', 'once'],
    ]);
    isEqual(confirmation.value, null);
  },
  'a new admin key is never requested with the session': async () => {
    const { sent, outcome } = await start(create, [201]);
    for (const token of ['', 'two words', 'clé…']) {
      isEqual((await question().send(token))?.status, 401, token);
    }
    isEqual(sent, []);
    await question().send('kl_a');
    isEqual(await outcome, 201);
  },
  'after a wrong or too weak key, another can be tried': async () => {
    const { outcome } = await start(create, [401], exceeds, [201]);
    isEqual((await question().send('kl_wrong'))?.status, 401);
    isEqual((await question().send('kl_weak'))?.status, 403);
    await question().send('kl_a');
    isEqual(await outcome, 201);
  },
  'a fault of the request goes back to its form': async () => {
    const { outcome } = await start(create, [400]);
    await question().send('kl_a');
    isEqual(asProblem(await outcome).status, 400);
    isEqual(confirmation.value, null);
  },
  'canceling sends nothing more': async () => {
    const { sent, outcome } = await start(rotate, exceeds);
    question().cancel();
    isEqual(asProblem(await outcome).rule, 'not_confirmed');
    isEqual([sent.length, confirmation.value], [1, null]);
  },
  'canceling after a lost answer still says that the outcome is unknown': async () => {
    const { outcome } = await start(create, 'lost');
    isEqual((await question().send('kl_a'))?.unknown, true);
    question().cancel();
    isEqual(asProblem(await outcome).unknown, true);
  },
  'a second change does not take over the open question': async () => {
    const first = await start(create);
    const open = question();
    isEqual(asProblem(await (await start(create)).outcome).rule, 'not_confirmed');
    isEqual(question() === open, true);
    open.cancel();
    await first.outcome;
  },
});
