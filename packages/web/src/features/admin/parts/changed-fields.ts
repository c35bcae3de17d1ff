/**
 * Returns the fields that the user has changed in a form. Send only these, or apply them to settings that were loaded
 * just now, so that saving does not undo what somebody else has changed while the form was open.
 */
export function changedFields<T extends Readonly<Record<keyof T, string | number | bigint | boolean>>>(
  shown: T,
  edited: T,
): Partial<T> {
  const names = (Object.keys(shown) as (keyof T)[]).filter((name) => edited[name] !== shown[name]);
  return Object.fromEntries(names.map((name) => [name, edited[name]])) as Partial<T>;
}
