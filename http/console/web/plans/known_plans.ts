// The plans of a workspace, for the screens that name or offer them.

import { limitText } from '../portal/named_meters';
import * as en from '../portal/text/en';
import * as es from '../portal/text/es';
import { useReading, type Reading } from '../reading';
import type { Plan, Quota } from '../schema';
import { overageText, quotaLimit, rateLimitText, weekdays } from '../screens/quota';
import { text } from '../text';
import { t } from '../text/language';
import type { Page } from '../types';
import { systemWorkspace, workspaces } from '../workspaces';

// A workspace has at most 1,000 plans, so one page holds them all.
export function usePlans(workspace: string | undefined, keepSeconds = 60): Reading<Page<Plan>> {
  const hasPlans = workspace && workspace !== systemWorkspace;
  return useReading(hasPlans ? `workspaces/${workspace}/plans?limit=1000` : null, keepSeconds);
}

export function usePlanOf(workspace: string, slug: string | null | undefined): Plan | undefined {
  return usePlans(slug ? workspace : undefined).body?.items.find((one) => one.slug === slug);
}

export function usePlanName(workspace: string, slug: string | null | undefined): string {
  return usePlanOf(workspace, slug)?.name ?? slug ?? text.planNone;
}

export const metersOf = (workspace: string): string[] =>
  Object.keys(workspaces.value?.find(({ slug }) => slug === workspace)?.meters ?? {});

// Whether a portal session should name the right `caps`.
export const useHasCaps = (workspace: string): boolean =>
  usePlans(workspace).body?.items.some((one) => one.namedLimits || one.quota?.overage) ||
  metersOf(workspace).length > 0;

// A customer's billing date replaces the anchor of their plan's quota.
function billedOn(date: string, quota: Quota): Quota {
  if (!/^\d{4}-\d\d-\d\d$/.test(date)) return quota;
  const anchors: Record<string, Quota['anchor']> = {
    week: weekdays.at(new Date(date).getUTCDay() - 1),
    month: Number(date.slice(8)),
    year: date.slice(5),
  };
  return { ...quota, anchor: anchors[quota.window ?? ''] };
}

type Terms = Pick<Plan, 'quota' | 'rateLimit' | 'keyRateLimit' | 'namedLimits'>;

export const meterWords = t(en.quota, es.quota);

export const namedTexts = ({ namedLimits }: Terms): string[] =>
  Object.entries(namedLimits ?? {}).map(
    ([name, one]) =>
      `${name} (${one.meter}): ${limitText(one, meterWords)}${overageText(one.overage)}`,
  );

export function planLimits(plan: Terms, billingDate = ''): string {
  const { quota, rateLimit, keyRateLimit } = plan;
  const limits = [
    quota && quotaLimit(billedOn(billingDate, quota)),
    rateLimit && rateLimitText(rateLimit),
    keyRateLimit && text.planPerKey(rateLimitText(keyRateLimit)),
    ...namedTexts(plan),
  ].filter(Boolean);
  return limits.slice(0, 5).join(', ') + (limits[5] ? ', …' : '') || text.newKeyNoLimit;
}
