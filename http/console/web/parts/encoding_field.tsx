// The encoding of a file that has no byte-order mark.

import type { ReactElement } from 'react';
import { text } from '../text';
import { SelectField } from './select';

// Both the browser's TextDecoder and the server's iconv know these names.
const codePages = [1252, 1250, 1251, 1253, 1254, 1255, 1256, 1257, 1258, 874];
const others = ['macintosh', 'windows-31j', 'gb18030', 'big5', 'euc-kr', 'utf-16le', 'utf-16be'];
const common = [...codePages.map((page) => `windows-${page}`), ...others];

interface Properties {
  // Empty for UTF-8.
  value: string;
  onChange: (encoding: string) => void;
  more?: string[];
}

export function EncodingField({ more = [], ...rest }: Properties): ReactElement {
  const options = [...common, ...more].map((name): [string, string] => [name, name]);
  return <SelectField label={text.fileEncoding} any="UTF-8" options={options} {...rest} />;
}
