// The portal's settings as people edit them, and the merge patch that they become.

import { originsIn } from '../portal/origin_list';
import type { PortalBrand, PortalSettings } from '../schema';

// An empty text stands for the default.
export type PortalFields = Record<
  keyof PortalBrand | 'titleEn' | 'titleEs' | 'maxGrace' | 'origins' | 'statements',
  string
>;

export function fieldsOf(of: PortalSettings): PortalFields {
  const { brand, texts, maxGrace, origins, statements } = of;
  return {
    color: brand?.color ?? '',
    font: brand?.font ?? '',
    radius: brand?.radius ?? '',
    logo: brand?.logo ?? '',
    darkLogo: brand?.darkLogo ?? '',
    titleEn: texts?.en?.title ?? '',
    titleEs: texts?.es?.title ?? '',
    maxGrace: maxGrace ?? '',
    statements: String(statements ?? ''),
    origins: origins?.join(', ') ?? '',
  };
}

// Design tools copy a color without its "#".
export function colorIn(entered: string): string | undefined {
  const digits = /^#?((?:[\da-f]{3}){1,2})$/.exec(entered.trim().toLowerCase())?.[1];
  return digits && `#${digits.length === 3 ? digits.replace(/./g, '$&$&') : digits}`;
}

export function brandOf({ color, font, radius, logo, darkLogo }: PortalFields): PortalBrand {
  return {
    color: colorIn(color) ?? (color.trim() || null),
    font: font.trim().replace(/^font-family:|;$/g, '') || null,
    radius: radius || null,
    logo: logo || null,
    darkLogo: darkLogo || null,
  };
}

// It leaves out what wasn't edited.
export function patchOf(form: PortalFields, old: PortalFields): PortalSettings {
  const patch: PortalSettings = {};
  const brand = brandOf(form);
  if (JSON.stringify(brand) !== JSON.stringify(brandOf(old))) patch.brand = brand;
  if (form.titleEn !== old.titleEn || form.titleEs !== old.titleEs) {
    const titled = (title: string) => ({ title: title.trim() || null });
    patch.texts = { en: titled(form.titleEn), es: titled(form.titleEs) };
  }
  if (form.maxGrace !== old.maxGrace) patch.maxGrace = form.maxGrace || null;
  if (form.origins !== old.origins) patch.origins = originsIn(form.origins);
  if (form.statements !== old.statements) patch.statements = JSON.parse(form.statements || 'null');
  return patch;
}
