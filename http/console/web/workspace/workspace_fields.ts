// The fields of a workspace as people edit them, and the merge patch that they become.

import { changesOf } from '../screens/metadata_patch';
import { numberOrText } from '../text/formats';
import type { Scope, Workspace } from '../types';
import { lineOf, placesOf } from './token_places';

export interface EnvironmentFields {
  name: string;
  tag: string;
  // Checks a minute; empty: no limit.
  limit: string;
  free: boolean;
  isNew?: boolean;
}

export interface MeterFields {
  name: string;
  scopes: string[];
  // Set until the meter is saved. After that its name is fixed, because programs send it.
  newId?: number;
}

export interface WorkspaceFields {
  name: string;
  environments: EnvironmentFields[];
  scopes: string;
  meters: MeterFields[];
  emptyScopes: 'none' | 'all';
  onStale: 'deny' | 'serve';
  staleFor: string;
  locale: 'en' | 'es';
  shape: 'standard' | 'own';
  body: string;
  maxKeyLifetime: string;
  suspendUnusedAfter: string;
  derivedTokens: string;
  tokenFrom: string;
  defaultPlan: string;
  requireCustomer: boolean | null;
}

const firstBody = { status: '{status}', message: '{message}' };

export function formOf(of: Workspace): WorkspaceFields {
  return {
    name: of.name,
    environments: of.environments.map(({ name, tag, rateLimit, free }) => ({
      name,
      tag,
      free: !!free,
      limit: rateLimit?.window === '1m' ? String(rateLimit.limit) : '',
    })),
    scopes: of.scopes.map((one) => `${one.name} ${one.description ?? ''}`.trim()).join('\n'),
    meters: Object.entries(of.meters ?? {}).map(([name, { scopes }]) => ({
      name,
      scopes: scopes ?? [],
    })),
    emptyScopes: of.emptyScopes,
    onStale: of.onStale,
    staleFor: of.staleFor ?? '',
    locale: of.locale,
    shape: of.errors ? 'own' : 'standard',
    body: JSON.stringify(of.errors?.body ?? firstBody, null, 2),
    maxKeyLifetime: of.maxKeyLifetime ?? '',
    suspendUnusedAfter: of.suspendUnusedAfter ?? '',
    derivedTokens: of.derivedTokens?.maxLifetime ?? '',
    tokenFrom: lineOf(of.tokenFrom ?? []),
    defaultPlan: of.defaultPlan ?? '',
    requireCustomer: of.requireCustomer ?? null,
  };
}

export function isJson(entered: string): boolean {
  try {
    JSON.parse(entered);
    return true;
  } catch {
    return false;
  }
}

function scopesOf(entered: string): Scope[] {
  return entered
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean)
    .map((line) => {
      const [name = '', ...description] = line.split(/\s+/);
      return description.length > 0 ? { name, description: description.join(' ') } : { name };
    });
}

const metersIn = (meters: MeterFields[]): object =>
  Object.fromEntries(meters.map(({ name, scopes }) => [name, scopes.length ? { scopes } : {}]));

// A limit that is not of a minute stays as it is until somebody enters another.
function environmentsOf(form: WorkspaceFields, item: Workspace): object[] {
  return form.environments.map(({ name, tag, limit, free }, index) => {
    const { rateLimit: before, free: wasFree } = item.environments[index] ?? {};
    // The server keeps the value of `free` if it is omitted.
    const rest = { name, tag, ...((free || wasFree) && { free }) };
    if (limit) return { ...rest, rateLimit: { limit: numberOrText(limit), window: '1m' } };
    return { ...rest, rateLimit: before && before.window !== '1m' ? before : null };
  });
}

export function patchOf(
  form: WorkspaceFields,
  old: WorkspaceFields,
  item: Workspace,
): Record<string, unknown> {
  const patch: Record<string, unknown> = {};
  for (const name of ['name', 'emptyScopes', 'onStale', 'locale', 'requireCustomer'] as const) {
    if (form[name] !== old[name]) patch[name] = form[name];
  }
  if (form.scopes !== old.scopes) patch.scopes = scopesOf(form.scopes);
  const meters = changesOf(metersIn(old.meters), metersIn(form.meters));
  if (meters) patch.meters = meters;
  if (JSON.stringify(form.environments) !== JSON.stringify(old.environments)) {
    patch.environments = environmentsOf(form, item);
  }
  for (const name of ['staleFor', 'maxKeyLifetime', 'suspendUnusedAfter', 'defaultPlan'] as const) {
    if (form[name] !== old[name]) patch[name] = form[name].trim() || null;
  }
  if (form.derivedTokens !== old.derivedTokens) {
    const maxLifetime = form.derivedTokens.trim();
    patch.derivedTokens = maxLifetime ? { maxLifetime } : null;
  }
  if (form.tokenFrom !== old.tokenFrom) patch.tokenFrom = placesOf(form.tokenFrom);
  const isOwn = form.shape === 'own';
  if (form.shape !== old.shape || (isOwn && form.body !== old.body)) {
    patch.errors = isOwn && isJson(form.body) ? { body: JSON.parse(form.body) } : null;
  }
  return patch;
}
