// A secret was pasted into the search field: whose is it?

import { useEffect, useState, type ReactElement } from 'react';
import { asProblem, query, type Problem } from '../api';
import { health } from '../customers/keys_of';
import { useName } from '../names';
import { Icon } from '../parts/icons';
import { Trouble } from '../parts/trouble';
import { Status } from '../parts/words';
import { useReading } from '../reading';
import { address } from '../routes';
import { hasOwnToken } from '../search';
import { text } from '../text';
import { fill } from '../text/formats';
import { findToken, type Found } from '../token_search';
import type { Key } from '../types';

// Such as a token with a typing error, which is still nearly the secret.
const looksIssued = /\w_\w+_\w{32}/;

interface Properties {
  token: string;
  asOwner?: (owner: string) => void;
}

export function FoundToken({ token, asOwner }: Properties): ReactElement | null {
  const [found, setFound] = useState<Found | null>(null);
  const [problem, setProblem] = useState<Problem | null>(null);
  const name = useName(found?.key);
  const id = found?.key?.id;
  const withHealth = useReading<Key>(id ? `keys/${id}${query({ health: health() })}` : null).body;
  useEffect(() => {
    const stop = new AbortController();
    setFound(null);
    setProblem(null);
    findToken(token, stop.signal, true).then(setFound, (error) => {
      if (!stop.signal.aborted) setProblem(asProblem(error));
    });
    return () => stop.abort();
  }, [token]);

  if (problem) return <Trouble problem={problem} />;
  if (!found) return null;
  const { key } = found;
  const mayBeOwner = token.length <= 200 && !looksIssued.test(token) && !hasOwnToken(token);
  const replaced = found.tokenStatus === 'revoked' && key?.status !== 'revoked';
  return (
    <section className="empty" role="status">
      {key ? (
        <>
          <h2>
            {fill(replaced ? text.keysTokenReplaced : text.keysTokenFound, {
              key: <a href={address('keys', key.id)}>{name ?? text.keysErased}</a>,
            })}
          </h2>
          {key.owner && (
            <p>
              {text.keysOwner}: {key.owner}
            </p>
          )}
          {withHealth?.id === key.id && <Status of={withHealth} />}
        </>
      ) : (
        <h2>{text.keysTokenUnknown}</h2>
      )}
      <p className="row">
        <Icon name="seal" />
        {found.wasSent ? text.keysTokenSent : text.keysTokenPrivate}
      </p>
      {asOwner && !key && mayBeOwner && (
        <button type="button" onClick={() => asOwner(token)}>
          {text.keysAsOwner}
        </button>
      )}
    </section>
  );
}
