/**
 * Returns the ids of the app passwords that were already in use when the page was opened. `used` comes from the page's
 * first successful request. If earlier requests failed (`isListLate`), the list may already include the device that the
 * user is connecting, so passwords created after the page was opened are excluded. Otherwise, creation times are
 * ignored, because the browser's clock may be wrong.
 */
export function idsUsedEarlier(
  used: readonly { readonly appPasswordId: string; readonly createdAtMs: bigint }[],
  { openedAtMs, isListLate }: { readonly openedAtMs: number; readonly isListLate: boolean },
): readonly string[] {
  const earlier = isListLate ? used.filter(({ createdAtMs }) => createdAtMs < openedAtMs) : used;
  return earlier.map(({ appPasswordId }) => appPasswordId);
}
