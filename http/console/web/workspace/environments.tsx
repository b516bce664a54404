// The environments of a workspace, such as live and test, their rate limits, and which are free.

import type { ReactElement } from 'react';
import { numberFault } from '../parts/fields';
import { Icon } from '../parts/icons';
import { Table } from '../parts/table';
import { text } from '../text';
import { number } from '../text/formats';
import type { Workspace } from '../types';
import type { EnvironmentFields, WorkspaceFields } from './workspace_fields';

interface Properties {
  item: Workspace;
  form: WorkspaceFields;
  change: (part: Partial<WorkspaceFields>) => void;
}

export function Environments({ item, form, change }: Properties): ReactElement {
  const { environments } = form;
  const edit = (index: number, part: Partial<EnvironmentFields>): void =>
    change({
      environments: environments.map((one, at) => (at === index ? { ...one, ...part } : one)),
    });
  const blank = { name: '', tag: '', limit: '', free: false, isNew: true };
  const add = (): void => change({ environments: [...environments, blank] });
  return (
    <section>
      <div className="head">
        <h3>{text.workspacesEnvironments}</h3>
        <button type="button" className="end" onClick={add}>
          <Icon name="plus" />
          {text.workspacesAddEnvironment}
        </button>
      </div>
      <Table
        caption={text.workspacesEnvironments}
        items={environments}
        keyOf={(_, index) => index}
        columns={[
          [
            text.keysEnvironment,
            'c2',
            (one, index) =>
              one.isNew ? (
                <input
                  aria-label={text.keysEnvironment}
                  required
                  autoFocus
                  value={one.name}
                  onChange={(event) => edit(index, { name: event.target.value })}
                />
              ) : (
                one.name
              ),
          ],
          [
            text.workspacesTag,
            'c3',
            (one, index) =>
              one.isNew ? (
                <input
                  aria-label={text.workspacesTagLabel}
                  required
                  value={one.tag}
                  onChange={(event) => edit(index, { tag: event.target.value })}
                />
              ) : (
                <code>{`${item.prefix}_${one.tag}_`}</code>
              ),
          ],
          [
            text.workspacesLimit,
            'named',
            (one, index) => (
              <input
                className="limit"
                aria-label={text.workspacesLimitOf(one.name)}
                inputMode="numeric"
                ref={(input) => input?.setCustomValidity(numberFault(one.limit))}
                placeholder={placeholder(item, index)}
                value={one.limit}
                onChange={(event) => edit(index, { limit: event.target.value })}
              />
            ),
          ],
          [
            text.workspacesFree,
            'named',
            (one, index) => (
              <input
                type="checkbox"
                aria-label={`${text.workspacesFree}: ${one.name}`}
                checked={one.free}
                onChange={(event) => edit(index, { free: event.target.checked })}
              />
            ),
          ],
        ]}
      />
      <p className="muted small beneath">{text.workspacesFreeHelp}</p>
    </section>
  );
}

// Limits of other windows than a minute come from the command line.
function placeholder(item: Workspace, index: number): string {
  const limit = item.environments[index]?.rateLimit;
  if (!limit || limit.window === '1m') return text.newKeyNoLimit;
  const said = text.keyRate(number(limit.limit), text.span(limit.window ?? ''));
  return text.workspacesOther(said);
}
