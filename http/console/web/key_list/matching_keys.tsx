// The keys that match the address. The server searches, filters, sorts and counts them.

import type { ReactElement } from 'react';
import { health } from '../customers/keys_of';
import { CustomerMatches } from '../customers/matches';
import { usePages, type Pages } from '../pages';
import { More } from '../parts/more';
import { Trouble } from '../parts/trouble';
import { useReturn } from '../reading';
import { address, pastMoment, replace, usePublicFilter } from '../routes';
import { FoundToken } from '../screens/found_token';
import { useSelection } from '../selection';
import { text } from '../text';
import { useTokenSearch } from '../token_search';
import { typed } from '../typed_filters';
import type { Key, Workspace } from '../types';
import { Actions } from './actions';
import { useCounts } from './counts';
import { ExportKeys } from './export_keys';
import { filterOf, keysPath, type Filter } from './filter';
import { Filters } from './filters';
import { KeyTable, pageSize } from './key_table';
import { NoKeys } from './no_keys';

interface Properties {
  workspace: Workspace;
  query: URLSearchParams;
  onList?: (list: string) => void;
}

function sizeOf({ items, isWhole }: Pages<Key>, total?: number): string {
  if (isWhole === null) return '';
  if (isWhole || total === undefined) return text.keysFound(items.length, !isWhole);
  return text.keysShownOf(items.length, total);
}

export function MatchingKeys({ workspace, query, onList }: Properties): ReactElement {
  const { slug } = workspace;
  const isNow = !pastMoment();
  const filter = filterOf(query);
  const order = (isNow && query.get('order')) || '';
  // The server refuses `only`. If it were dropped, all keys would pass for a bookmark's matches.
  const only = query.get('only') ?? '';
  const pathBy = (by: string) => keysPath(slug, { order: by, health: health(), only, ...filter });
  // Any other order would cost a pass over all keys for each page.
  const allMatches = pathBy('newest');
  const found = usePages<Key>(order ? pathBy(order) : allMatches, pageSize);
  const { items, busy, problem } = found;
  useReturn(found.again);
  const counts = useCounts(slug, filter);
  const counted = counts.busy ? undefined : counts.matching;
  const { token, search, clear } = useTokenSearch((part) => change(part));
  usePublicFilter('q', filter.q, found.isCurrent && items.length > 0);
  usePublicFilter('owner', filter.owner, found.isCurrent && items.length > 0);

  const isFiltered = Object.values(filter).some(Boolean);
  const isEmpty = found.isCurrent && items.length === 0;
  // After a failure, the rows of the previous filter must not pass for matches.
  const hasRows = !token && !isEmpty && (found.isCurrent || !problem);
  const selection = useSelection<Key>((key) => key.id, hasRows ? items : null);
  const change = (part: Partial<Filter & { order: string }>): void => {
    clear();
    replace(address('keys', '', { workspace: slug, ...filter, order, ...part }));
  };
  const sort = (by: string): void => change({ order: by });
  const again = (): void => {
    found.again();
    counts.again();
  };
  return (
    <>
      {(isFiltered || !isEmpty || token) && (
        <Filters {...{ workspace, filter, counts, change, token, onList }} onSearch={search} />
      )}
      {!token && <CustomerMatches workspace={slug} q={filter.q} keys={items} />}
      <Trouble problem={problem} again={again} />
      {token && <FoundToken token={token} asOwner={(owner) => change(typed({ q: '', owner }))} />}
      {!token && isEmpty && <NoKeys workspace={workspace} isFiltered={isFiltered} />}
      {hasRows && (
        <>
          <div className="row key-summary">
            <p role="status">{sizeOf(found, counted?.total)}</p>
            {isNow && <OtherOrders workspace={slug} onReset={order ? () => sort('') : undefined} />}
            <ExportKeys {...{ workspace, filter }} rows={allMatches} />
          </div>
          <KeyTable
            {...{ workspace, busy, selection }}
            keys={found.isWhole === null ? null : items}
            sorting={isNow ? { order, onChange: sort } : undefined}
          />
          <More of={found} />
        </>
      )}
      <Actions
        {...{ workspace, selection }}
        matches={hasRows ? allMatches : undefined}
        total={counted && counted.total - counted.revoked}
        onChanged={again}
      />
    </>
  );
}

function OtherOrders(of: { workspace: string; onReset?: () => void }): ReactElement {
  const { workspace, onReset } = of;
  return (
    <>
      {onReset && (
        <button type="button" className="quiet" onClick={onReset}>
          {text.keysNewestFirst}
        </button>
      )}
      <a className="button quiet" href={address('overview', 'ranking', { workspace, by: 'key' })}>
        {text.keysByTraffic}
      </a>
    </>
  );
}
