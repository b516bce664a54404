// The console and the portal use the words of the manual's glossary, in both languages.

import { isEqual, run } from './testing';

declare const require: (name: 'fs') => { readFileSync: (path: string, as: 'utf8') => string };

// Loading the console's texts would give only one language, so the test reads their source.
const files = ['text/texts.ts', 'portal/text/en.ts', 'portal/text/es.ts'];

// The name of a text, such as `causes.oldSecret`, and one of its strings.
type Text = [name: string, words: string];

function textsIn(source: string): Text[] {
  let [outer, inner] = ['', ''];
  return source.split('\n').flatMap((line) => {
    if (line.trim().startsWith('//')) return [];
    const [, indent, name] = /^(const | {2}| {4})(\w+)(?::| =)/.exec(line) ?? [];
    if (indent === '    ') inner = `.${name}`;
    else if (name) [outer, inner] = [name, ''];
    // A placeholder can hold both strings and the names of variables.
    const strings = [/'[^']*'/g, /`[^`]*`/g].flatMap((quoted) => line.match(quoted) ?? []);
    return strings.map((one): Text => [outer + inner, one.replace(/\$?\{[^}]*\}/g, '')]);
  });
}

const texts = files.flatMap((file) =>
  textsIn(require('fs').readFileSync(`http/console/web/${file}`, 'utf8')),
);

function usesOf(words: RegExp, except?: RegExp): Text[] {
  return texts.filter(([name, one]) => words.test(one) && !except?.test(name));
}

export default run({
  'the strings of both languages are found, without placeholders': () => {
    const source = "  a: {\n    b: (n) => t(`${n} x`, 'y {z}'),\n  // 'c'\n  d: 'e',";
    isEqual(textsIn(source), [['a.b', "'y '"], ['a.b', '` x`'], ['d', "'e'"]]);
    isEqual(usesOf(/^'(Being denied|Con denegaciones)'$/).length, 6);
  },
  'a key has a token; only webhooks and the identity provider have secrets': () => {
    const others = /^(webhook|secretMissing$|identityFields\.clientId$)/;
    const adjective = /Keep it secret|en secreto/;
    isEqual(usesOf(/secret/i, others).filter(([, one]) => !adjective.test(one)), []);
  },
  'a check is denied; only other requests are refused': () => {
    const others = /^(eventsKinds\.refusals|signOnDenied|clusterDisk\w+)$/;
    isEqual(usesOf(/refus|recha[zc]/i, others), []);
  },
  'a key is rotated; only the leases of edges are renewed': () => {
    isEqual(usesOf(/renew|renov|renuev/i, /^edgesRenewalsFail$/), []);
  },
  'overage has one name, which a debt and an overdraft’s excess don’t share': () => {
    isEqual(usesOf(/(over|beyond) the quota|(encima de|sobre) la cuota/i), []);
    isEqual(usesOf(/exceso|overage/i).filter(([name]) => /debt|excess/i.test(name)), []);
  },
  'what can’t be undone is permanent': () => {
    isEqual(usesOf(/for good|for ever\b|para siempre/i), []);
  },
});
