// Starts the console: the bar, and the screen below it.

import { useEffect, useState, type ReactElement } from 'react';
import { createRoot } from 'react-dom/client';
import './base.css';
import './parts.css';
import './navigation.css';
import './console.css';
import './lists.css';
import './cards.css';
import './record.css';
import './people.css';
import { cutOff, quarantine } from './api';
import { confirmation, warned } from './confirmation';
import { Bar } from './shell/bar';
import { Boundary } from './parts/boundary';
import { Confirm } from './parts/confirm';
import { Brand } from './parts/icons';
import { Idle } from './shell/idle';
import { PastStrip } from './shell/moment';
import { linkTo, SectionTabs } from './shell/navigation';
import { Notice } from './parts/notice';
import { showsSecret } from './parts/once';
import { Title } from './parts/title';
import { Warnings } from './parts/warnings';
import { address, pastMoment, replace, route, useRoute } from './routes';
import { home, mayOpen, screenNamed } from './screens';
import { Downloading, useComponent } from './screens/loading';
import { SignIn, SignInAgain } from './screens/sign_in';
import { ended, findSession, holds, session, wasSignedIn } from './session';
import { continueSignOn, isSigningOn } from './sign_on/flow';
import { useShared } from './store';
import { text } from './text';
import { askForWorkspaces } from './workspaces';

function Banners(): ReactElement {
  const contact = useShared(cutOff);
  const why = useShared(quarantine);
  return (
    <div role="alert">
      {why && <p className="banner bad strip">{text.problemQuarantine(why)}</p>}
      {contact && (
        <p className="banner warn strip">
          {contact === 'server' ? text.problemNoAnswer : text.problemCutOff}
        </p>
      )}
    </div>
  );
}

function Screen(): ReactElement | null {
  const { screen, id, query } = useRoute();
  const shown = screenNamed(screen);
  const Shown = useComponent(shown?.name, id);
  // A screen that knows only the present must not appear under the banner of a past moment.
  const dropsMoment = !shown?.past && query.has('at');
  useEffect(() => {
    if (!shown) replace(linkTo(home()));
    else if (dropsMoment) replace(address(screen, id, { ...Object.fromEntries(query), at: null }));
  });
  // After each change of the screen the focus is on its heading, for whoever does not see it.
  const place = `${screen}/${id}`;
  const [arrived, setArrived] = useState(place);
  useEffect(() => {
    if (arrived === place || (shown && !Shown)) return;
    setArrived(place);
    scrollTo(0, 0);
    document.querySelector<HTMLElement>('h1')?.focus();
  });
  if (!shown || dropsMoment) return null;
  if (!mayOpen(shown.name)) {
    const missing = shown.scopes.find((scope) => !holds(scope));
    return (
      <main>
        <Title>{text.screens[shown.name]}</Title>
        <p className="banner warn note">
          {missing ? text.problemLacksScope(missing) : text.problemForbidden}
        </p>
      </main>
    );
  }
  if (!Shown) return <Downloading name={shown.name} />;
  return (
    <Boundary
      key={`${place} ${pastMoment()}`}
      title={text.problemBroken}
      help={text.problemBrokenHelp}
      reload={text.problemReload}
    >
      <Shown id={id} query={query} />
    </Boundary>
  );
}

function Console(): ReactElement | null {
  const who = useShared(session);
  const isOver = useShared(ended);
  const asked = useShared(confirmation);
  const warnings = useShared(warned);
  // Rotating one's own admin key ends the session, and signing in again takes the new token.
  const isSecretShown = useShared(showsSecret);
  if (who === undefined) {
    return (
      <>
        <header className="bar">
          <Brand />
        </header>
        <Banners />
      </>
    );
  }
  if (who === null) return <SignIn />;
  return (
    <>
      <Bar />
      <SectionTabs />
      <Banners />
      <PastStrip />
      {!isOver && <Idle />}
      <Screen />
      <Notice close={text.actionsClose} />
      {warnings && <Warnings {...warnings} />}
      {asked && <Confirm {...asked} />}
      {isOver && !isSecretShown && <SignInAgain />}
    </>
  );
}

// Before the first rendering, so that the answers are on their way meanwhile.
if (isSigningOn()) {
  void continueSignOn();
} else {
  if (wasSignedIn() && ['', 'overview', 'customers', 'keys'].includes(route.value.screen)) {
    askForWorkspaces();
  }
  void findSession();
}

const root = document.getElementById('root');
if (root) createRoot(root).render(<Console />);
