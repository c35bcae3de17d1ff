/**
 * A `catch` handler for a decoder whose failure is not final, because the caller then tries another way. It accepts
 * every error: the libraries throw plain errors of any class for a file that they cannot read.
 */
export function fallBack(): undefined {
  return undefined;
}
