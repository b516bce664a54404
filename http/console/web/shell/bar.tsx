// The bar above every screen: where one can go, and who is signed in.

import type { ReactElement } from 'react';
import '../parts/attributes';
import { address, useRoute } from '../routes';
import { home, mayOpen, screenNamed } from '../screens';
import { isPerson, session, signOut } from '../session';
import { useShared } from '../store';
import { chooseLanguage, text } from '../text';
import { clock, fill, language, type Language } from '../text/formats';
import { Brand, Icon } from '../parts/icons';
import { Moment } from './moment';
import { linkTo, Sections, WorkspaceSwitch } from './navigation';
import { Verified } from '../parts/who';

export function Bar(): ReactElement {
  const { screen } = useRoute();
  const who = useShared(session);
  const name = who?.identity?.name || who?.person || who?.key.name || who?.key.id;
  return (
    <header className="bar">
      <Brand href={linkTo(home())} />
      <WorkspaceSwitch />
      <Sections />
      {mayOpen('keys') ? <Moment stays={screenNamed(screen)?.past} /> : <span className="end" />}
      <button className="quiet" popovertarget="me" aria-label={`${text.barAccount}: ${name}`}>
        <span className="name">{name}</span>
        {isPerson() && <Verified />}
        <Icon name="down" />
      </button>
      <div id="me" popover="auto" className="stack">
        <p className="muted small">
          {fill(isPerson() ? text.barSignedOn : text.barSignedIn, {
            key: <strong>{who?.key.name ?? who?.key.id}</strong>,
            time: who && clock(who.expiresAt),
          })}
        </p>
        {(['manual', 'cli'] as const).map((one) => (
          <p key={one}>
            <a href={address(one)} onClick={() => document.getElementById('me')?.hidePopover()}>
              {text.screens[one]}
            </a>
          </p>
        ))}
        <Languages />
        <button type="button" onClick={() => void signOut()}>
          {text.barSignOut}
        </button>
      </div>
    </header>
  );
}

const languages: [Language, string][] = [
  ['en', 'English'],
  ['es', 'Español'],
];

// The page starts again in the other language. What has to outlast that is kept by `before`.
export function Languages({ before }: { before?: () => void }): ReactElement {
  return (
    <fieldset>
      <legend className="unseen">{text.barLanguage}</legend>
      <div className="segments">
        {languages.map(([code, name]) => (
          <label key={code} lang={code}>
            <input
              type="radio"
              name="language"
              checked={language === code}
              onChange={() => {
                before?.();
                chooseLanguage(code);
              }}
            />
            {name}
          </label>
        ))}
      </div>
    </fieldset>
  );
}
