// What the drivers of all runtimes and frameworks share: the clients, the options of the guards,
// and the counts. Neither this nor its imports need anything from Node.
import { Keyledger, KeyledgerError, UnavailableError, expressGuard } from "keyledger";
import type { ClientOptions, GuardOptions } from "keyledger";
import type { Operations } from "./operations.mjs";
import { operationsOf } from "./operations.mjs";
import { optionsOf, release } from "./stacks.mjs";

export type Application = ReturnType<typeof application>;

interface Host {
  fetch?: ClientOptions["fetch"];
  /** Serves another application, and gives its port. */
  addApplication?(settings: object): Promise<number>;
}

export function application(settings: any, host: Host = {}) {
  const { url, token, retries, batch, check, onUnavailable, proxies, preflight } = settings;
  const earlierHeaders = Object.entries<string>(settings.earlierHeaders ?? {});
  const traceparent = settings.traceparent && (() => settings.traceparent);
  const timeout = 1000 * settings.timeout;
  const passOn: ClientOptions["fetch"] = (target, init) => (host.fetch ?? fetch)(target, init);
  const transport = settings.ownTransport ? passOn : host.fetch;
  const shared = { retries, batch, traceparent, timeout, fetch: transport };
  const client = new Keyledger({ url, token, ...shared });
  let hookCalls = 0;
  const onError = () => hookCalls++;
  const options: GuardOptions<unknown> = { ...check, onUnavailable, proxies, preflight, onError };
  let handlerCalls = 0;

  /** The path of each stack, and the arguments of its guards. */
  const stacks = Object.entries<any[]>(settings.stacks ?? {}).map(([name, specs]) => ({
    path: `/stacks/${name}`,
    guards: specs.map(argumentsOf),
  }));

  function argumentsOf(spec: any) {
    const own = spec.client ? new Keyledger({ ...spec.client, ...shared }) : client;
    return [own, optionsOf(spec, onError)] as const;
  }

  function acceptsGuard(spec: object): boolean {
    try {
      expressGuard(...argumentsOf(spec));
      return true;
    } catch (error) {
      if (error instanceof TypeError) return false;
      throw error;
    }
  }

  function handle(key: unknown): object {
    handlerCalls++;
    return { key };
  }

  async function waitForRefunds(milliseconds?: number): Promise<boolean> {
    const clients = new Set(stacks.flatMap(({ guards }) => guards.map(([own]) => own)));
    const waits = [...clients.add(client)].map((one) => one.waitForRefunds(milliseconds));
    return !(await Promise.all(waits)).includes(false);
  }

  async function perform(order: any): Promise<object> {
    const operations: Operations = {
      ...operationsOf(client, order),
      release: () => (release(order.id), true),
      acceptsGuard: () => acceptsGuard(order.body),
      waitForRefunds: () => waitForRefunds(order.units),
      hookCalls: () => hookCalls,
      handlerCalls: () => handlerCalls,
      addApplication: () => host.addApplication!(order.body),
    };
    try {
      return { result: await operations[order.op]() };
    } catch (error) {
      if (!(error instanceof KeyledgerError)) throw error;
      const { status, code, rule = null } = error;
      return { error: { unavailable: error instanceof UnavailableError, status, code, rule } };
    }
  }

  return { client, options, stacks, earlierHeaders, handle, waitForRefunds, perform };
}
