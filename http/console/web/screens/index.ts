// All screens, who may open them, and where the navigation shows them.

import { usableDataTabs } from '../data/access';
import { holds, session } from '../session';
import type { text } from '../text';

export type ScreenName = keyof typeof text.screens;

export interface ScreenEntry {
  name: ScreenName;
  // The screen needs all of these.
  scopes: string[];
  // Not for an admin who is bound to one workspace.
  ofAll?: boolean;
  // A further condition.
  when?: () => boolean;
  // It can show a past moment.
  past?: boolean;
}

const readsKeys = ['keys:read', 'workspaces:read'];

export const screens: ScreenEntry[] = [
  { name: 'keys', scopes: readsKeys, past: true },
  { name: 'audit', scopes: ['events:read', 'workspaces:read'], past: true },
  { name: 'changes', scopes: ['events:read'] },
  { name: 'readings', scopes: ['events:read'] },
  { name: 'reviews', scopes: ['events:read'] },
  { name: 'events', scopes: ['events:read'] },
  { name: 'workspaces', scopes: ['workspaces:read'] },
  { name: 'webhooks', scopes: ['events:read'] },
  { name: 'team', scopes: ['keys:read'], ofAll: true, past: true },
  { name: 'admins', scopes: ['keys:read'], ofAll: true, past: true },
  { name: 'cluster', scopes: ['cluster:read'], ofAll: true },
  { name: 'portal', scopes: ['workspaces:read'] },
  { name: 'plans', scopes: ['workspaces:read'] },
  { name: 'customers', scopes: readsKeys, past: true },
  { name: 'statements', scopes: readsKeys },
  { name: 'reports', scopes: ['events:read'], past: true },
  { name: 'data', scopes: [], when: () => usableDataTabs().length > 0 },
  { name: 'overview', scopes: readsKeys },
  { name: 'connect', scopes: readsKeys },
  { name: 'cli', scopes: [] },
  { name: 'manual', scopes: [] },
];

type SectionName = keyof typeof text.sections;

const sections: [SectionName, ScreenName[]][] = [
  ['overview', ['overview']],
  ['customers', ['customers']],
  ['keys', ['keys']],
  ['audit', ['audit', 'changes', 'readings', 'reports', 'reviews', 'events']],
  ['settings', ['workspaces', 'plans', 'portal', 'webhooks', 'team', 'data', 'cluster']],
];

// Screens that have no tab of their own, and the screen that links to each.
export const parents: Partial<Record<string, ScreenName>> = {
  connect: 'overview',
  statements: 'customers',
  admins: 'team',
};

export const screenNamed = (name: string): ScreenEntry | undefined =>
  screens.find((one) => one.name === name);

export function mayOpen(name: ScreenName): boolean {
  const entry = screenNamed(name);
  if (!entry || (entry.ofAll && session.value?.workspace)) return false;
  return entry.scopes.every(holds) && (entry.when?.() ?? true);
}

export function openSections(): { name: SectionName; tabs: ScreenName[] }[] {
  return sections
    .map(([name, tabs]) => ({ name, tabs: tabs.filter(mayOpen) }))
    .filter(({ tabs }) => tabs.length > 0);
}

export const home = (): ScreenName => openSections()[0]?.tabs[0] ?? 'cli';
