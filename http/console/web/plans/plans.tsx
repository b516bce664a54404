// The plans of a workspace, and who is on each.

import { useState, type ReactElement } from 'react';
import { Icon } from '../parts/icons';
import type { WorkspaceProperties } from '../parts/in_workspace';
import { Table, type Column } from '../parts/table';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { address } from '../routes';
import type { Plan } from '../schema';
import { quotaLimit, rateLimitText } from '../screens/quota';
import { may } from '../session';
import { text } from '../text';
import { namedTexts, usePlans } from './known_plans';
import { DeletePlan, PlanDialog } from './plan_dialogs';

interface Open {
  plan?: Plan;
  deletes?: boolean;
}

export function Plans({ workspace }: WorkspaceProperties): ReactElement {
  const { body, problem, again } = usePlans(workspace.slug, 0);
  const [open, setOpen] = useState<Open | null>(null);
  const onClose = (): void => {
    setOpen(null);
    again();
  };
  const mayChange = may('workspaces:write');
  return (
    <main>
      <header className="head">
        <Title>{text.screens.plans}</Title>
        {mayChange && (
          <button type="button" className="primary end" onClick={() => setOpen({})}>
            <Icon name="plus" />
            {text.planNew}
          </button>
        )}
      </header>
      <p className="muted">{text.plansHelp}</p>
      <Trouble problem={problem} again={again} />
      {body?.items.length === 0 ? (
        <h2 className="empty">{text.plansEmpty}</h2>
      ) : (
        <Table
          caption={text.screens.plans}
          items={body && body.items}
          keyOf={({ slug }) => slug}
          below={(plan) => (plan.namedLimits || plan.scopes) && <Terms of={plan} />}
          columns={[
            [text.keysName, 'wide', ({ name }) => name],
            [text.keyId, 'wide muted', ({ slug }) => <code>{slug}</code>],
            [text.keyQuota, 'named wide', (plan) => cell(plan, plan.quota, quotaLimit)],
            [text.keyRateLimit, 'named', (plan) => cell(plan, plan.rateLimit, rateLimitText)],
            body?.items.some((plan) => plan.keyRateLimit)
              ? [text.planKeyRate, 'named', ({ keyRateLimit: of }) => of && rateLimitText(of)]
              : undefined,
            [text.planUsers, 'named', (plan) => <Users of={plan} />],
            mayChange ? buttons(setOpen) : undefined,
          ]}
        />
      )}
      {open?.plan && open.deletes && <DeletePlan plan={open.plan} onClose={onClose} />}
      {open && !open.deletes && (
        <PlanDialog workspace={workspace} plan={open.plan} onClose={onClose} />
      )}
    </main>
  );
}

function buttons(onOpen: (open: Open) => void): Column<Plan> {
  const button = (label: string, open: Open): ReactElement => (
    <button type="button" aria-label={`${label} ${open.plan?.name}`} onClick={() => onOpen(open)}>
      {label}
    </button>
  );
  return [
    null,
    'fit',
    (plan) => (
      <>
        {button(text.actionsEdit, { plan })} {button(text.planDelete, { plan, deletes: true })}
      </>
    ),
  ];
}

// "No limit" would be untrue above named limits.
function cell<Limit>(plan: Plan, limit: Limit, textOf: (limit: Limit) => string): string {
  return limit || !plan.namedLimits ? textOf(limit) : '–';
}

function Terms({ of }: { of: Plan }): ReactElement {
  return (
    <ul className="statement muted">
      {namedTexts(of).map((one) => (
        <li key={one}>{one}</li>
      ))}
      {of.scopes && <li>{`${text.keysScopes}: ${of.scopes.join(', ') || '–'}`}</li>}
    </ul>
  );
}

function Users({ of: { slug, usedBy } }: { of: Plan }): ReactElement {
  const link = (screen: string, name: string) =>
    may('keys:read') ? <a href={address(screen, '', { plan: slug })}>{name}</a> : name;
  return (
    <span>
      {link('customers', text.countCustomers(usedBy?.accounts ?? 0))}
      {!!usedBy?.keys && <span> · {link('keys', text.countKeys(usedBy.keys))}</span>}
    </span>
  );
}
