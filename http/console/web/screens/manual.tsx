// Where to read the manual. No public site has it, and browsers follow no link from a page to a
// file, so this screen says how to start the site before it links there.

import type { ReactElement } from 'react';
import { Title } from '../parts/title';
import { text } from '../text';
import { fill } from '../text/formats';

// The address of `tools/site --serve`, which the alerts' `runbook_url` names too.
const site = 'http://127.0.0.1:8471';

export function Manual(): ReactElement {
  return (
    <main className="alone stack">
      <Title>{text.screens.manual}</Title>
      <section className="panel stack">
        <h2>{text.manualSite}</h2>
        <p>{text.manualServe}</p>
        <pre className="code">tools/site --serve</pre>
        <p>{text.manualLinks}</p>
        {Object.entries(text.manualPages).map(([page, title]) => (
          <p key={page}>
            <a href={`${site}/docs/${page}.html`} target="_blank" rel="noreferrer">
              {title}
            </a>
          </p>
        ))}
      </section>
      <section className="panel stack">
        <h2>{text.manualFiles}</h2>
        <p>
          {fill(text.manualInstalled, {
            path: <code>/usr/share/doc/keyledger/README.md</code>,
            folder: <code>share/doc/</code>,
          })}
        </p>
      </section>
    </main>
  );
}
