// The same request for a terminal. The admin key is not in it, but the name of a variable.

import type { Key } from '../types';

export function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

export function serverAddress(path: string): string {
  return new URL(`../v1/${path}`, location.href.split('#')[0]).href;
}

export function curl(method: string, path: string, body: unknown): string {
  return [
    `curl -X ${method} ${quoted(serverAddress(path))}`,
    `-H "Authorization: Bearer $KEYLEDGER_TOKEN"`,
    `-H 'Content-Type: application/json'`,
    `-d ${quoted(JSON.stringify(body))}`,
  ].join(' \\\n  ');
}

// An origin that the key allows, if it allows only some.
export function exampleOrigin({ allowedOrigins }: Pick<Key, 'allowedOrigins'>): string | undefined {
  return allowedOrigins?.at(0)?.replace(/:\*$/, '').replace('*', 'www');
}

// An example request that reads the token from $API_KEY.
export function curlWithKey(url: string, key: Key | undefined, method = 'GET'): string {
  const origin = key && exampleOrigin(key);
  return [
    method === 'GET' ? 'curl' : method === 'HEAD' ? 'curl -I' : `curl -X ${method}`,
    '-H "X-Api-Key: $API_KEY"',
    ...(origin ? [`-H ${quoted(`Origin: ${origin}`)}`] : []),
    quoted(url),
  ].join(' ');
}
