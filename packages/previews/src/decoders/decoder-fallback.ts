/**
 * A `catch` handler for a decoder that has a fallback, which the caller tries next. It accepts every error, because the
 * libraries throw errors of many classes for a file that they cannot read.
 */
export function fallBack(): undefined {
  return undefined;
}
