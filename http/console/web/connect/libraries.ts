// Fills in the example program of each client library.

import { edit } from './edit';
import { hostOf, portOf, type Recipe } from './recipe';
import * as originals from './originals';

function library(name: string, file: string, source: string, install: string, run: string): Recipe {
  return {
    name,
    kind: 'library',
    start: ({ token }) => `${install}\nKEYLEDGER_TOKEN=${token} ${run} ${file}`,
    files: ({ url, slug, environment, scope, app }) => ({
      [file]: edit(source, [
        ['http://127.0.0.1:8470', url],
        ['hostreach', slug],
        environment ? ['"live"', `"${environment}"`] : [/^.*"live".*\n/, ''],
        scope === '-' ? [/(, )?"leads:read"/, ''] : ['leads:read', scope],
        [/127\.0\.0\.1(:9000)?/, (_, port) => (port ? app : hostOf(app))],
        ['9000', portOf(app)],
      ]),
    }),
  };
}

export const typescript = library(
  'TypeScript',
  'example.mjs',
  originals.nodeExample,
  'npm install --install-links "$REPO/tools/clients/typescript"',
  'node',
);

export const python = library(
  'Python',
  'example.py',
  originals.pythonExample,
  'python3 -m venv .venv && . .venv/bin/activate\n' +
    'pip install "git+file://$REPO#subdirectory=tools/clients/python"',
  'python3',
);

export const go = library(
  'Go',
  'main.go',
  originals.goExample,
  'go mod init example\n' +
    'go mod edit -replace "keyledger.example/keyledger=$REPO/tools/clients/go"\n' +
    'go mod tidy',
  'go run',
);
