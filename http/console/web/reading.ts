// Reading and writing from within a screen.

import { useCallback, useEffect, useRef, useState } from 'react';
import { readShared } from './answers';
import { asProblem, caller, type Answer, type Call, type Problem } from './api';
import { Shared } from './store';

// One listener serves all readers, because adding another takes longer the more there are.
const returns = new Shared(0);
const countReturn = () => document.hidden || returns.set(returns.value + 1);

// Calls it when the tab is looked at again.
export function useReturn(again: () => void): void {
  useEffect(() => {
    document.addEventListener('visibilitychange', countReturn);
    return returns.listen(() => again());
  }, [again]);
}

// All polls follow one clock, so that polls of the same path become one request.
const clock = new Shared(0);
const tick = () => document.hidden || clock.set(clock.value + 1);
let timer = 0;

// Calls it every few seconds while the tab is visible, for what changes without anybody's doing.
export function useRefresh(again: () => void, isOn = true, seconds = 5): void {
  useEffect(() => {
    if (!isOn) return undefined;
    if (!timer) timer = window.setInterval(tick, 1000);
    return clock.listen(() => clock.value % Math.ceil(seconds) === 0 && again());
  }, [again, isOn, seconds]);
}

export interface Reading<Body> {
  body: Body | null;
  problem: Problem | null;
  busy: boolean;
  again: () => void;
}

// Reads a path, again when it changes, when the tab is looked at again, and on `again()`. What was
// there stays until the new answer is. Without a path it reads nothing. It starts with another
// screen's answer if that is less than `keepSeconds` old.
export function useReading<Body>(path: string | null, keepSeconds = 0): Reading<Body> {
  const [state, setState] = useState<{ path: string; body: Body } | null>(null);
  const [problem, setProblem] = useState<Problem | null>(null);
  const [busy, setBusy] = useState(false);
  const [turn, setTurn] = useState(0);
  const lastTurn = useRef(turn);
  const again = useCallback(() => setTurn((old) => old + 1), []);

  useEffect(() => {
    if (path === null) return undefined;
    const stop = new AbortController();
    setBusy(true);
    const freshness = turn === lastTurn.current ? keepSeconds : 'fresh';
    lastTurn.current = turn;
    readShared<Body>(path, freshness, stop.signal).then(
      (body) => {
        setState({ path, body });
        setProblem(null);
        setBusy(false);
      },
      (error) => {
        if (stop.signal.aborted) return;
        setProblem(asProblem(error));
        setBusy(false);
      },
    );
    return () => stop.abort();
  }, [path, turn]);

  useReturn(again);
  return { body: state?.body ?? null, problem, busy, again };
}

export interface Writing {
  busy: boolean;
  problem: Problem | null;
  // Undefined if it failed: `problem` says why.
  write: <Body>(path: string, options: Call) => Promise<Answer<Body> | undefined>;
  clear: () => void;
}

// One change at a time. The same request, sent again, has the same Idempotency-Key until it
// succeeds, so it does nothing twice.
export function useWriting(): Writing {
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem | null>(null);
  const last = useRef({ request: '', key: '' });
  const sender = useRef<HTMLElement | null>(null);

  // A button loses the focus while it is disabled. After a failure it gets it back.
  useEffect(() => {
    if (problem && document.hasFocus() && document.activeElement === document.body) {
      sender.current?.focus({ preventScroll: true });
    }
  }, [problem]);

  const write = useCallback(async <Body>(path: string, options: Call) => {
    const request = JSON.stringify([path, options.method, options.body, options.revision]);
    if (last.current.request !== request) last.current = { request, key: crypto.randomUUID() };
    const focused = document.activeElement as HTMLElement | null;
    if (focused !== document.body) sender.current = focused;
    setBusy(true);
    setProblem(null);
    try {
      const sent = { ...options, idempotencyKey: last.current.key };
      const answer = await caller.change<Body>(path, sent);
      last.current = { request: '', key: '' };
      return answer;
    } catch (error) {
      setProblem(asProblem(error));
      return undefined;
    } finally {
      setBusy(false);
    }
  }, []);
  const clear = useCallback(() => setProblem(null), []);
  return { busy, problem, write, clear };
}
