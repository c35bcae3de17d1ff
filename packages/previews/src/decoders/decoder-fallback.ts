/**
 * A `catch` handler that ignores a decoder's failure, so that the caller can try a fallback. All errors are ignored,
 * because the libraries throw many different error classes for unreadable files.
 */
export function fallBack(): undefined {
  return undefined;
}
