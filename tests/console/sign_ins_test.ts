// Which admin key is behind a session, and which of its names is only a claim.

import { claimOf, signInOf, type KnownKey } from '../../http/console/web/sign_ins';
import { isEqual, run } from './testing';

const support: KnownKey = { workspace: 'system', name: 'support', resource: null };

function opened(kind: string, name: string | null, workspace = 'system'): KnownKey {
  return { workspace, name, resource: { kind, id: 'key_1/7' } };
}

export default run({
  'a session and a link name their admin key': () => {
    isEqual(signInOf(opened('session', 'Ana')), { admin: 'key_1', isLink: false });
    isEqual(signInOf(opened('link', 'Ana')), { admin: 'key_1', isLink: true });
  },
  'other keys are no sessions, whatever their resource': () => {
    isEqual(signInOf(support), null);
    isEqual(signInOf(opened('workspace', 'Ana')), null);
    isEqual(signInOf(opened('session', 'Ana', 'acme')), null);
  },
  'a typed name is a claim, also if the admin key is unknown': () => {
    isEqual(claimOf(opened('session', 'Ana'), support), 'Ana');
    isEqual(claimOf(opened('session', 'Ana'), null), 'Ana');
  },
  'names that nobody typed are no claims': () => {
    isEqual(claimOf(opened('session', 'support'), support), null);
    isEqual(claimOf(opened('session', null), support), null);
    isEqual(claimOf(opened('link', 'Sign-in link for support'), support), null);
    isEqual(claimOf(support), null);
  },
});
