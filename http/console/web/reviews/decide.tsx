// Confirms a revocation, or that several keys are kept. It points out the risky ones.

import { useState, type ReactElement } from 'react';
import { ByLastUse } from '../key_list/by_last_use';
import { Ask, Reason } from '../parts/ask';
import { Facts } from '../parts/facts';
import type { Writing } from '../reading';
import { Typed } from '../parts/typed';
import { ReasonChoice, reasonOf, type ReasonForm } from '../screens/reason';
import { text } from '../text';
import { number } from '../text/formats';
import type { Review, ReviewItem } from '../types';
import { isInUse, signs, type Circumstances, type Decision, type Sign } from './rules';

export interface Proposal {
  decision: Decision;
  keys: ReviewItem[];
}

interface Properties {
  proposal: Proposal;
  review: Review;
  given: Circumstances;
  writing: Writing;
  onSend: (reason?: string) => Promise<void>;
  onClose: () => void;
}

export function DecideDialog(of: Properties): ReactElement {
  return of.proposal.decision === 'keep' ? <Keep {...of} /> : <Revoke {...of} />;
}

const risks: Sign[] = ['full', 'unused', 'changed'];

function Keep({ proposal: { keys }, given, writing, onSend, onClose }: Properties): ReactElement {
  const [form, setForm] = useState({ reason: '' });
  const label = `${text.reviewKeep} ${text.countKeys(keys.length)}`;
  const send = (): Promise<void> => onSend(form.reason.trim() || undefined);
  const count = (sign: Sign): string =>
    number(keys.filter((key) => signs[sign](key, given)).length);
  return (
    <Ask title={label} {...{ label, writing, send, onClose }}>
      <Facts className="across" of={risks.map((sign) => [text.reviewSigns[sign], count(sign)])} />
      <p>{text.reviewKeepHelp}</p>
      <Reason form={form} change={(part) => setForm({ ...form, ...part })} />
    </Ask>
  );
}

function Revoke({ proposal, review, given, writing, onSend, onClose }: Properties): ReactElement {
  const { keys } = proposal;
  const [form, setForm] = useState<ReasonForm>({ choice: '', own: '' });
  return (
    <Ask
      title={text.dialogsRevokeManyTitle(keys.length)}
      label={text.dialogsRevokeMany(keys.length)}
      send={() => onSend(reasonOf(form))}
      danger
      {...{ writing, onClose }}
    >
      <ByLastUse keys={keys} />
      <p>{text.dialogsRevokeHelp}</p>
      <ReasonChoice form={form} onChange={setForm} />
      {keys.some((key) => isInUse(key, given.now)) && (
        <Typed name={review.workspace} phrase={text.dialogsTypeMany} />
      )}
      {writing.busy && <p className="waiting">{text.dialogsWaiting}</p>}
    </Ask>
  );
}
