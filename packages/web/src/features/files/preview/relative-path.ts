/** Where a link or a picture in a document leads. */
export type Target =
  | { readonly kind: "external" }
  | { readonly kind: "anchor"; readonly anchor: string }
  | { readonly kind: "file"; readonly path: string; readonly anchor: string };

/** Reads an address as it is written in a document. Paths and anchors are decoded; a query is dropped. */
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
    // As in "100%.png".
    return text;
  }
}

/** The absolute path of `path`, seen from the folder with these names from the top. Undefined above the top. */
export function resolvePath(folderNames: readonly string[], path: string): string | undefined {
  const names = path.startsWith("/") ? [] : [...folderNames];
  for (const name of path.split("/")) {
    if (name === ".." && names.pop() === undefined) return undefined;
    if (name !== ".." && name !== "." && name !== "") names.push(name);
  }
  return `/${names.join("/")}`;
}

/** The anchors of a document's headings, as GitHub makes them: "What's new?" is "whats-new", and again "whats-new-1". */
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
