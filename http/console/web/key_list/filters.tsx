// The search field and the filters above the key list.

import { useState, type ReactElement } from 'react';
import { FilterBar, FilterSelect } from '../parts/filter_bar';
import { SearchField } from '../parts/search';
import { text } from '../text';
import { readNumber } from '../text/formats';
import type { Workspace } from '../types';
import { Chips, type FilterProperties } from './chips';
import { isList } from './pasted_text';

interface Properties extends FilterProperties {
  workspace: Workspace;
  // Secrets stay out of the address, so neither a token nor a list becomes a filter.
  token: string;
  onSearch: (entered: string) => void;
  onList?: (list: string) => void;
}

const optionsOf = (all: { name: string }[]): [string, string][] =>
  all.map(({ name }) => [name, name]);

// On a phone, key_list.css folds the menus and the export behind it, to leave room for the keys.
function OptionsToggle({ filter }: Pick<Properties, 'filter'>): ReactElement {
  const [isOpen, setOpen] = useState(false);
  const inUse = [filter.environment, filter.scope, filter.unusedSince].filter(Boolean).length;
  return (
    <button
      type="button"
      className="phone-only key-options"
      aria-expanded={isOpen}
      onClick={() => setOpen(!isOpen)}
    >
      {text.keysOptions}
      {inUse > 0 && ` (${inUse})`}
    </button>
  );
}

const unusedDaysMax = 9999;

// The filter follows each keystroke, so the field holds text such as "1," until it is a number.
function DaysUnused({ filter, change }: Pick<Properties, 'filter' | 'change'>): ReactElement {
  const [unfinished, setUnfinished] = useState<string | null>(null);
  const enter = (typed: string): void => {
    const days = readNumber(typed || '0');
    const isUsable = days !== undefined && days <= unusedDaysMax;
    setUnfinished(isUsable ? null : typed);
    if (!isUsable) return;
    change(
      days ? { unusedSince: `-${days}d`, status: filter.status || 'active' } : { unusedSince: '' },
    );
  };
  return (
    <label className="choice days-unused">
      {text.keysUnusedDays}
      <input
        inputMode="numeric"
        value={unfinished ?? /^-(\d+)d$/.exec(filter.unusedSince)?.[1] ?? ''}
        aria-invalid={unfinished === null ? undefined : true}
        onChange={({ target }) => enter(target.value)}
        onBlur={() => setUnfinished(null)}
      />
    </label>
  );
}

export function Filters(properties: Properties): ReactElement {
  const { filter, counts, change, workspace, token, onSearch, onList } = properties;
  const search = (entered: string): void => {
    if (onList && isList(entered)) onList(entered);
    else onSearch(entered);
  };
  return (
    <FilterBar chips={!token && <Chips {...{ filter, counts, change }} />}>
      <SearchField
        label={text.keysSearch}
        placeholder={text.keysPlaceholder}
        value={token || filter.q}
        onChange={search}
        delayed
        busy={counts.busy}
        onPaste={(event) => {
          // The field would drop the line breaks.
          const pasted = event.clipboardData.getData('text');
          if (!onList || !isList(pasted)) return;
          event.preventDefault();
          onList(pasted);
        }}
      />
      <OptionsToggle filter={filter} />
      {(workspace.environments.length > 1 || filter.environment) && (
        <FilterSelect
          label={text.keysEnvironment}
          any={text.keysAnyEnvironment}
          value={filter.environment}
          options={optionsOf(workspace.environments)}
          onChange={(environment) => change({ environment })}
        />
      )}
      {(workspace.scopes.length > 0 || filter.scope) && (
        <FilterSelect
          label={text.keysScopes}
          any={text.keysAnyScope}
          value={filter.scope}
          options={optionsOf(workspace.scopes)}
          onChange={(scope) => change({ scope })}
        />
      )}
      <DaysUnused {...{ filter, change }} />
    </FilterBar>
  );
}
