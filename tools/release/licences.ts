// The licences that Holdfast may ship, by their SPDX identifiers. Before you add one, check that its conditions allow
// distribution together with code under Apache-2.0, and that a release meets them.
import { ReleaseError } from "./files.ts";

/** These licences require at most that their notice is passed on. */
const permissive = new Set([
  ...["0BSD", "Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "ISC", "MIT", "MIT-0", "Unlicense", "Zlib"],
  ...["bzip2-1.0.6", "FTL", "HPND-sell-variant", "IJG", "ImageMagick", "libpng-2.0", "libtiff", "MIT-Modern-Variant"],
  ...["BlueOak-1.0.0", "Unicode-3.0"],
  // The Open Font License also forbids selling a font on its own, which Holdfast does not do.
  "OFL-1.1",
]);

/** These licences also require that the source code is available, and that the covered files stay replaceable. */
const copyleft = new Set([
  ...["LGPL-2.1-only", "LGPL-2.1-or-later", "LGPL-3.0", "LGPL-3.0-or-later", "MPL-1.1", "MPL-2.0"],
  ...["GPL-2.0-only WITH Font-exception-2.0", "GPL-3.0-or-later WITH GCC-exception-3.1"],
]);

/** The licences under which Holdfast uses a component. */
export interface Terms {
  readonly licences: readonly string[];
  readonly isCopyleft: boolean;
}

/**
 * Evaluates an SPDX expression without nested parentheses. Where it offers a choice, a permissive alternative is
 * preferred. Throws a `ReleaseError` that names `component` if no alternative is known.
 */
export function termsOf(component: string, expression: unknown): Terms {
  const alternatives = typeof expression === "string" ? expression.replace(/^\((.*)\)$/, "$1").split(" OR ") : [];
  const known = alternatives
    .map((alternative) => alternative.split(" AND "))
    .filter((licences) => licences.every((licence) => permissive.has(licence) || copyleft.has(licence)))
    .map((licences) => ({ licences, isCopyleft: licences.some((licence) => copyleft.has(licence)) }));
  const isNested = alternatives.some((alternative) => /[()]/.test(alternative));
  const terms = isNested ? undefined : (known.find(({ isCopyleft }) => !isCopyleft) ?? known[0]);
  if (terms !== undefined) return terms;
  throw new ReleaseError(
    `${component} has the unknown licence ${JSON.stringify(expression) ?? "(none)"}. Remove the dependency, or review the licence and add it to tools/release/licences.ts.`,
  );
}
