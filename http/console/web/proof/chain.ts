// Follows the events of one key: steps 4 and 9 of docs/contributing/key-proofs.md.

import { Entry, Struct } from './entry';
import { Bytes, ensure, isSame } from './tree';

/** In milliseconds since 1970, with `since` and without `until`. An open end is infinite. */
export interface Period {
  since: number;
  until: number;
}

export interface State {
  revision: number;
  lastSeq: number;
  total: number;
}

/** What a row adds to the total. A charge counts no check, and adds 1. */
const countOf = (row: Struct): number => Math.max(row.bits(2, 32, 32), 1);

/** Each event continues where the one before it ended. */
export class Chain implements State {
  revision = 0;
  lastSeq = 0;
  total = 0;
  removed?: { checks: number; until: number };
  isPastPeriod = false;
  private checks = 0; // within the period
  private hasChecks = false;
  private lastChange: Bytes = new Uint8Array();

  /** As long as checks before the event `removedUntil` may be missing. */
  constructor(
    private readonly key: bigint,
    private removedUntil?: number,
    private readonly period: Period = { since: -Infinity, until: Infinity },
  ) {}

  /**
   * What the key had come to at its last removed check. From there on, everything must follow.
   */
  private takeUp(total: number, lastSeq: number): void {
    const until = this.removedUntil;
    this.removedUntil = undefined;
    if (until === undefined || total <= this.total) return;
    if (lastSeq !== this.lastSeq && !(lastSeq > this.lastSeq && lastSeq < until)) return;
    this.removed = { checks: total - this.total, until: Math.max(until, lastSeq) };
    [this.total, this.lastSeq] = [total, lastSeq];
  }

  /** The state at the seal. If no check is left that tells it, the key's head there does. */
  seal(head?: State): State & { checks: number } {
    if (head) this.takeUp(head.total, head.lastSeq);
    const { revision, lastSeq, total, checks } = this;
    return { revision, lastSeq, total, checks };
  }

  add(entry: Entry, leaf: Bytes): void {
    const { seq } = entry;
    ensure(seq > this.lastSeq || (seq === 0 && this.revision === 0), 'broken', seq);
    if (entry.key === this.key) {
      ensure(entry.revision === this.revision + 1, 'broken', seq);
      ensure(isSame(entry.previous, this.lastChange), 'broken', seq);
      [this.revision, this.lastChange] = [entry.revision, leaf];
    } else {
      this.addChecks(entry);
    }
    this.lastSeq = seq;
  }

  private addChecks({ seq, time, type, body }: Entry): void {
    const rows = type === 'KeysUsed' ? body.structs(0) : [];
    const own = rows.filter((row) => row.key(0) === this.key);
    ensure(own.length > 0 && !this.isPastPeriod, 'broken', seq);
    const [total, lastSeq] = [own[0].number(5) - countOf(own[0]), own[0].number(6)];
    const isBeforePeriod = time < this.period.since;
    if (isBeforePeriod && !this.hasChecks) {
      // Time never goes back, so all checks that this skips are before the period too.
      ensure(total >= 0 && lastSeq >= this.lastSeq, 'broken', seq);
      [this.total, this.lastSeq, this.removedUntil] = [total, lastSeq, undefined];
    } else if (this.removedUntil !== undefined && seq >= this.removedUntil) {
      this.takeUp(total, lastSeq);
    }
    this.hasChecks = true;
    if (time >= this.period.until) [this.isPastPeriod, this.removedUntil] = [true, undefined];
    for (const row of own) {
      this.total += countOf(row);
      ensure(row.number(5) === this.total && row.number(6) === this.lastSeq, 'broken', seq);
      if (!isBeforePeriod && !this.isPastPeriod) this.checks += row.bits(2, 32, 32);
    }
  }
}
