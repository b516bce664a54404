// What a key can really do, where the rules of its workspace or of sign-on change that.

import type { ReactElement } from 'react';
import { Scopes } from '../parts/scopes';
import { text } from '../text';
import type { ReviewItem } from '../types';

export type Grants = NonNullable<ReviewItem['effective']>;

export function effectiveScopes(grants: Grants): ReactElement {
  if (!grants.length) return <Scopes of={[]} emptyIsAll={false} />;
  return (
    <>
      {grants.map(({ scopes, workspace, unknown }, index) => (
        <div key={index}>
          {!scopes.length || scopes.includes('*') ? (
            <Scopes of={scopes} emptyIsAll={false} />
          ) : (
            <code>{scopes.join(', ')}</code>
          )}{' '}
          {workspace} {unknown && `(${text.reviewPossibly})`}
        </div>
      ))}
    </>
  );
}
