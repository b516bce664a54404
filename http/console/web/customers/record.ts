// A customer's record is an account with `customerSince`. The console reads it by its ID, which
// keeps the owner out of the page's address, and still works after an erasure.

import { text } from '../text';
import type { Key } from '../types';

// A customer needs no name.
export function customerName({ name, owner }: Pick<Key, 'name' | 'owner'>): string {
  return name || owner || text.keysErased;
}

// fetch would resolve "." and "..". The server ignores a trailing space.
export function customerPath(workspace: string, owner: string): string {
  const escaped = encodeURIComponent(owner).replace(/^\.\.?$/, '$&%20');
  return `workspaces/${workspace}/customers/${escaped}`;
}

// Only a customer's own route takes all of their settings.
export function settingsPath({ id, workspace, owner, customerSince }: Key): string {
  return customerSince && owner ? customerPath(workspace, owner) : `keys/${id}`;
}
