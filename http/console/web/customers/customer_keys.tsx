// The keys on a customer's page.

import type { ReactElement } from 'react';
import type { Pages } from '../pages';
import { More } from '../parts/more';
import { KeyHint, LastUsed } from '../parts/old_system';
import { Table } from '../parts/table';
import { Trouble } from '../parts/trouble';
import { Status } from '../parts/words';
import { address } from '../routes';
import { quotaOf } from '../screens/quota';
import { may } from '../session';
import { text } from '../text';
import type { Key } from '../types';
import { Used } from './customer_table';
import type { Subject } from './keys_of';

interface Properties {
  workspace: string;
  subject: Subject;
  // New keys get this owner, so that the customer sees them in the portal.
  owner: string | null;
  keys: Pages<Key>;
  account?: Key;
}

export function CustomerKeys(properties: Properties): ReactElement {
  const { workspace, subject, owner, keys, account } = properties;
  const fields = { workspace, ...subject };
  const ofNewKey = account?.customerSince && owner ? { workspace, owner } : { owner, ...fields };
  return (
    <section aria-labelledby="keys">
      <div className="head">
        <h2 id="keys">{text.keysTitle}</h2>
        <div className="row end">
          {keys.items.length > 0 && (
            <a className="button quiet" href={address('keys', '', fields)}>
              {text.customerInList}
            </a>
          )}
          {may('keys:write') && !account?.closedAt && (
            <a className="button" href={address('keys', 'new', ofNewKey)}>
              {text.keysCreate}
            </a>
          )}
        </div>
      </div>
      <Trouble problem={keys.problem} again={keys.again} />
      {keys.isWhole && keys.items.length === 0 ? (
        <p className="muted">{text.customerNoKeys}</p>
      ) : (
        <Table
          caption={text.keysTitle}
          items={keys.isWhole === null ? null : keys.items}
          keyOf={(key) => key.id}
          mark={() => []}
          classOf={(key) => (/revoked|expired/.test(key.status) ? 'ended' : undefined)}
          columns={[
            [
              text.keysName,
              'c2 wide',
              (key) => <a href={address('keys', key.id)}>{key.name ?? text.keysErased}</a>,
            ],
            [text.keysStatus, 'c3', (key) => <Status of={key} />],
            [text.keysKey, 'c2', (key) => <KeyHint of={key} />],
            [text.keysLastUsed, 'c3 fit', (key) => <LastUsed of={key} />],
            keys.items.some(quotaOf)
              ? [text.keyQuota, '', (key) => quotaOf(key) && <Used of={key} />]
              : undefined,
          ]}
        />
      )}
      <More of={keys} />
    </section>
  );
}
