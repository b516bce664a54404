// Divides a table's rows into groups, so that React and the browser can skip a group as a whole.

export const groupSize = 100;

// Returns the group of each row, in ascending order. A row that changes its group is created anew
// and loses the focus, so it keeps its former group while that is near its position.
export function assignGroups(former: (number | undefined)[]): number[] {
  let group = 0;
  return former.map((old, index) => {
    const byPosition = Math.floor(index / groupSize);
    const isNear = old !== undefined && Math.abs(old - byPosition) <= 1;
    group = Math.max(group, isNear ? old : byPosition);
    return group;
  });
}
