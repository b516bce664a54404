// One access review: its progress, its keys, and the sign-off.

import { useState, type ReactElement } from 'react';
import { useForm } from '../form';
import { Ask, Reason } from '../parts/ask';
import { Icon } from '../parts/icons';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { address } from '../routes';
import { isPerson, may, session } from '../session';
import { text } from '../text';
import { fill } from '../text/formats';
import type { Review } from '../types';
import { useWorkspaceOf } from '../workspaces';
import { useReview } from './state';
import { Counts, Outcome, Progress, ReviewStatus, Rules, Terms } from './summary';
import { Worklist } from './worklist';

type Closing = 'sign' | 'cancel';

export function ReviewScreen({ id }: { id: string }): ReactElement {
  const state = useReview(id);
  const { review, problem, isLoading, reload } = state;
  useWorkspaceOf(review?.workspace);
  const [closing, setClosing] = useState<Closing | null>(null);
  const mayWrite = review?.status === 'open' && may('reviews:write');
  const mayDecide = mayWrite && isPerson();
  const close = (): void => {
    setClosing(null);
    reload();
  };
  return (
    <main className="review" aria-busy={isLoading}>
      <a className="back" href={address('reviews')}>
        <Icon name="left" />
        {text.reviewsTitle}
      </a>
      <header className="head">
        <Title>{review?.name ?? text.reviewsTitle}</Title>
        {review && <ReviewStatus of={review} />}
        {mayWrite && (
          <div className="row end">
            <button onClick={() => setClosing('cancel')}>{text.reviewClose.cancel}…</button>
            <button
              id="sign-off"
              className="primary"
              disabled={!mayDecide || review.counts.pending > 0}
              onClick={() => setClosing('sign')}
            >
              {text.reviewClose.sign}…
            </button>
          </div>
        )}
      </header>
      <Trouble problem={problem} again={reload} />
      {review && (
        <>
          <Terms of={review} />
          {review.status === 'open' ? (
            <p className="note" aria-live="polite">
              <Progress of={review} />
            </p>
          ) : (
            <Outcome of={review} />
          )}
          {review.status === 'open' && !mayDecide && (
            <p className="banner note">{text.reviewNeedsPerson}</p>
          )}
          <Worklist key={review.status} {...{ state, review, mayDecide }} />
          <Rules of={review} />
          {closing && <CloseDialog how={closing} review={review} onClose={close} />}
        </>
      )}
    </main>
  );
}

function CloseDialog(of: { how: Closing; review: Review; onClose: () => void }): ReactElement {
  const { how, review, onClose } = of;
  const { form, field, writing } = useForm({ reason: '' });
  const send = async (): Promise<void> => {
    const rulesAsOf = how === 'sign' ? review.rulesAsOf : undefined;
    const body = { reason: form.reason.trim() || undefined, rulesAsOf };
    const path = `reviews/${review.id}:${how}`;
    if (await writing.write<Review>(path, { method: 'POST', body })) onClose();
  };
  const who = <strong>{session.value?.key.name}</strong>;
  return (
    <Ask
      title={review.name}
      label={text.reviewClose[how]}
      danger={how === 'cancel'}
      {...{ writing, send, onClose }}
    >
      <Counts of={review} />
      {how === 'sign' && <Rules of={review} />}
      <p>{fill(text.reviewCloseHelp[how], { who })}</p>
      <Reason {...field} />
    </Ask>
  );
}
