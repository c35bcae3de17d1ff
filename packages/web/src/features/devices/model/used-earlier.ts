/**
 * Returns the ids of the app passwords that were already in use when the page was opened. `used` is the first list of
 * used passwords that the page loaded. If earlier requests failed, that list arrives late and may include the device
 * that the user is now connecting. Creation times are compared only in that case, because the browser's clock may be
 * wrong.
 */
export function idsUsedEarlier(
  used: readonly { readonly appPasswordId: string; readonly createdAtMs: bigint }[],
  { openedAtMs, isListLate }: { readonly openedAtMs: number; readonly isListLate: boolean },
): readonly string[] {
  const earlier = isListLate ? used.filter(({ createdAtMs }) => createdAtMs < openedAtMs) : used;
  return earlier.map(({ appPasswordId }) => appPasswordId);
}
