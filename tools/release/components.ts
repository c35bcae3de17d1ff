// Lists the third-party software in a release. The licence notices and the SBOM are both written from this list.
import { readFileSync } from "node:fs";
import path from "node:path";
import type { PinnedPackage } from "./downloads.ts";
import { type EmbeddedLibrary, embeddedLibrariesOf, sourceUrlOf } from "./embedded-libraries.ts";
import { listFiles, ReleaseError } from "./files.ts";
import type { Library } from "./libraries.ts";
import { type Terms, termsOf } from "./licences.ts";

/** Node.js, an npm package, or a library that is compiled into a package. */
export interface Component extends EmbeddedLibrary {
  readonly terms: Terms;
  /** The hash of its tarball, if it comes from the npm registry. */
  readonly integrity?: string;
  readonly author?: string | undefined;
  /** The licence and notice files that it comes with. */
  readonly notices: readonly { readonly file: string; readonly text: string }[];
  readonly embedded: readonly Component[];
  /** The packages that it depends on, as `name@version`. */
  readonly dependencies: readonly string[];
}

const noticeFiles = /(^|\/)[\w.-]*(licen[cs]e|copying|notices?)([_-][\w-]+)?(\.md|\.txt)?$/i;

/** Throws a `ReleaseError` if the licence is unknown, or if it requires source code whose location is unknown. */
function reviewed(library: EmbeddedLibrary): Component {
  const terms = termsOf(library.name, library.licence);
  if (terms.isCopyleft && library.sourceUrl === undefined)
    throw new ReleaseError(
      `${library.name} is under ${library.licence}, so a release must say where its source code is. Add that to tools/release/embedded-libraries.ts.`,
    );
  return { ...library, terms, notices: [], embedded: [], dependencies: [] };
}

function noticeOf(folder: string, file: string): Component["notices"][number] {
  return { file, text: readFileSync(path.join(folder, file), "utf8").replaceAll("\r\n", "\n").trim() };
}

/** Describes an npm package. Throws a `ReleaseError` if it may not be shipped. */
export function packageComponent(library: Library): Component {
  const { name, version, integrity, folder, manifest } = library;
  const files = listFiles(folder).filter((file) => noticeFiles.test(file));
  return {
    ...reviewed({ name, version, licence: manifest.license ?? "", sourceUrl: sourceUrlOf(library) }),
    integrity,
    author: typeof manifest.author === "string" ? manifest.author : manifest.author?.name,
    notices: files.map((file) => noticeOf(folder, file)),
    embedded: embeddedLibrariesOf(library).map(reviewed),
    dependencies: [...library.dependencies.values()].map((each) => `${each.name}@${each.version}`),
  };
}

/** Describes Node.js. Its licence file also covers the libraries inside it, such as V8 and OpenSSL. */
export function nodeComponent(node: PinnedPackage & { readonly folder: string }): Component {
  const { name, version, integrity, folder } = node;
  const described = reviewed({ name, version, licence: "MIT", sourceUrl: undefined });
  return { ...described, integrity, notices: [noticeOf(folder, "LICENSE")] };
}

/** Describes the copy of GCC's libatomic that Node.js uses on systems without one. See libatomic/README.md. */
export function libatomicComponent(): Component {
  const version = "12.2.0";
  const licence = "GPL-3.0-or-later WITH GCC-exception-3.1";
  const sourceUrl = `https://ftp.gnu.org/gnu/gcc/gcc-${version}/gcc-${version}.tar.xz`;
  const notices = [noticeOf(path.join(import.meta.dirname, "libatomic"), "NOTICE.txt")];
  return { ...reviewed({ name: "libatomic", version, licence, sourceUrl }), notices };
}
