// Settings > Portal: how the customer portal looks, what it allows, and the code that embeds it.

import type { FormEvent, ReactElement } from 'react';
import { useForm, type Field } from '../form';
import { TextField } from '../parts/fields';
import type { WorkspaceProperties } from '../parts/in_workspace';
import { SelectField } from '../parts/select';
import { Title } from '../parts/title';
import { Trouble } from '../parts/trouble';
import { span } from '../portal/meter';
import * as en from '../portal/text/en';
import * as es from '../portal/text/es';
import { may } from '../session';
import { announce } from '../store';
import { text } from '../text';
import type { Workspace } from '../types';
import { readWorkspaces, workspaces } from '../workspaces';
import { Embed } from './embed';
import { colorIn, fieldsOf, patchOf, type PortalFields } from './fields';
import { LogoField } from './logo_field';
import './portal_settings.css';
import { Preview } from './preview';
import { TryPortal } from './try_portal';

// The defaults of base.css.
const usualColor = '#0f6a51';
const usualRadius = '6px';

export function PortalSettings({ workspace }: WorkspaceProperties): ReactElement {
  return (
    <main>
      <div className="head">
        <Title>{text.portalTitle}</Title>
        <TryPortal workspace={workspace.slug} />
      </div>
      <p className="muted">{text.portalIntro}</p>
      <PortalForm key={workspace.revision} workspace={workspace} />
      <Embed workspace={workspace} />
    </main>
  );
}

function PortalForm({ workspace }: { workspace: Workspace }): ReactElement {
  const old = fieldsOf(workspace.portal ?? {});
  const { form, field, writing } = useForm(old);
  const { busy, problem, write, clear } = writing;
  const portal = patchOf(form, old);
  const save = async (): Promise<void> => {
    const options = { method: 'PATCH', body: { portal }, revision: workspace.revision } as const;
    const saved = (await write<Workspace>(`workspaces/${workspace.slug}`, options))?.body;
    if (!saved) return;
    announce(text.portalSaved);
    field.change(fieldsOf(saved.portal ?? {}));
    workspaces.set(workspaces.value?.map((one) => (one.slug === saved.slug ? saved : one)) ?? null);
  };
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    void save();
  };
  const discard = (): void => {
    field.change(old);
    clear();
  };
  return (
    <form onSubmit={submit} aria-busy={busy}>
      <div className="portal-editor">
        <fieldset className="stack" disabled={!may('workspaces:write')}>
          <legend className="unseen">{text.portalTitle}</legend>
          <Look {...field} />
          <Titles {...field} />
          <Rules {...field} />
        </fieldset>
        <section aria-labelledby="preview">
          <h2 id="preview">{text.portalPreview}</h2>
          <Preview {...{ workspace, form }} theme="light" />
          <Preview {...{ workspace, form }} theme="dark" />
        </section>
      </div>
      {Object.keys(portal).length > 0 && (
        <div className="selection portal-unsaved">
          <Trouble problem={problem} change again={save} load={readWorkspaces} />
          <p>{text.workspacesUnsaved}</p>
          <button type="button" className="quiet" onClick={discard}>
            {text.workspacesDiscard}
          </button>
          <button className="primary" disabled={busy}>
            {text.actionsSave}
          </button>
        </div>
      )}
    </form>
  );
}

function Look(field: Field<PortalFields>): ReactElement {
  const { form, change } = field;
  const radius = form.radius || usualRadius;
  return (
    <>
      <div className="portal-color">
        <TextField
          {...field}
          name="color"
          label={text.portalColor}
          help={text.portalColorHelp}
          placeholder={usualColor}
          invalid={form.color.trim() && !colorIn(form.color) ? text.portalColorWrong : ''}
        />
        <input
          type="color"
          aria-label={text.portalColorPick}
          value={colorIn(form.color) ?? usualColor}
          onChange={(event) => change({ color: event.target.value })}
        />
      </div>
      <LogoField
        label={text.portalLogo}
        help={text.portalLogoHelp}
        value={form.logo}
        onChange={(logo) => change({ logo })}
      />
      {(form.logo || form.darkLogo) && (
        <LogoField
          label={text.portalDarkLogo}
          help={text.portalDarkLogoHelp}
          value={form.darkLogo}
          onChange={(darkLogo) => change({ darkLogo })}
        />
      )}
      <TextField
        {...field}
        name="font"
        pointer="/portal/brand/font"
        label={text.portalFont}
        help={text.portalFontHelp}
        placeholder="Inter, Helvetica, sans-serif"
      />
      <div className="field">
        <label htmlFor="radius">
          {text.portalRadius} <span className="muted">{radius}</span>
        </label>
        <input
          id="radius"
          type="range"
          max={24}
          value={parseInt(radius)}
          onChange={(event) => change({ radius: `${event.target.value}px` })}
        />
      </div>
    </>
  );
}

function Titles(field: Field<PortalFields>): ReactElement {
  const [english, spanish] = [en.labels.title, es.labels.title];
  return (
    <div className="fields">
      <TextField {...field} name="titleEn" label={text.portalTitleEn} placeholder={english} />
      <TextField {...field} name="titleEs" label={text.portalTitleEs} placeholder={spanish} />
    </div>
  );
}

function Rules(field: Field<PortalFields>): ReactElement {
  const { form, change } = field;
  const overlaps = [...new Set(['1h', '1d', '7d', '30d', form.maxGrace])].filter(Boolean);
  return (
    <>
      <SelectField
        label={text.portalGrace}
        help={text.portalGraceHelp}
        any={text.portalGraceNone}
        options={overlaps.map((one) => [one, text.portalGraceUpTo(span(one))])}
        value={form.maxGrace}
        onChange={(maxGrace) => change({ maxGrace })}
      />
      <SelectField
        label={text.screens.statements}
        options={Object.entries(text.portalStatements)}
        value={form.statements}
        onChange={(statements) => change({ statements })}
      />
      <TextField
        {...field}
        name="origins"
        pointer="/portal/origins"
        label={text.workspacesOrigins}
        placeholder="https://app.example.com"
        maxLength={3000}
      />
    </>
  );
}
