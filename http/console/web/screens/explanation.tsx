// Why checks of a key were refused. Trying another check against the rules is folded away.

import { useState, type ReactElement } from 'react';
import { query } from '../api';
import { AccessNotes } from '../audit/access_notes';
import { Causes, causesPath } from '../customers/causes';
import type { Remedy } from '../customers/remedy';
import { Dialog } from '../parts/dialog';
import { NumberField, TextField } from '../parts/fields';
import { Icon, Opener } from '../parts/icons';
import { Picks } from '../parts/picks';
import { SelectField } from '../parts/select';
import { Table } from '../parts/table';
import { Trouble } from '../parts/trouble';
import { StatedReason, Who } from '../parts/who';
import { When } from '../parts/words';
import { metersOf } from '../plans/known_plans';
import { useReading } from '../reading';
import type { RefusalCauses } from '../schema';
import { may } from '../session';
import { text } from '../text';
import { capital, fill, list, number, numberOrText } from '../text/formats';
import type { Explanation, Key } from '../types';
import { words } from './limit_form';
import { quotaLimit, rateLimitText } from './quota';
import { ScopeNames } from './scope_choice';

type Rule = Explanation['rules'][number];

interface Properties {
  item: Key;
  // The start of the period whose refused checks it explains.
  since: string;
  onRemedy: (remedy: Remedy) => void;
  onClose: () => void;
}

export function Why({ item, since, onRemedy, onClose }: Properties): ReactElement {
  const reading = useReading<RefusalCauses>(causesPath(item.workspace, { key: item.id, since }));
  const secrets = [...item.secrets].reverse();
  const blank = { secret: String(secrets[0]?.version), scopes: '', ip: '', origin: '' };
  const [form, setForm] = useState({ ...blank, meters: [] as string[], cost: '' });
  const [path, setPath] = useState('');
  const ask = (next: typeof form): void => {
    const [scopes, meters] = [words(next.scopes).join(), next.meters.join()];
    const fields = { ...next, scopes, meters, ip: next.ip.trim(), cost: numberOrText(next.cost) };
    setForm(next);
    setPath(`keys/${item.id}/explanation${query(fields)}`);
  };
  const begin = (): void => {
    const lacking = reading.body?.causes.find(({ code }) => code === 'insufficient_scope');
    if (!path) ask({ ...form, scopes: lacking?.values.join(', ') ?? '' });
  };
  const field = { form, change: (part: Partial<typeof form>) => setForm({ ...form, ...part }) };
  return (
    <Dialog title={text.whyTitle} onClose={onClose} onSubmit={() => ask(form)} wide>
      <Causes {...{ reading, onRemedy }} />
      {may('events:read') && (
        <details onToggle={begin}>
          <Opener>{text.whyTry}</Opener>
          <div className="fields asking">
            <TextField {...field} name="scopes" label={text.whyScopes} list="scope-names" />
            <ScopeNames workspace={item.workspace} />
            <TextField {...field} name="ip" label={text.whyAddress} />
            <NumberField {...field} name="cost" label={text.recentCost} placeholder="1" />
            {item.allowedOrigins && <TextField {...field} name="origin" label={text.whyOrigin} />}
            <Picks
              legend={text.metersTitle}
              names={metersOf(item.workspace)}
              chosen={form.meters}
              onChoose={(meters) => field.change({ meters })}
            />
            {secrets.length > 1 && (
              <SelectField
                label={text.whySecret}
                value={form.secret}
                options={secrets.map(({ version, hint }) => [`${version}`, hint ?? `${version}`])}
                onChange={(secret) => field.change({ secret })}
              />
            )}
            <button>{text.whyCheck}</button>
          </div>
          {path && <Verdict path={path} />}
        </details>
      )}
      <div className="actions">
        <button type="button" onClick={onClose}>
          {text.actionsClose}
        </button>
      </div>
    </Dialog>
  );
}

export function Verdict({ path, brief }: { path: string; brief?: boolean }): ReactElement {
  const { body, problem, busy } = useReading<Explanation>(path);
  if (problem || !body) return <Trouble problem={problem} />;
  const failed = body.rules.find(({ result }) => result === 'failed');
  const nameOf = ({ rule }: Rule): string => text.keyOutcomes[rule] ?? rule;
  const denials = Object.entries(body.recentDenials ?? {}).map(
    ([code, checks]) => `${text.keyOutcomes[code] ?? code} (${number(checks)})`,
  );
  // The tried check may pass while all of the client's real checks, which use a meter, are denied.
  const spent = failed ? [] : (body.spentMeters ?? []);
  const passes = spent.length > 0 ? text.whyOthersPass : text.whyPasses;
  return (
    <section aria-busy={busy}>
      <div role="status" className="banner">
        <Icon name={failed || spent.length + denials.length > 0 ? 'warn' : 'check'} />
        <div>
          {spent.map(({ meter, limitName, overageCap }) => (
            <p key={meter}>
              {text.whyMeterSpent(meter, limitName)}
              {overageCap !== undefined && ` ${text.whyCapped(overageCap)}`}
            </p>
          ))}
          <p>{failed ? text.whyRefused(nameOf(failed)) : passes}</p>
          {failed?.overageCap !== undefined && <p>{text.whyCapped(failed.overageCap)}</p>}
          {failed && <Setting of={failed} />}
          {denials.length > 0 && <p>{text.whyRecently(list(denials))}</p>}
          <AccessNotes {...body} />
        </div>
      </div>
      <details hidden={brief}>
        <Opener>{text.whyOthers}</Opener>
        <Table
          caption={text.whyOthers}
          items={body.rules.filter((one) => one !== failed && one.rule in text.keyOutcomes)}
          keyOf={(_, at) => at}
          classOf={({ result }) => (result.startsWith('not') ? 'ended' : undefined)}
          columns={[
            [text.formReason, 'c2 wide', (one) => capital(nameOf(one))],
            [text.whyApplies, 'c3 fit', ({ result }) => text.whyResults[result]],
            [text.whyEvent, '', (one) => <Setting of={one} />],
          ]}
        />
      </details>
    </section>
  );
}

const leftText = (units?: number): string =>
  units === undefined ? '' : `. ${text.quotaRemaining}: ${number(units)}`;

function Detail({ of }: { of: Rule }): ReactElement | null {
  const { rule, detail, rateLimit, quota, remaining } = of;
  if (rule === 'rate_limited') {
    return rateLimit ? <>{rateLimitText(rateLimit) + leftText(remaining)}</> : null;
  }
  if (quota) {
    const isCounted = /\d/.test(detail ?? '');
    return <>{quotaLimit(quota) + leftText(isCounted ? Number(detail) : undefined)}</>;
  }
  if (!detail) return null;
  return /^\d{4}-\d\d-\d\dT/.test(detail) ? <When at={detail} /> : <code>{detail}</code>;
}

function Setting({ of }: { of: Rule }): ReactElement {
  const { event } = of;
  return (
    <>
      {(of.account || of.limit === 'account-quota') && `${text.customerOne}: `}
      {of.limitName && `${of.limitName} (${of.meter}): `}
      <Detail of={of} />
      {event && (
        <div className="muted small">
          {text.eventTypes[event.type] ?? event.type}{' '}
          {fill(text.historyBy, { who: <Who {...event} /> })}, <When at={event.time} inline />
          <StatedReason of={event} />
        </div>
      )}
    </>
  );
}
