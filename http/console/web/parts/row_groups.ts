// Divides a table's rows into groups, so that React and the browser can skip a group as a whole.
// React remounts a row that changes its group, which drops its focus, so few rows should change.

export const groupSize = 100;

export interface Place {
  index: number;
  group: number;
}

// The most rows that are still in their former order: a longest increasing subsequence.
function unmoved(former: (Place | undefined)[]): Place[] {
  interface Link extends Place {
    formerIndex: number;
    before?: Link;
  }
  // For each length, the subsequence that ends with the lowest former index.
  const ends: Link[] = [];
  former.forEach((place, index) => {
    if (!place) return;
    let [low, high] = [0, ends.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (ends[middle].formerIndex < place.index) low = middle + 1;
      else high = middle;
    }
    ends[low] = { index, group: place.group, formerIndex: place.index, before: ends[low - 1] };
  });
  const found: Place[] = [];
  for (let link = ends.at(-1); link; link = link.before) found.push(link);
  return found.reverse();
}

// Returns the group of each row, given its place before; a new row has none. The rows of a group
// are adjacent. A new or moved row joins a neighbour's group if there is room, or starts another.
export function assignGroups(former: (Place | undefined)[]): number[] {
  const inOrder = unmoved(former);
  // After a new sorting, the few rows still in order would stretch their groups over many others.
  const kept = 2 * inOrder.length > former.filter(Boolean).length ? inOrder : [];
  const sizes = new Map<number, number>();
  const sizeOf = (group: number): number => sizes.get(group) ?? 0;
  for (const { group } of kept) sizes.set(group, sizeOf(group) + 1);
  let unused = Math.max(-1, ...sizes.keys()) + 1;
  const groups: number[] = [];
  const groupBefore = (next?: Place): number => {
    const last = groups.at(-1);
    if (last !== undefined && (last === next?.group || sizeOf(last) < groupSize)) return last;
    if (next && sizeOf(next.group) + next.index - groups.length <= groupSize) return next.group;
    return unused++;
  };
  for (const next of [...kept, undefined]) {
    while (groups.length < (next?.index ?? former.length)) {
      const group = groupBefore(next);
      sizes.set(group, sizeOf(group) + 1);
      groups.push(group);
    }
    if (next) groups.push(next.group);
  }
  return groups;
}
