// Opens the portal with all of a customer's rights, before the company has written any code.

import { useState, type ReactElement } from 'react';
import { openPortal } from '../customers/open_portal';
import { useForm } from '../form';
import { Ask } from '../parts/ask';
import { TextField } from '../parts/fields';
import { useHasCaps } from '../plans/known_plans';
import { may } from '../session';
import { text } from '../text';

// Without a person, the history would attribute the changes to the customer.
const person = 'console trial';

export function TryPortal({ workspace }: { workspace: string }): ReactElement | null {
  const [isOpen, setOpen] = useState(false);
  const { form, field, writing } = useForm({ owner: '' });
  const hasCaps = useHasCaps(workspace);
  if (!may('portal:write')) return null;
  const onClose = (): void => setOpen(false);
  const send = (): Promise<void> => {
    onClose();
    return openPortal(workspace, {
      owner: form.owner.trim(),
      person,
      rights: ['create', 'rotate', 'revoke', 'origins', ...(hasCaps ? ['caps' as const] : [])],
    });
  };
  return (
    <>
      <button type="button" className="end" onClick={() => setOpen(true)}>
        {text.portalTry}…
      </button>
      {isOpen && (
        <Ask title={text.portalTry} label={text.portalOpen} {...{ writing, send, onClose }}>
          <TextField
            {...field}
            name="owner"
            label={text.keysOwner}
            help={text.portalTryOwner}
            maxLength={200}
            required
          />
          <p className="banner warn">{text.portalTryIsReal}</p>
        </Ask>
      )}
    </>
  );
}
