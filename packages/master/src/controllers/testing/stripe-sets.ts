import { copySetKey, type CopySet, type CountedSet, type Membership } from "@holdfast/domain/cluster";

/** Returns a set of ten chunks with 100 bytes in total. */
export function countedSet(set: CopySet, heldBytes = 100): CountedSet {
  return { ...set, key: copySetKey(set), heldCount: 10, heldBytes };
}

/** Returns one set for each member of a stripe. `members` lists the nodes of each member, and the parity comes last. */
export function stripeSets(
  members: readonly (readonly number[])[],
  { parityCount = 1, isDissolving = false, heldBytes = 100 } = {},
): CountedSet[] {
  return members.map((nodeIds, position) => {
    const isFileData = position < members.length - parityCount;
    const others = members.toSpliced(position, 1);
    return countedSet({ nodeIds, stripe: { parityCount, isDissolving, isFileData, others } }, heldBytes);
  });
}

/** Returns the copy set of a stripe's data chunk. The members are given by their nodes, and this chunk is the first. */
export function memberSet(
  members: readonly (number | readonly number[])[],
  fields: Partial<Membership & Pick<CountedSet, "heldCount" | "heldBytes">> = {},
): CountedSet {
  const [nodeIds = [], ...others] = members.map((member) => [member].flat());
  const { heldCount = 1, heldBytes = 10 * heldCount, ...membership } = fields;
  const parityCount = members.length > 3 ? 2 : 1;
  const set = { nodeIds, stripe: { parityCount, isDissolving: false, isFileData: true, others, ...membership } };
  return { ...set, key: copySetKey(set), heldCount, heldBytes };
}
