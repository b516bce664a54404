// How dates, numbers and lists are written in the language of the page.

import { Fragment, createElement, type ReactNode } from 'react';

export type Language = 'en' | 'es';

export let language: Language = 'en';
// The reader's own way of writing dates and numbers, if it belongs to the language of the texts.
let locale = 'en';
// Making a formatter takes a hundred times as long as using it, and a list has hundreds of times.
const formatters = new Map<string, unknown>();

export function speak(next: Language): void {
  language = next;
  locale = navigator.languages.find((one) => one.startsWith(next)) ?? next;
  formatters.clear();
  document.documentElement.lang = next;
}

const few = {
  en: {
    justNow: 'just now',
    soon: 'in a moment',
    never: 'never',
    optional: 'optional',
    copy: 'Copy',
    copied: 'Copied',
    wholeNumber: 'Enter a whole number, such as 50000 or',
  },
  es: {
    justNow: 'ahora mismo',
    soon: 'en un momento',
    never: 'nunca',
    optional: 'opcional',
    copy: 'Copiar',
    copied: 'Copiado',
    wholeNumber: 'Escriba un número entero, como 50000 o',
  },
};

// The words of the parts that all pages share.
export function common(): (typeof few)['en'] {
  return few[language];
}

// Puts elements in place of the {names} of a text.
export function fill(template: string, parts: Record<string, ReactNode>): ReactNode {
  return template.split(/\{(\w+)\}/).map((piece, index) =>
    createElement(Fragment, { key: index }, index % 2 ? parts[piece] : piece),
  );
}

// Where it doesn't stand within a sentence.
export function capital(words: string): string {
  return words.charAt(0).toUpperCase() + words.slice(1);
}

function formatter<Options, Made>(
  Kind: new (locale: string, options: Options) => Made,
  options: Options,
): Made {
  const key = `${Kind.name} ${JSON.stringify(options)}`;
  if (!formatters.has(key)) formatters.set(key, new Kind(locale, options));
  return formatters.get(key) as Made;
}

function written(time: string | number, options: Intl.DateTimeFormatOptions): string {
  return formatter(Intl.DateTimeFormat, options).format(new Date(time));
}

export function number(value: number): string {
  return formatter(Intl.NumberFormat, {}).format(value);
}

// Reads a whole number: plain digits, or groups that are separated by spaces or as `number` does.
// Other separators are refused, because "50.000" is fifty in English and fifty thousand in Spanish.
export function readNumber(entered: string): number | undefined {
  const plain = (words: string): string => words.trim().replace(/\s/g, ' ').replace(/’/g, "'");
  const typed = plain(entered);
  const value = Number(typed.replace(/\D/g, ''));
  const inThrees = (separator: string): string => `${value}`.replace(/\B(?=(...)+$)/g, separator);
  const separator = plain(number(1e6)).replace(/\d/g, '')[0];
  const spellings = [plain(number(value)), inThrees(separator), inThrees(' ')];
  const isClear = /^\d+$/.test(typed) || spellings.includes(typed);
  return isClear && Number.isSafeInteger(value) ? value : undefined;
}

// For a request. Unreadable text goes as it is, so that the server rejects it. NaN would be sent as
// null, which removes a limit.
export const numberOrText = (entered: string): number | string => readNumber(entered) ?? entered;

// "1 key", "3 keys"
export function count(value: number, one: string, many: string): string {
  return `${number(value)} ${value === 1 ? one : many}`;
}

export function list(items: string[]): string {
  return new Intl.ListFormat(locale).format(items);
}

export function date(time: string | number): string {
  const isThisYear = new Date(time).getFullYear() === new Date().getFullYear();
  const year = isThisYear ? undefined : 'numeric';
  return written(time, { day: 'numeric', month: 'long', year });
}

export function exact(time: string | number): string {
  return written(time, { dateStyle: 'long', timeStyle: 'long' });
}

// The days of a period that excludes `until`, in a time zone that the browser may not know.
export function dayRange(from: string, until: string, timeZone: string): string {
  try {
    const days = [from, Date.parse(until) - 1];
    return days.map((one) => written(one, { dateStyle: 'medium', timeZone })).join(' – ');
  } catch {
    return `${from} – ${until}`;
  }
}

export function clock(time: string | number): string {
  return written(time, { hour: '2-digit', minute: '2-digit' });
}

// To the second, for events that follow each other closely.
export function instant(time: string): string {
  const isToday = new Date(time).toDateString() === new Date().toDateString();
  return written(time, { dateStyle: isToday ? undefined : 'medium', timeStyle: 'medium' });
}

const minute = 60e3;
const hour = 60 * minute;
const day = 24 * hour;

// As people say it: "3 minutes ago", "in 2 days", and for what is further away the date.
export function relative(time: string | number, now = Date.now()): string {
  const distance = new Date(time).getTime() - now;
  const size = Math.abs(distance);
  if (size < minute) return distance > 0 ? common().soon : common().justNow;
  const format = formatter(Intl.RelativeTimeFormat, { numeric: 'auto' });
  // "8 hours" are eight from the start; "7 hours ago" is so until the eighth has passed.
  const whole = distance > 0 ? Math.round : Math.trunc;
  if (size < hour) return format.format(whole(distance / minute), 'minute');
  if (size < day) return format.format(whole(distance / hour), 'hour');
  if (size < 14 * day) return format.format(Math.round(distance / day), 'day');
  return date(time);
}

// "38 minutes"
export function duration(milliseconds: number): string {
  const units: [string, number][] = [
    ['day', day],
    ['hour', hour],
    ['minute', minute],
    ['second', 1000],
  ];
  const [unit, size] = units.find((one) => milliseconds >= one[1]) ?? ['second', 1000];
  const format = formatter(Intl.NumberFormat, { style: 'unit', unit, unitDisplay: 'long' });
  return format.format(Math.floor(milliseconds / size));
}
