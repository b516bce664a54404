// Closes a customer or an account.

import type { ReactElement } from 'react';
import { useForm } from '../form';
import { Ask, Reason } from '../parts/ask';
import { Typed } from '../parts/typed';
import { text } from '../text';
import type { Key } from '../types';
import { customerName } from './record';

export function CloseAccount({ item, onClose }: { item: Key; onClose: () => void }): ReactElement {
  const { form, field, writing } = useForm({ reason: '' });
  const name = customerName(item);
  const send = async (): Promise<void> => {
    const body = { reason: form.reason.trim() || undefined };
    if (await writing.write(`keys/${item.id}:close`, { method: 'POST', body })) onClose();
  };
  return (
    <Ask
      title={`${text.customerClose}: ${name}`}
      label={text.customerClose}
      danger
      {...{ writing, send, onClose }}
    >
      <p>
        {text.accountsCloseHelp} {item.customerSince && text.customerCloseHelp}
      </p>
      <Reason {...field} />
      <Typed name={name} phrase={text.customerCloseType} />
    </Ask>
  );
}
