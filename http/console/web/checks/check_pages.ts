// Reads the recorded checks of a key or customer, with the periods for which some are missing.

import { read } from '../api';
import type { RecordedCheckPage } from '../schema';

// The server bounds its work for one page, so a page can be empty and still have a successor.
// Without a bound here too, looking for the denials of a busy key would read its whole history.
const requestsMax = 5;

export const noChecks: RecordedCheckPage = {
  items: [],
  nextCursor: null,
  detailsFrom: null,
  gaps: [],
};

// Adds up to `wanted` checks to those that were found. `path` has a query.
export async function readChecks(
  path: string,
  before: RecordedCheckPage,
  wanted: number,
  stop: AbortSignal,
): Promise<RecordedCheckPage> {
  const total = before.items.length + wanted;
  let found = before;
  for (let requests = 0; requests < requestsMax && found.items.length < total; requests += 1) {
    const cursor = found.nextCursor ? `&cursor=${encodeURIComponent(found.nextCursor)}` : '';
    const limit = total - found.items.length;
    const page = await read<RecordedCheckPage>(`${path}&limit=${limit}${cursor}`, stop);
    found = {
      items: [...found.items, ...page.items],
      nextCursor: page.nextCursor,
      detailsFrom: page.detailsFrom ?? found.detailsFrom,
      gaps: [...found.gaps, ...page.gaps],
    };
    if (!page.nextCursor) break;
  }
  return found;
}
