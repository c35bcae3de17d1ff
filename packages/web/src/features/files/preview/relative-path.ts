/** The target of a link or an image in a document. */
export type Target =
  | { readonly kind: "external" }
  | { readonly kind: "anchor"; readonly anchor: string }
  | { readonly kind: "file"; readonly path: string; readonly anchor: string };

/** Parses a URL as it is written in a document. The path and the anchor are decoded, and the query is dropped. */
export function targetOf(address: string): Target {
  if (/^([a-z][a-z\d+.-]*:|[/\\]{2})/i.test(address)) return { kind: "external" };
  const [, path = "", fragment = ""] = /^([^?#]*)[^#]*#?(.*)$/s.exec(address) ?? [];
  const anchor = decoded(fragment);
  return path === "" ? { kind: "anchor", anchor } : { kind: "file", path: decoded(path).replaceAll("\\", "/"), anchor };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text).normalize("NFC");
  } catch {
    // A name such as "100%.png" is not percent-encoded, and is used as it is.
    return text;
  }
}

/**
 * Resolves `path` against a folder. `folderNames` lists the names from the root down to that folder. Returns undefined
 * if the path leads above the root.
 */
export function resolvePath(folderNames: readonly string[], path: string): string | undefined {
  const names = path.startsWith("/") ? [] : [...folderNames];
  for (const name of path.split("/")) {
    if (name === ".." && names.pop() === undefined) return undefined;
    if (name !== ".." && name !== "." && name !== "") names.push(name);
  }
  return `/${names.join("/")}`;
}

/**
 * Returns the anchors for headings, following GitHub's rules. "What's new?" becomes "whats-new", and a second heading
 * with the same text becomes "whats-new-1".
 */
export function headingAnchors(headings: readonly string[]): string[] {
  const counts = new Map<string, number>();
  return headings.map((heading) => {
    const words = heading.trim().toLowerCase().normalize("NFC");
    const anchor = words.replaceAll(/[^\p{L}\p{N}\p{M}_ -]/gu, "").replaceAll(" ", "-");
    const count = counts.get(anchor) ?? 0;
    counts.set(anchor, count + 1);
    return count === 0 ? anchor : `${anchor}-${count}`;
  });
}
