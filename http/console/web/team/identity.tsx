// Edits the identity document, and tests the saved one against its providers.

import { useState, type FormEvent, type ReactElement } from 'react';
import { useForm } from '../form';
import { Trouble } from '../parts/trouble';
import { Warning } from '../parts/warning';
import { useReading, useWriting } from '../reading';
import { pastMoment } from '../routes';
import { announce } from '../store';
import { text } from '../text';
import type { IdentityDocument, SsoTest } from '../types';
import { BreakGlass, Issuers, Provider, RoleRules } from './identity_fields';
import { documentOf, formOf, ssoOf } from './identity_form';

export function Identity(): ReactElement {
  const [turn, setTurn] = useState(0);
  return <Loaded key={turn} reload={() => setTurn(turn + 1)} />;
}

function Loaded({ reload }: { reload: () => void }): ReactElement {
  const { body, problem, again } = useReading<IdentityDocument>('identity');
  return body ? <Editor first={body} reload={reload} /> : <Trouble {...{ problem, again }} />;
}

const differ = (a: unknown, b: unknown): boolean => JSON.stringify(a) !== JSON.stringify(b);

function Editor({ first, reload }: { first: IdentityDocument; reload: () => void }): ReactElement {
  // A later reading must not replace the revision that the form was filled from.
  const [saved] = useState(first);
  const old = formOf(saved);
  const { form, field, writing } = useForm(old);
  const save = async (event?: FormEvent): Promise<void> => {
    event?.preventDefault();
    const revision = saved.revision ?? 0;
    const options = { method: 'PUT', body: documentOf(form), revision } as const;
    if (!(await writing.write('identity', options))) return;
    announce(text.identitySaved);
    reload();
  };
  const endsSessions = old.isOn && differ(ssoOf(form), ssoOf(old));
  return (
    <div className="columns">
      <form onSubmit={(event) => void save(event)} aria-busy={writing.busy}>
        <fieldset className="sections" disabled={!!pastMoment()}>
          <legend className="unseen">{text.teamSignOn}</legend>
          <Provider {...field} />
          {form.isOn && <RoleRules {...field} />}
          <Issuers {...field} />
          <BreakGlass {...field} />
        </fieldset>
        {differ(form, old) && (
          <div className="selection row">
            <Trouble problem={writing.problem} change again={() => void save()} load={reload} />
            <p>{endsSessions ? text.identityEndsSessions : text.workspacesUnsaved}</p>
            <button type="button" className="quiet" onClick={reload}>
              {text.workspacesDiscard}
            </button>
            <button className="primary" disabled={writing.busy}>
              {text.actionsSave}
            </button>
          </div>
        )}
      </form>
      <Test isHeld={differ(form, old) || !(old.isOn || old.issuers.length)} />
    </div>
  );
}

function Test({ isHeld }: { isHeld: boolean }): ReactElement {
  const [result, setResult] = useState<SsoTest>();
  const { busy, problem, write } = useWriting();
  const run = async (): Promise<void> => {
    setResult(undefined);
    setResult((await write<SsoTest>('sso:test', { method: 'POST' }))?.body);
  };
  return (
    <section className="panel field" aria-busy={busy}>
      <h2>{text.identityTest}</h2>
      <p className="muted">{text.identityTestHelp}</p>
      <button type="button" disabled={busy || isHeld} onClick={() => void run()}>
        {text.identityRunTest}
      </button>
      <Trouble problem={problem} />
      <div aria-live="polite">
        {result && !isHeld && (
          <>
            <p className={result.ok ? 'banner good' : 'banner bad'}>
              {result.ok ? text.identityPassed : text.identityFailed}
            </p>
            {result.warnings?.map((warning) => <Warning key={warning}>{warning}</Warning>)}
            <ul className="says beneath">
              {result.checks.map(({ issuer, check, ok, detail }, index) => (
                <li key={index}>
                  <span className={ok ? 'status active' : 'status revoked'}>
                    {text.identityChecks[check] ?? check}: {ok ? 'OK' : text.identityError}
                  </span>
                  <code className="muted">{issuer}</code>
                  <p>{detail}</p>
                </li>
              ))}
            </ul>
          </>
        )}
      </div>
    </section>
  );
}
