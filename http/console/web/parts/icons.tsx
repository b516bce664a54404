// Drawings. None says anything that words beside it don't.

import type { ReactElement } from 'react';

const paths = {
  plus: 'M8 3v10M3 8h10',
  down: 'm3.5 6 4.5 4.5L12.5 6',
  right: 'M6 3.5 10.5 8 6 12.5',
  left: 'M10 3.5 5.5 8l4.5 4.5',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M10.5 10.5l3.25 3.25',
  close: 'm4.5 4.5 7 7M11.5 4.5l-7 7',
  copy: 'M7 5.5h5A1.5 1.5 0 0 1 13.5 7v5a1.5 1.5 0 0 1-1.5 1.5H7A1.5 1.5 0 0 1 5.5 12V7' +
    'A1.5 1.5 0 0 1 7 5.5M10.5 2.5h-6a2 2 0 0 0-2 2v6',
  check: 'm3 8.5 3.5 3.5L13 4.5',
  clock: 'M8 2.25a5.75 5.75 0 1 0 0 11.5 5.75 5.75 0 0 0 0-11.5M8 4.75V8l2.25 1.5',
  warn: 'M8 2.5 14.25 13.5H1.75zM8 6.75v3M8 11.6v.1',
  seal: 'M8 1.75 13.25 4v4c0 3-2.2 5.2-5.25 6.25C4.95 13.2 2.75 11 2.75 8V4zM5.5 8l1.75 1.75' +
    'L10.5 6.5',
  download: 'M8 2.5v8M4.75 7.5 8 10.75l3.25-3.25M3 13.5h10',
  ascending: 'M8 13V3M4 7l4-4 4 4',
  descending: 'M8 3v10M4 9l4 4 4-4',
  unsorted: 'm5 6 3-3 3 3M5 10l3 3 3-3',
  pause: 'M5.5 3.5v9M10.5 3.5v9',
  play: 'M5 3.5v9l7-4.5z',
};

export type IconName = keyof typeof paths;

export function Icon({ name }: { name: IconName }): ReactElement {
  return (
    <svg className="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}

// The line that opens a <details>.
export function Opener({ children }: { children: string }): ReactElement {
  return (
    <summary className="quiet flush">
      {children}
      <Icon name="down" />
    </summary>
  );
}

function Logo(): ReactElement {
  return (
    <svg viewBox="0 0 24 24" aria-hidden="true">
      <circle cx="7" cy="12" r="4" />
      <path d="M11 12h10.5M14.5 7H21.5M14.5 17h4" />
    </svg>
  );
}

export function Brand({ href }: { href?: string }): ReactElement {
  return (
    <a className="brand" href={href}>
      <Logo />
      keyledger
    </a>
  );
}

// Clockwise outlines are holes.
const bow = 'M7.5 1a7 7 0 1 0 0 14 7 7 0 0 0 0-14M5 5a3 3 0 1 1 0 6 3 3 0 0 1 0-6';
const groove = 'M17 5.2h26v.7H17z';

// A key is cut from the letters of its hint, so each secret has its own teeth. Without a hint the
// key is not cut yet.
export function Cut({ hint, large }: { hint: string | null; large?: boolean }): ReactElement {
  const teeth = [...(hint ?? '')]
    .slice(-8)
    .map((letter, index) => `L${15 + 4 * index} ${12 - ((letter.codePointAt(0) ?? 0) % 6)}h3`);
  const blade = hint ? `M13 4v8${teeth.join('')}L49 7l-3-3z` : 'M13 4v8h33L49 7l-3-3z';
  return (
    <svg className={large ? 'cut large' : 'cut'} viewBox="0 0 49 16" aria-hidden="true">
      <path d={bow + blade + (large ? groove : '')} />
    </svg>
  );
}
