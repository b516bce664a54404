// The portal with unsaved settings, in both color schemes. The policies of the two pages forbid a
// frame here, so it is drawn from the portal's own parts, with a made-up customer.

import type { ReactElement } from 'react';
import { Icon } from '../parts/icons';
import { Hint } from '../parts/when';
import { brandVariables } from '../portal/brand';
import '../portal/brand.css';
import { Logo } from '../portal/logo';
import { MeterCard, type Meter } from '../portal/meter';
import * as en from '../portal/text/en';
import * as es from '../portal/text/es';
import { text } from '../text';
import { language } from '../text/formats';
import { t } from '../text/language';
import type { Workspace } from '../types';
import { brandOf, type PortalFields } from './fields';

function sampleMeter(): Meter {
  const now = new Date();
  const resetsAt = new Date(now.getFullYear(), now.getMonth() + 1).toISOString();
  const quota = { limit: 10000, window: 'month', remaining: 3760, resetsAt };
  return { plan: 'Pro', quota, rateLimit: null, suspended: false, keys: 1, keyNames: [] };
}

interface Properties {
  workspace: Workspace;
  form: PortalFields;
  theme: 'light' | 'dark';
}

export function Preview({ workspace, form, theme }: Properties): ReactElement {
  const labels = t(en.labels, es.labels);
  const label = (name: keyof typeof labels): string =>
    workspace.portal?.texts?.[language]?.[name] ?? labels[name];
  const title = (language === 'es' ? form.titleEs : form.titleEn).trim() || labels.title;
  const brand = brandOf(form);
  return (
    <div
      className="branded portal-preview"
      role="img"
      aria-label={theme === 'dark' ? text.portalPreviewDark : text.portalPreviewLight}
      data-theme={theme}
      style={{ ...brandVariables(brand), colorScheme: theme }}
    >
      <Logo of={brand} name={workspace.name} />
      <div className="row">
        <strong className="portal-title">{title}</strong>
        <span className="button primary end">
          <Icon name="plus" />
          {label('newKey').replace(/^\+\s*/, '')}
        </span>
      </div>
      <div className="allowances">
        <MeterCard of={sampleMeter()} words={t(en.quota, es.quota)} />
      </div>
      <div className="row beneath">
        <div>
          {t(en.example, es.example)}
          <span className="muted">
            <Hint hint="3AQy9MJS" />
          </span>
        </div>
        <div className="end">
          <span className="button quiet">{label('rotate')}</span>
          <span className="button quiet danger">{label('revoke')}</span>
        </div>
      </div>
    </div>
  );
}
