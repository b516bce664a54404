// What the editor of quotas sends for its rows.

import * as rows from '../../http/console/web/plans/limit_rows';
import type { LimitRow } from '../../http/console/web/plans/limit_rows';
import type { Plan } from '../../http/console/web/schema';
import { customerLimitsOf } from '../../http/console/web/screens/limit_form';
import type { Key } from '../../http/console/web/types';
import { isEqual, run } from './testing';

const plan = {
  quota: { limit: 500, window: 'month', timeZone: 'Asia/Tokyo', anchor: 17, overage: 80 },
  namedLimits: {
    mail: { kind: 'quota', meter: 'emails', limit: 0, window: 'never', overage: 'unlimited' },
    burst: { kind: 'rate', meter: 'checks', limit: 5, window: '90s', per: 'key', except: ['sms'] },
  },
} as unknown as Plan;

const quota = (limit: number, meter: string, window: string, overage?: number): LimitRow =>
  rows.newRow({ kind: 'quota', meter, limit, window, overage });

// The request after an edit of the row with this name.
function edited(old: LimitRow[], name: string, part: Partial<LimitRow>): unknown {
  return rows.changedRows(old.map((row) => (row.name === name ? { ...row, ...part } : row)), old);
}

const customer = (own: Partial<Key>): LimitRow[] =>
  rows.rowsUnder(plan, customerLimitsOf(own).rows);

export default run({
  'the rows of a plan hold all of it, and send nothing unless they are edited': () => {
    isEqual(rows.changedRows(rows.rowsOfPlan(plan), []), plan);
    isEqual(rows.changedRows(rows.rowsOfPlan(plan), rows.rowsOfPlan(plan)), {});
  },
  'the longest new quota on units is the plain one, and all others get a name': () => {
    const added = [quota(9, 'cost', 'day'), quota(30, 'cost', 'month', 5)];
    const names = rows.namesOf([...added, quota(1, 'sms', 'day'), quota(2, 'sms', 'day')]);
    isEqual(names, ['cost-day', '', 'sms-day', 'sms-day-2']);
    isEqual(rows.changedRows(added, []), {
      quota: { limit: 30, window: 'month', overage: 5 },
      namedLimits: { 'cost-day': { kind: 'quota', meter: 'cost', limit: 9, window: 'day' } },
    });
  },
  'a saved quota keeps its place': () => {
    const all = { kind: 'quota', meter: 'cost', limit: 9, window: 'week' };
    const named = rows.namedRows({ all });
    isEqual(edited(named, 'all', { limit: '10' }), { namedLimits: { all: { limit: 10 } } });
    isEqual(rows.namesOf([...named, quota(1, 'cost', 'day')]), ['all', 'cost-day']);
    isEqual(rows.namesOf([rows.rowsOfPlan(plan)[0], quota(1, 'cost', 'year')]), ['', 'cost-year']);
  },
  'what is cleared in a plan is sent as null': () => {
    const old = rows.rowsOfPlan(plan);
    isEqual(edited(old, '', { beyond: '' }), { quota: { ...plan.quota, overage: null } });
    isEqual(edited(old, '', { limit: '' }), { quota: null });
    isEqual(edited(old, 'mail', { beyond: '' }), { namedLimits: { mail: { overage: null } } });
    isEqual(rows.changedRows(old.slice(0, 2), old), { namedLimits: { burst: null } });
  },
  'a customer states only what differs from the plan': () => {
    isEqual(edited(customer({}), '', { limit: '900' }), { quota: { limit: 900 } });
    isEqual(edited(customer({}), '', { beyond: 'deny' }), { quota: { overage: 0 } });
    isEqual(edited(customer({}), 'burst', { except: [] }), {
      namedLimits: { burst: { except: [] } },
    });
    const own = customer({ quotaOverride: { limit: 9 }, namedLimits: { gone: { overage: 0 } } });
    isEqual(edited(own, '', { limit: '' }), { quota: null });
    isEqual(edited(own, 'gone', { limit: '3' }), { namedLimits: { gone: { limit: 3 } } });
  },
  'a customer who returns to the period of the plan gets no quota without an end': () => {
    const own = customer({ quotaOverride: { limit: 9, window: 'day' } });
    isEqual(edited(own, '', { window: '' }), { quota: { limit: 9, window: 'month' } });
  },
});
