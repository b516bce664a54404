// Reads the proof of a key's history from the server, page by page, and verifies it.

import { useCallback, useEffect, useMemo, useState } from 'react';
import { call, Problem, query } from '../api';
import { ownName } from '../base';
import type { Asked, Options, Progress, ProofPage, ProvedHistory } from './key_proof';
import { verifyKeyProof } from './key_proof';
import { download, fileNameOf, type Sink } from './saved';
import { ProofError } from './tree';

export type Unavailable = 'slow' | 'noCrypto' | 'file';
export type Verdict =
  | { state: 'checking'; progress?: Progress }
  | { state: 'verified'; history: ProvedHistory; verifierKey: string }
  | { state: 'failed'; error: ProofError; verifierKey: string }
  | { state: 'unavailable'; why: Unavailable | Problem };

// The verifier key that somebody has entered in this browser.
const stored = ownName('keyledger-verifier-key');
export const trustedKey = (): string => localStorage.getItem(stored) ?? '';

const attempts = 20;

async function readPage(path: string, stop: AbortSignal): Promise<ProofPage> {
  for (let attempt = 0; attempt < attempts; attempt++) {
    const answer = await call<ProofPage>(path, { signal: stop });
    if (answer.status !== 202) return answer.body;
    // The server seals the newest changes now, which takes about a second.
    const wait = Number(answer.headers.get('Retry-After')) || 1;
    await new Promise((resolve) => setTimeout(resolve, 1000 * wait));
    stop.throwIfAborted();
  }
  throw new Problem(202, {});
}

const timeOf = (moment?: number): string | null => new Date(moment ?? NaN).toJSON();

// `covers` is the newest event that the proof has to cover; by default, the ledger's newest.
export async function* fetchPages(
  id: string,
  { withChecks, since, until, covers }: Asked & { covers?: number },
  stop: AbortSignal,
  copy?: Sink,
): AsyncGenerator<ProofPage, void> {
  covers ??= Number((await call('session', { signal: stop })).headers.get('X-Ledger-Seq'));
  const uses = withChecks ? 'true' : null;
  let search = query({ proof: 'true', covers, uses, since: timeOf(since), until: timeOf(until) });
  for (;;) {
    const page = await readPage(`keys/${id}/events${search}`, stop);
    await copy?.write(`${JSON.stringify(page)}\n`);
    yield page;
    if (!('page' in page) || page.nextCursor === null) return;
    search = query({ proof: 'true', cursor: page.nextCursor });
  }
}

async function readVerifierKey(stop: AbortSignal): Promise<string> {
  const response = await fetch('../v1/ledger/key', { signal: stop }).catch(() => undefined);
  if (!response?.ok) throw new Problem(response?.status ?? 0, {});
  return (await response.text()).trim();
}

function reasonOf(error: unknown): Unavailable | Problem {
  if (error instanceof DOMException && error.name !== 'NotSupportedError') return 'file';
  if (!(error instanceof Problem)) return 'noCrypto';
  return error.status === 202 ? 'slow' : error;
}

export interface Job extends Pick<Options, 'asked' | 'keep'> {
  id: string;
  pages: (stop: AbortSignal) => AsyncIterable<ProofPage>;
  // It is saved once there is a verdict, since a false proof is evidence too.
  file?: Sink;
}

async function verify(job: Job, stop: AbortSignal, show: (now: Verdict) => void): Promise<Verdict> {
  // Browsers have it only on pages that came by HTTPS, or from this machine.
  if (!globalThis.crypto?.subtle) return { state: 'unavailable', why: 'noCrypto' };
  const onProgress = (progress: Progress): void => {
    stop.throwIfAborted();
    show({ state: 'checking', progress });
  };
  try {
    const verifierKey = trustedKey() || (await readVerifierKey(stop));
    const options = { asked: job.asked, keep: job.keep, onProgress };
    const verdict = await verifyKeyProof(job.pages(stop), job.id, verifierKey, options).then(
      (history): Verdict => ({ state: 'verified', history, verifierKey }),
      (error): Verdict => {
        if (!(error instanceof ProofError)) throw error;
        return { state: 'failed', error, verifierKey };
      },
    );
    await job.file?.close();
    return verdict;
  } catch (error) {
    await job.file?.abort?.().catch(() => undefined);
    return { state: 'unavailable', why: reasonOf(error) };
  }
}

// Runs the job until it ends or another takes its place.
export function useVerdict(job: Job): Verdict {
  const [shown, setShown] = useState<{ job: Job; verdict: Verdict }>();
  useEffect(() => {
    const stop = new AbortController();
    const show = (verdict: Verdict): void => {
      if (!stop.signal.aborted) setShown({ job, verdict });
    };
    void verify(job, stop.signal, show).then(show);
    return () => stop.abort();
  }, [job]);
  return shown?.job === job ? shown.verdict : { state: 'checking' };
}

const changesKept = 10_000;

export interface Verification {
  verdict: Verdict;
  // Verifies again, by this key from now on; by the server's if it is empty.
  trust: (verifierKey: string) => void;
  again: () => void;
  // Saves the pages that led to the verdict.
  save: () => void;
}

// `seq` is the newest change that the proof has to cover.
export function useKeyProof(id: string, seq: number): Verification {
  const [turn, setTurn] = useState(0);
  const [job, save] = useMemo((): [Job, () => void] => {
    const [asked, copy] = [{ withChecks: false, covers: seq }, download(fileNameOf(id))];
    const pages: Job['pages'] = (stop) => fetchPages(id, asked, stop, copy);
    return [{ id, pages, asked, keep: changesKept }, copy.close];
  }, [id, seq, turn]);
  const verdict = useVerdict(job);
  const again = useCallback(() => setTurn((old) => old + 1), []);
  const trust = useCallback(
    (verifierKey: string) => {
      if (verifierKey.trim()) localStorage.setItem(stored, verifierKey.trim());
      else localStorage.removeItem(stored);
      again();
    },
    [again],
  );
  return { verdict, trust, again, save };
}
