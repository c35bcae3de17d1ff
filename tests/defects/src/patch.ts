/** Replaces an expression in the source of Holdfast. */
export interface Patch {
  /** Path from the project's root. */
  readonly file: string;
  /** The expression as written in the source. It must occur exactly once. */
  readonly find: string;
  /** The expression that is used while the defect is planted. */
  readonly replace: string;
}

/** A bug that can be planted into Holdfast, to check that the tests find it. */
export interface Defect {
  readonly name: string;
  readonly patches: readonly Patch[];
}

interface Place {
  readonly start: number;
  readonly end: number;
  /** The new text, which checks at run time which defect is planted. */
  readonly choice: string;
}

/**
 * Applies the patches of all defects to a file's source. The result behaves like the original until a defect is
 * planted. Throws when a patch can't be applied.
 */
export function applyPatches(file: string, source: string, defects: readonly Defect[]): string {
  const places = new Map<string, Place>();
  for (const { name, patches } of defects) {
    for (const { find, replace } of patches.filter((patch) => patch.file === file)) {
      const start = source.indexOf(find);
      if (start === -1 || source.includes(find, start + 1)) {
        const count = start === -1 ? "nowhere" : "more than once";
        throw new Error(`The defect "${name}" no longer applies to ${file}: "${find}" occurs ${count}.`);
      }
      const otherwise = places.get(find)?.choice ?? `(${find})`;
      const choice = `(isPlanted(${JSON.stringify(name)}) ? (${replace}) : ${otherwise})`;
      places.set(find, { start, end: start + find.length, choice });
    }
  }
  let patched = source;
  let end = source.length;
  for (const place of [...places.values()].sort((left, right) => right.start - left.start)) {
    if (place.end > end) throw new Error(`Two defects overlap in ${file}: ${source.slice(place.start, place.end)}`);
    patched = patched.slice(0, place.start) + place.choice + patched.slice(place.end);
    end = place.start;
  }
  return patched;
}
