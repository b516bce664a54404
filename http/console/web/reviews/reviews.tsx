// The list of access reviews.

import { useState, type ReactElement } from 'react';
import { usePages } from '../pages';
import { Empty } from '../parts/empty';
import { Icon } from '../parts/icons';
import { More } from '../parts/more';
import { Table } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { address, type ScreenProperties } from '../routes';
import { may } from '../session';
import { text } from '../text';
import { date } from '../text/formats';
import type { Review } from '../types';
import { NewReview } from './new_review';
import { ReviewScreen } from './review';
import { Progress, ReviewStatus } from './summary';

export function Reviews({ id }: ScreenProperties): ReactElement {
  return id ? <ReviewScreen id={id} /> : <ReviewList />;
}

function ReviewList(): ReactElement {
  const found = usePages<Review>('reviews', 50);
  const [isOpen, setOpen] = useState(false);
  return (
    <main aria-busy={found.busy}>
      <header className="head">
        <Title>{text.reviewsTitle}</Title>
        {may('reviews:write') && (
          <button type="button" className="primary end" onClick={() => setOpen(true)}>
            <Icon name="plus" />
            {text.reviewNew}
          </button>
        )}
      </header>
      {found.items.length > 0 && <p className="muted">{text.reviewsHelp}</p>}
      <Trouble problem={found.problem} again={found.again} />
      {found.isWhole && !found.items.length && (
        <Empty title={text.reviewsEmpty} help={text.reviewsHelp} />
      )}
      {found.items.length > 0 && (
        <Table
          caption={text.reviewsTitle}
          items={found.items}
          keyOf={(one) => one.id}
          mark={() => []}
          columns={[
            [
              text.keysName,
              'c2 wide',
              ({ id, name }) => <a href={address('reviews', id)}>{name}</a>,
            ],
            [text.keysStatus, 'c3', (one) => <ReviewStatus of={one} />],
            [text.reviewWorkspace, 'wide named', (one) => one.workspace],
            [text.reviewDue, 'named', (one) => date(one.dueAt)],
            [text.reviewProgress, '', (one) => <Progress of={one} />],
          ]}
        />
      )}
      <More of={found} />
      {isOpen && <NewReview onClose={() => setOpen(false)} />}
    </main>
  );
}
