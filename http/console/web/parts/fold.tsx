// A part of a form that stays out of sight until somebody wants it.

import { useState, type ReactElement, type ReactNode } from 'react';
import { Opener } from './icons';

interface Properties {
  title: string;
  // While this is set, the part opens itself, as for a field with an error. It never closes itself.
  opens?: boolean;
  children: ReactNode;
}

// Its contents are rendered when it first opens, because a form can have hundreds of these.
export function Fold({ title, opens, children }: Properties): ReactElement {
  const [wasOpen, setWasOpen] = useState(false);
  return (
    <details
      className="fold"
      ref={(details) => void (opens && details && (details.open = true))}
      onToggle={() => setWasOpen(true)}
      // The browser can't show the error of a hidden field.
      onInvalidCapture={({ currentTarget }) => (currentTarget.open = true)}
    >
      <Opener>{title}</Opener>
      {(wasOpen || opens) && children}
    </details>
  );
}
