/**
 * Returns the length of a name without its extension. The rename dialog selects that part of the name. A name like
 * ".gitignore" has no extension.
 */
export function stemLength(name: string): number {
  const dot = name.lastIndexOf(".");
  return dot <= 0 ? name.length : dot;
}
