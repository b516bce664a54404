// Keeps typed filters out of the page's address, which browsers store and people share. An imported
// token can have any shape, so every text counts as a secret until the server has shown it. Until
// then the address has a random handle, as in `q.typed=1x9k2f`, which only this page can resolve.

interface Entry {
  name: string;
  value: string;
  handle: string;
  isPublic: boolean;
}

const suffix = '.typed';
const entries: Entry[] = [];

const entryOf = (name: string, value: string): Entry | undefined =>
  entries.find((one) => one.name === name && one.value === value);

// Wrap the filters that come from a text field in this, before they go into an address.
export function typed<Fields extends Record<string, string>>(fields: Fields): Fields {
  for (const [name, value] of Object.entries(fields)) {
    const handle = Math.random().toString(36).slice(2, 10);
    if (!entryOf(name, value)) entries.push({ name, value, handle, isPublic: false });
  }
  return fields;
}

// Returns whether the value was hidden until now.
export function makePublic(name: string, value: string): boolean {
  const entry = entryOf(name, value);
  if (!entry || entry.isPublic) return false;
  entry.isPublic = true;
  return true;
}

export function toParameter(name: string, value: string): [string, string] {
  const entry = entryOf(name, value);
  return entry && !entry.isPublic ? [name + suffix, entry.handle] : [name, value];
}

// A handle from another page is dropped, so its field is empty.
export function withTypedText(search: string): URLSearchParams {
  const query = new URLSearchParams();
  for (const [name, value] of new URLSearchParams(search)) {
    const entry = entries.find(({ handle }) => handle === value);
    if (!name.endsWith(suffix)) query.append(name, value);
    else if (entry) query.append(entry.name, entry.value);
  }
  return query;
}
