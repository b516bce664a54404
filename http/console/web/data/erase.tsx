// The dialog that erases a person or a customer: a preview first, and then each node's progress.

import { useEffect, useState, type ReactElement } from 'react';
import { useForm } from '../form';
import { Ask, Reason } from '../parts/ask';
import { Dialog } from '../parts/dialog';
import { Segments } from '../parts/fields';
import { Trouble } from '../parts/trouble';
import { Warning } from '../parts/warning';
import { useReading, useRefresh } from '../reading';
import type { Erasure } from '../schema';
import { text } from '../text';
import { Amounts, ErasureState, NeverErased, Nodes, Remaining } from './erasure_parts';
import { usePreview } from './preview';

export interface Subject {
  owner?: string;
  account?: string;
  mentions?: string[];
}

interface Properties {
  subject: Subject;
  name: string;
  onClose: () => void;
  // Called when the dialog is closed after an erasure.
  onErased?: () => void;
}

export function ErasureProgress(of: { erasure: Erasure; onClose: () => void }): ReactElement {
  const { erasure, onClose } = of;
  const reading = useReading<Erasure>(erasure.seq === null ? null : `erasures/${erasure.seq}`);
  const now = reading.body ?? erasure;
  // Most erasures take a moment, but one that waits for a node can take days.
  const [isNew, setNew] = useState(true);
  useEffect(() => {
    const timer = setTimeout(() => setNew(false), 20e3);
    return () => clearTimeout(timer);
  }, []);
  useRefresh(reading.again, !now.finished && !reading.busy, isNew ? 1 : 5);
  return (
    <Dialog title={text.eraseDoneTitle} onClose={onClose} onSubmit={onClose}>
      <div className="erasure stack close">
        <div role="status">
          {erasure.seq === null ? text.eraseNothing : <ErasureState of={now} />}
        </div>
        <Amounts of={erasure} />
        {erasure.revoked > 0 && <p>{text.eraseRevoked(erasure.revoked)}</p>}
        <Nodes of={now} />
        {!now.finished && <p className="muted small">{text.eraseGoesOn}</p>}
        <Trouble problem={reading.problem} again={reading.again} />
        {erasure.keptBlocks && <p>{text.eraseKeepsBlock}</p>}
        {erasure.unblocks && <Warning>{text.eraseUnblocks}</Warning>}
        <Remaining of={erasure} />
        <NeverErased of={erasure} />
      </div>
      <div className="actions">
        <button className="primary">{text.actionsClose}</button>
      </div>
    </Dialog>
  );
}

export function EraseDialog({ subject, name, onClose, onErased }: Properties): ReactElement {
  const { form, field, writing } = useForm({ keys: 'revoke', reason: '' });
  // The subject stays as it was previewed, even if the page behind the dialog changes.
  const [asked] = useState({ ...subject, keys: 'revoke' });
  const preview = usePreview<Erasure>('erasures?preview=true', asked);
  const [erasure, setErasure] = useState<Erasure | undefined>();
  const found = preview.body;
  const isEmpty = !found || found.keys + (found.accounts ?? 0) + (found.values ?? 0) === 0;
  const send = async (): Promise<void> => {
    const body = { ...asked, keys: form.keys, reason: form.reason.trim() || undefined };
    setErasure((await writing.write<Erasure>('erasures', { method: 'POST', body }))?.body);
  };
  const finish = (): void => {
    onClose();
    onErased?.();
  };
  if (erasure) return <ErasureProgress erasure={erasure} onClose={finish} />;
  return (
    <Ask
      title={text.eraseTitle(name)}
      label={text.eraseConfirm}
      danger
      isHeld={isEmpty}
      {...{ writing, send, onClose }}
    >
      <div className="erasure stack close" aria-busy={preview.busy}>
        <Trouble problem={preview.problem} again={preview.again} />
        <p role="status">
          {preview.busy && text.eraseSearching}
          {found && (isEmpty ? text.eraseNothing : text.eraseEffect)}
        </p>
        {!isEmpty && <Amounts of={found} />}
        {found && Boolean(found.workingKeys) && (
          <Segments
            legend={text.eraseWorking(found.workingKeys ?? 0)}
            value={form.keys}
            options={[
              { value: 'revoke', label: text.eraseRevoke },
              { value: 'keep', label: text.eraseKeep },
            ]}
            onChange={(keys) => field.change({ keys })}
          />
        )}
        {found?.keptBlocks && <p>{text.eraseKeepsBlock}</p>}
        {found?.unblocks && <Warning>{text.eraseUnblocks}</Warning>}
        {found && <Remaining of={found} />}
        {!isEmpty && <Reason {...field} />}
        {found && <NeverErased of={found} />}
      </div>
    </Ask>
  );
}
