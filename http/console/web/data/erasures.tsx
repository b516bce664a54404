// The form that names a person to erase, and the earlier erasures.

import { useState, type FormEvent, type ReactElement } from 'react';
import { useForm } from '../form';
import { usePages, type Pages } from '../pages';
import { TextField } from '../parts/fields';
import { More } from '../parts/more';
import { Table } from '../parts/table';
import { Trouble } from '../parts/trouble';
import { When } from '../parts/when';
import { useRefresh } from '../reading';
import type { Erasure } from '../schema';
import { text } from '../text';
import { number } from '../text/formats';
import { EraseDialog, ErasureProgress, type Subject } from './erase';
import { ErasureState } from './erasure_parts';

const step = 20;
const nobody = { owner: '', mentions: '' };

function Earlier({ pages }: { pages: Pages<Erasure> }): ReactElement {
  const [count, setCount] = useState(step);
  const [opened, setOpened] = useState<Erasure | null>(null);
  const opener = (one: Erasure): ReactElement => (
    <button type="button" className="link" onClick={() => setOpened(one)}>
      {text.reportDetails}
    </button>
  );
  return (
    <section>
      <h2>{text.erasuresTitle}</h2>
      <Trouble problem={pages.problem} again={pages.again} />
      {pages.isWhole && pages.items.length === 0 && <p className="muted">{text.erasuresNone}</p>}
      {pages.items.length > 0 && (
        <Table
          caption={text.erasuresTitle}
          items={pages.items.slice(-count).reverse()}
          keyOf={(one) => String(one.seq)}
          mark={() => []}
          columns={[
            [text.erasuresTime, 'c2', (one) => <When at={one.time} />],
            [text.eraseNodes, '', (one) => <ErasureState of={one} />],
            [text.erasuresKeys, 'named number', (one) => number(one.keys)],
            [text.erasuresAccounts, 'named number', (one) => number(one.accounts ?? 0)],
            [text.erasuresValues, 'named number', (one) => number(one.values ?? 0)],
            [null, 'fit c3', opener],
          ]}
        />
      )}
      <More of={{ isWhole: count >= pages.items.length, more: () => setCount(count + step) }} />
      {opened && <ErasureProgress erasure={opened} onClose={() => setOpened(null)} />}
    </section>
  );
}

export function Erasures(): ReactElement {
  const { form, field } = useForm(nobody);
  const [subject, setSubject] = useState<Subject | null>(null);
  // The server lists the oldest first.
  const pages = usePages<Erasure>('erasures', Infinity);
  useRefresh(pages.again, !pages.busy && pages.items.some((one) => !one.finished));
  // A comma can be part of a name, and its halves would erase other people.
  const mentions = form.mentions.split(';').flatMap((one) => one.trim() || []);
  const ask = (event: FormEvent): void => {
    event.preventDefault();
    const owner = form.owner.trim() || undefined;
    setSubject({ owner, mentions: mentions.length > 0 ? mentions : undefined });
  };
  const onErased = (): void => {
    field.change(nobody);
    pages.again();
  };
  return (
    <div className="sections">
      <form className="panel stack close" onSubmit={ask}>
        <h2>{text.erasePerson}</h2>
        <p className="muted">{text.eraseAbout}</p>
        <div className="fields">
          <TextField
            {...field}
            name="owner"
            label={text.keysOwner}
            help={text.eraseOwnerHelp}
            maxLength={256}
            required={mentions.length === 0}
          />
          <TextField
            {...field}
            name="mentions"
            label={text.eraseMentions}
            help={text.eraseMentionsHelp}
            maxLength={2600}
            optional
          />
        </div>
        <button className="primary add">{text.erasePreview}</button>
      </form>
      <Earlier pages={pages} />
      {subject && (
        <EraseDialog
          subject={subject}
          name={[subject.owner ?? [], mentions].flat().join('; ')}
          onClose={() => setSubject(null)}
          onErased={onErased}
        />
      )}
    </div>
  );
}
