// Says whether a token would pass. It makes no check, so it spends no quota and ticks no step.

import { useEffect, useState, type FormEvent, type ReactElement } from 'react';
import { asProblem, query, type Problem } from '../api';
import { Card } from '../parts/cards';
import { exampleOrigin } from '../parts/curl';
import { TextField } from '../parts/fields';
import { Picks } from '../parts/picks';
import { Trouble } from '../parts/trouble';
import { Status } from '../parts/words';
import { metersOf } from '../plans/known_plans';
import { address } from '../routes';
import { Verdict } from '../screens/explanation';
import { words } from '../screens/limit_form';
import { ScopeNames } from '../screens/scope_choice';
import { ended, may } from '../session';
import { text } from '../text';
import { fill } from '../text/formats';
import { findToken, type Found } from '../token_search';

const blank = { token: '', scopes: '', meters: [] as string[], origin: '', ip: '' };

interface Properties {
  slug: string;
  environment: string;
}

export function TryToken({ slug, environment }: Properties): ReactElement {
  const [form, setForm] = useState(blank);
  const [asked, setAsked] = useState<typeof blank | null>(null);
  const [found, setFound] = useState<Found | null>(null);
  const [isCurrent, setIsCurrent] = useState(false);
  const [problem, setProblem] = useState<Problem | null>(null);
  useEffect(() => {
    if (!asked) return undefined;
    const stop = new AbortController();
    const show = (one: Found): void => {
      setFound(one);
      setIsCurrent(true);
    };
    findToken(asked.token.trim(), stop.signal).then(show, (error) => {
      if (!stop.signal.aborted) setProblem(asProblem(error));
    });
    return () => stop.abort();
  }, [asked]);
  useEffect(() => ended.listen(() => setForm((old) => ({ ...old, token: '' }))), []);

  const ask = (next: typeof asked): void => {
    setIsCurrent(false);
    setProblem(null);
    setAsked(next);
  };
  const change = (part: Partial<typeof blank>): void => {
    setForm({ ...form, ...part });
    ask(null);
  };
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    ask({ ...form });
  };
  const key = found?.key;
  const explains = may('events:read');
  // Until the user names others, the check comes from a page and an address that the key allows.
  const origin = key ? exampleOrigin(key) : undefined;
  const ip = key?.allowedIps.at(0)?.split('/')[0];
  const question = query({
    workspace: slug,
    environment,
    secret: found?.secretVersion,
    scopes: words(form.scopes).join(),
    meters: form.meters.join(),
    origin: origin && (form.origin.trim() || origin),
    ip: ip && (form.ip.trim() || ip),
  });
  const field = { form, change, spellCheck: false };
  return (
    <Card title={text.connectTry}>
      <form onSubmit={submit}>
        <p className="muted">{text.connectTryHelp}</p>
        <TextField
          {...field}
          name="token"
          className="masked"
          label={text.connectToken}
          maxLength={4096}
          required
        />
        {explains && (
          <TextField {...field} name="scopes" label={text.whyScopes} list="scope-names" optional />
        )}
        <ScopeNames workspace={slug} />
        {explains && (
          <Picks
            legend={text.metersTitle}
            names={metersOf(slug)}
            chosen={form.meters}
            onChoose={(meters) => change({ meters })}
          />
        )}
        {explains && origin && (
          <TextField {...field} name="origin" label={text.whyOrigin} placeholder={origin} />
        )}
        {explains && ip && (
          <TextField {...field} name="ip" label={text.whyAddress} placeholder={ip} />
        )}
        <button>{text.whyCheck}</button>
        <Trouble problem={problem} />
        <p role="status">
          {isCurrent && !key && text.keysTokenUnknown}
          {isCurrent &&
            key &&
            fill(text.keysTokenFound, {
              key: <a href={address('keys', key.id)}>{key.name ?? text.keysErased}</a>,
            })}
        </p>
        {isCurrent && key && explains && (
          <Verdict path={`keys/${key.id}/explanation${question}`} brief />
        )}
        {isCurrent && key && !explains && (
          <p>
            <Status of={{ ...key, status: found.tokenStatus ?? key.status }} />{' '}
            {text.connectOnlyStatus}
          </p>
        )}
      </form>
    </Card>
  );
}
