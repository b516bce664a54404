// The texts of the portal in the language of the session, with the company's own labels.

import { language, speak, type Language } from '../../text/formats';
import type { Key } from '../../types';
import { en } from './en';
import { es } from './es';

export * from '../../text/formats';

export type Texts = typeof en;
// What a workspace can replace.
export type Labels = Texts['labels'];

// The part of a session that decides which texts the page shows.
export interface Wording {
  workspace: { name: string };
  locale: Language | null;
  // The labels, and the descriptions of scopes by their names.
  texts: Partial<Record<Language, Partial<Labels> & Record<string, string>>>;
}

speak(navigator.language.startsWith('es') ? 'es' : 'en');
export let text: Texts = language === 'es' ? es : en;

export function chooseTexts({ locale, texts, workspace }: Wording): void {
  const next: Language = locale ?? language;
  speak(next);
  const own = next === 'es' ? es : en;
  const labels = { ...own.labels, ...texts[next] };
  labels.intro = labels.intro.replace('{workspace}', workspace.name);
  text = { ...own, labels };
  document.title = `${labels.title} · ${workspace.name}`;
}

// The company's word for rotating, in dialogs and advice. A longer label wouldn't fit a sentence.
export function rotateVerb(): string {
  const { rotate } = text.labels;
  return /^\S+$/.test(rotate) ? rotate : (language === 'es' ? es : en).labels.rotate;
}

// "7 months"
export function months(milliseconds: number): string {
  const format = { style: 'unit', unit: 'month', unitDisplay: 'long' } as const;
  return new Intl.NumberFormat(language, format).format(Math.floor(milliseconds / (30.5 * 864e5)));
}

export function nameOf(key: Key): string {
  return key.name ?? text.list.unnamed;
}

// The button draws its own.
export function withoutPlus(label: string): string {
  return label.replace(/^\+\s*/, '');
}
