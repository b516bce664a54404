// The building blocks of a dashboard. Cards go into a `.cards` grid, and figures into `.figures`.

import { useId, type ReactElement, type ReactNode } from 'react';
import { number } from '../text/formats';

interface CardProperties {
  title: string;
  action?: ReactNode;
  // It takes the whole width of the grid.
  wide?: boolean;
  children?: ReactNode;
}

export function Card({ title, action, wide, children }: CardProperties): ReactElement {
  const id = useId();
  return (
    <section className={wide ? 'panel tile spanning' : 'panel tile'} aria-labelledby={id}>
      <div className="head">
        <h2 id={id}>{title}</h2>
        {action && <div className="row end">{action}</div>}
      </div>
      {children}
    </section>
  );
}

interface FigureProperties {
  label: string;
  value: ReactNode;
  href?: string;
  note?: ReactNode;
  tone?: 'good' | 'warn' | 'bad';
}

export function Figure({ label, value, href, note, tone }: FigureProperties): ReactElement {
  const Box = href ? 'a' : 'div';
  return (
    <Box className="panel figure" href={href} data-tone={tone}>
      <span className="muted">{label}</span>{' '}
      <strong>{typeof value === 'number' ? number(value) : value}</strong>{' '}
      {note && <span className="muted small">{note}</span>}
    </Box>
  );
}

interface MeterProperties {
  used: number;
  limit: number;
  label: string;
  // Checks are allowed beyond the limit too.
  isOpen?: boolean;
}

export function Meter({ used, limit, label, isOpen }: MeterProperties): ReactElement {
  const tone = used >= limit && !isOpen ? 'bad' : used >= 0.8 * limit ? 'warn' : undefined;
  // A limit of zero is used up from the start.
  const [value, max] = limit > 0 ? [used, limit] : [1, 1];
  return <meter aria-label={label} data-tone={tone} value={value} max={max} />;
}
