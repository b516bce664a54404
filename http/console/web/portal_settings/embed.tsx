// The two steps that put the portal into the company's own page.

import { useRef, useState, type ReactElement } from 'react';
import { CopyButton } from '../parts/copy';
import { Segments } from '../parts/segments';
import { useHasCaps } from '../plans/known_plans';
import { text } from '../text';
import type { Workspace } from '../types';
import { frameSnippet, sessionSnippets, snippetLanguages, type SnippetLanguage } from './snippets';

function Snippet({ code, copy }: { code: string; copy: string }): ReactElement {
  const shown = useRef<HTMLPreElement>(null);
  return (
    <div>
      <pre ref={shown} className="code">
        {code}
      </pre>
      <CopyButton className="beneath" text={code} label={copy} shown={shown} />
    </div>
  );
}

export function Embed({ workspace }: { workspace: Workspace }): ReactElement {
  const [language, setLanguage] = useState<SnippetLanguage>('curl');
  const [hasWidgets, setHasWidgets] = useState(false);
  const server = new URL('..', location.href).href.slice(0, -1);
  const snippets = sessionSnippets(server, workspace, hasWidgets, useHasCaps(workspace.slug));
  return (
    <section className="portal-embed" aria-labelledby="embed">
      <h2 id="embed">{text.portalEmbed}</h2>
      <h3>{text.portalStepSession}</h3>
      <p className="muted">{text.portalStepSessionHelp}</p>
      <div className="row">
        <Segments
          legend={text.portalLanguage}
          hidden
          value={language}
          options={snippetLanguages.map((value) => ({ value, label: value }))}
          onChange={setLanguage}
        />
        <label className="choice end">
          <input type="checkbox" checked={hasWidgets} onChange={() => setHasWidgets(!hasWidgets)} />
          {text.portalWidgets}
        </label>
      </div>
      <Snippet code={snippets[language]} copy={text.portalCopySession} />
      <p className="muted">{text.portalAnyScope}</p>
      <h3>{text.portalStepFrame}</h3>
      <p className="muted">{text.portalStepFrameHelp}</p>
      {!workspace.portal?.origins?.length && <p className="banner warn">{text.portalNoOrigins}</p>}
      <Snippet code={frameSnippet} copy={text.portalCopyFrame} />
    </section>
  );
}
