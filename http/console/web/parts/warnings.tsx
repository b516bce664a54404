// Asks before a change that moves money, with the server's own words for what it would do.

import { useEffect, type ReactElement } from 'react';
import type { Warned } from '../confirmation';
import { route } from '../routes';
import { text } from '../text';
import { Dialog } from './dialog';
import { Warning } from './warning';

// The server puts names between backticks.
const codeIfOdd = (piece: string, at: number) => (at % 2 ? <code key={at}>{piece}</code> : piece);

export function Warnings({ details, answer }: Warned): ReactElement {
  const back = (): void => answer(false);
  useEffect(() => route.listen(() => answer(false)), [answer]);
  return (
    <Dialog title={text.warningsTitle} onClose={back} onSubmit={() => answer(true)}>
      <div>
        {details.map((detail) => (
          <Warning key={detail}>{detail.split('`').map(codeIfOdd)}</Warning>
        ))}
      </div>
      <div className="actions">
        <button type="button" onClick={back}>
          {text.warningsBack}
        </button>
        <button className="primary">{text.warningsSave}</button>
      </div>
    </Dialog>
  );
}
