// Buttons that save one report, or all of them. A file is saved only once it is complete.

import { useEffect, useRef, useState, type ReactElement } from 'react';
import { asProblem, Problem, query, read } from '../api';
import { dayOf } from '../days';
import { download } from '../download';
import { Trouble } from '../parts/trouble';
import { session } from '../session';
import { text } from '../text';
import { number } from '../text/formats';
import { usableKinds } from './kinds';
import { reportFile, type Asked, type Format, type Head } from './source';
import { zip, zipBytesMax } from './zip';

type Make = (stop: AbortSignal, onBytes: (bytes: number) => void) => Promise<Blob>;
type Offer = [label: string, extension: string, make: Make];

function Offers({ name, offers }: { name: string; offers: Offer[] }): ReactElement {
  const [bytes, setBytes] = useState<number | null>(null);
  const [problem, setProblem] = useState<Problem | null>(null);
  const running = useRef<AbortController | null>(null);
  useEffect(() => () => running.current?.abort(), []);

  const save = async ([, extension, make]: Offer): Promise<void> => {
    if (bytes !== null) return;
    const { signal } = (running.current = new AbortController());
    setProblem(null);
    setBytes(0);
    try {
      const file = await make(signal, (more) => setBytes((old) => (old ?? 0) + more));
      const fileName = `${name}-${dayOf(Date.now())}.${extension}`;
      if (!signal.aborted) download(fileName, [file], 'application/octet-stream');
    } catch (error) {
      if (!signal.aborted) setProblem(asProblem(error));
    }
    setBytes(null);
  };
  return (
    <div className="row downloads">
      {offers.map((offer, index) => (
        <button
          key={offer[0]}
          type="button"
          className={index === 0 ? 'primary' : undefined}
          aria-disabled={bytes !== null}
          onClick={() => void save(offer)}
        >
          {offer[0]}
        </button>
      ))}
      {bytes !== null && (
        <>
          <span className="muted">{text.reportSaving(number(Math.round(bytes / 1e5) / 10))}</span>
          <button type="button" className="quiet" onClick={() => running.current?.abort()}>
            {text.actionsCancel}
          </button>
        </>
      )}
      <Trouble problem={problem} />
    </div>
  );
}

export function Downloads({ name, asked }: { name: string; asked: Asked }): ReactElement {
  // The verifiers take NDJSON of any size, but JSON only up to 64 MiB.
  const formats: Format[] =
    name === 'review' ? ['ndjson', 'csv', 'excel'] : ['csv', 'excel', 'json'];
  const offerOf = (format: Format): Offer => [
    text.reportFormats[format],
    format === 'excel' ? 'excel.csv' : format,
    (stop, onBytes) => reportFile(name, { ...asked, format }, stop, onBytes),
  ];
  return <Offers name={name} offers={formats.map(offerOf)} />;
}

export function DownloadAll({ asked, period }: { asked: Asked; period: Asked }): ReactElement {
  const maker =
    (format: Format): Make =>
    async (stop, onBytes) => {
      // The first report settles the moment, so that all of them agree.
      const { report } = await read<{ report: Head }>(`reports/integrity${query(asked)}`, stop);
      const files: [string, Blob][] = [];
      const lists = usableKinds().filter((kind) => !kind.hasSubject && !kind.isExtra);
      // This report has no table of its own, and a bound admin can't read it.
      const requests = session.value?.workspace ? [] : [{ name: 'requests', hasPeriod: true }];
      for (const { name, hasPeriod } of [...lists, ...requests]) {
        const own = { ...asked, ...(hasPeriod ? period : {}), asOf: report.asOf?.time, format };
        files.push([`${name}.csv`, await reportFile(name, own, stop, onBytes)]);
      }
      if (files.reduce((sum, [, file]) => sum + file.size, 0) > zipBytesMax) {
        throw new Problem(413, { detail: text.reportTooLarge });
      }
      return zip(files);
    };
  const offers: Offer[] = [
    [text.reportDownloadAll, 'zip', maker('csv')],
    [text.reportFormats.excel, 'excel.zip', maker('excel')],
  ];
  return <Offers name="reports" offers={offers} />;
}
