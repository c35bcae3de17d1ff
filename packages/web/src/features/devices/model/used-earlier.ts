/**
 * Returns the ids of the app passwords that were already in use when the page was opened, given the first list of used
 * passwords that loaded. If that list is late because earlier requests failed, it can include the device that the user
 * is connecting. Only in that case is the creation time compared, because the browser's clock may be wrong.
 */
export function idsUsedEarlier(
  used: readonly { readonly appPasswordId: string; readonly createdAtMs: bigint }[],
  { openedAtMs, isListLate }: { readonly openedAtMs: number; readonly isListLate: boolean },
): readonly string[] {
  const earlier = isListLate ? used.filter(({ createdAtMs }) => createdAtMs < openedAtMs) : used;
  return earlier.map(({ appPasswordId }) => appPasswordId);
}
