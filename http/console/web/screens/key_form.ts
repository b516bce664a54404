// What somebody has entered for a new key, and the request that it becomes.

import type { Workspace } from '../types';

export interface KeyForm {
  name: string;
  owner: string;
  environment: string;
  full: boolean;
  scopes: string[];
  expires: string;
  date: string;
  rate: string;
  quota: string;
  addresses: string;
  resource: string;
  reason: string;
}

export const resourcePattern = '[A-Za-z0-9._\\-]+/.+';

export function emptyForm(workspace: Workspace): KeyForm {
  return {
    name: '',
    owner: '',
    environment: workspace.environments[0]?.name ?? '',
    full: false,
    scopes: [],
    expires: '90d',
    date: '',
    rate: '',
    quota: '',
    addresses: '',
    resource: '',
    reason: '',
  };
}

const day = 24 * 3600e3;

// The end of the chosen day where the reader is, or the chosen number of days from now.
export function endOf(form: KeyForm): Date | null {
  if (form.expires === 'never') return null;
  if (form.expires !== 'date') return new Date(Date.now() + parseInt(form.expires) * day);
  return form.date ? new Date(`${form.date}T23:59:59.999`) : null;
}

export function words(entered: string): string[] {
  return entered.split(/[\s,]+/).filter(Boolean);
}

export function bodyOf(form: KeyForm, workspace: Workspace): Record<string, unknown> {
  const body: Record<string, unknown> = {
    name: form.name.trim(),
    environment: form.environment,
    scopes: form.full ? (workspace.emptyScopes === 'all' ? [] : ['*']) : form.scopes,
  };
  // Relative, so that the same request, sent again, is the same to the server.
  if (form.expires === 'date') body.expiresAt = endOf(form)?.toISOString();
  else if (form.expires !== 'never') body.expiresAt = form.expires;
  if (form.owner.trim()) body.owner = form.owner.trim();
  if (form.rate) body.rateLimit = { limit: Number(form.rate), window: '1m' };
  if (form.quota) body.quota = { limit: Number(form.quota), window: '30d' };
  if (form.addresses.trim()) body.allowedIps = words(form.addresses);
  const [kind, ...id] = form.resource.trim().split('/');
  if (kind) body.resource = { kind, id: id.join('/') };
  if (form.reason.trim()) body.reason = form.reason.trim();
  return body;
}
