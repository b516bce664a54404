// Reading the numbers that people enter.

import { changedLimits, limitsOf } from '../../http/console/web/screens/limit_form';
import { number, readNumber, speak, type Language } from '../../http/console/web/text/formats';
import { isEqual, run } from './testing';

function useLocale(locale: string): void {
  const browser = { document: { documentElement: {} }, navigator: { languages: [locale] } };
  for (const [name, value] of Object.entries(browser)) {
    Object.defineProperty(globalThis, name, { value, configurable: true });
  }
  speak(locale.slice(0, 2) as Language);
}

function expectRead(locale: string, wanted: number | undefined, ...entries: string[]): void {
  useLocale(locale);
  for (const entry of entries) isEqual(readNumber(entry), wanted, `“${entry}” in ${locale}`);
}

export default run({
  'whatever the page prints is read back': () => {
    for (const locale of 'en en-GB en-IN en-ZA en-CH en-DE es es-ES es-MX es-CR'.split(' ')) {
      useLocale(locale);
      for (const value of [0, 7, 999, 5000, 50_000, 1_234_567, 1e15]) {
        expectRead(locale, value, number(value), String(value));
      }
    }
  },
  'groups may also be typed with spaces, or where the page prints none': () => {
    expectRead('en', 50_000, '50,000', ' 50,000 ', '50 000', '50\u202f000', '050000');
    expectRead('es', 50_000, '50.000', '50 000');
    expectRead('es', 5000, '5.000');
    expectRead('en-CH', 50_000, "50'000");
  },
  'what could be a fraction is refused': () => {
    expectRead('en', undefined, '50.000', '1,5', '1,50', '0,500', '1,000.5', '1,0000', '1000,000');
    expectRead('es', undefined, '50,000', '1.5', '0.500', '1.000,5');
    expectRead('es-MX', undefined, '50.000');
  },
  'anything else is refused': () => {
    expectRead('en', undefined, '', ' ', '-1', '+1', '1e3', '0x10', '5k', ',500', '1,', '1 0');
    expectRead('en', undefined, '1,000 000', '9007199254740993');
  },
  'a form sends the number, and never turns an unreadable one into no limit': () => {
    useLocale('en');
    const blank = limitsOf({});
    const sent = (part: object) => changedLimits({ ...blank, ...part });
    isEqual(sent({ rate: '1,200' }), { rateLimit: { limit: 1200, window: '1m' } });
    isEqual(sent({ rate: '1,2' }), { rateLimit: { limit: '1,2', window: '1m' } });
    for (const [overdraft, units] of [['5,000', 5000], ['2 %', 1000], ['1,5%', '1,5%']]) {
      const quota = { limit: 50_000, window: 'month', overdraft: units, lease: null };
      isEqual(sent({ rows: [{ ...blank.rows[0], limit: '50,000', overdraft }] }), { quota });
    }
  },
});
