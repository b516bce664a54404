// The screens of the page's second script. Only console.tsx may import this file.

import { Audit } from '../audit/access';
import { Changes } from '../audit/changes';
import { Events } from '../audit/events';
import { Readings } from '../audit/readings';
import { ClusterScreen } from '../cluster/cluster';
import { Connect } from '../connect/connect';
import { Customers } from '../customers/customers';
import { Data } from '../data/data';
import { inWorkspace } from '../parts/in_workspace';
import { Plans } from '../plans/plans';
import { PortalSettings } from '../portal_settings/portal_settings';
import { Reports } from '../reports/reports';
import { Reviews } from '../reviews/reviews';
import { Cli } from '../sign_on/cli';
import { Statements } from '../statements/statements';
import { Admins } from '../team/admins';
import { Team } from '../team/team';
import { Webhooks } from '../webhooks/webhooks';
import { Workspaces } from '../workspace/workspaces';
import { Keys } from './keys';
import type { LaterScreens } from './loading';
import { Manual } from './manual';

export const components: LaterScreens = {
  keys: Keys,
  audit: Audit,
  changes: Changes,
  readings: Readings,
  reviews: Reviews,
  events: Events,
  workspaces: Workspaces,
  webhooks: Webhooks,
  team: Team,
  admins: Admins,
  cluster: ClusterScreen,
  portal: inWorkspace(PortalSettings),
  plans: inWorkspace(Plans),
  customers: inWorkspace(Customers),
  statements: inWorkspace(Statements),
  reports: Reports,
  data: Data,
  connect: inWorkspace(Connect),
  cli: Cli,
  manual: Manual,
};
