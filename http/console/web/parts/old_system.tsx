// What the old system said of an imported key, marked as its word.

import type { ReactElement } from 'react';
import { hintOf, lastUseOf, type Used } from '../past';
import { text } from '../text';
import type { Key } from '../types';
import { Hint, When } from './when';

export function OldSystem(): ReactElement {
  return <span className="muted small second"> {text.keysOldSystem}</span>;
}

export function LastUsed({ of, inline }: { of: Used; inline?: boolean }): ReactElement {
  const isTold = !of.lastUsedAt && (of.beforeImport?.lastUsedAt || of.beforeImport?.neverUsed);
  return (
    <>
      <When at={lastUseOf(of)} inline={inline} />
      {isTold && <OldSystem />}
    </>
  );
}

export function KeyHint({ of }: { of: Pick<Key, 'hint' | 'beforeImport'> }): ReactElement {
  const hint = <Hint hint={hintOf(of)} />;
  return hintOf(of) === of.hint ? hint : <span title={text.keysOldSystem}>{hint}</span>;
}
