// Some npm packages contain compiled libraries whose licences their `package.json` does not mention. This file lists them.
import { readFileSync } from "node:fs";
import path from "node:path";
import { ReleaseError } from "./files.ts";
import type { Library } from "./libraries.ts";

/** A library that is compiled into an npm package. */
export interface EmbeddedLibrary {
  readonly name: string;
  /** Undefined if the package does not say which version it contains. */
  readonly version: string | undefined;
  /** An SPDX expression. */
  readonly licence: string;
  /** The archive with the source code of this version. Copyleft libraries must have one. */
  readonly sourceUrl: string | undefined;
}

const github = (repository: string, tag: string): string => `https://github.com/${repository}/archive/${tag}.tar.gz`;
const gnome = (name: string) => (version: string) =>
  `https://download.gnome.org/sources/${name}/${version.split(".", 2).join(".")}/${name}-${version}.tar.xz`;
const taggedWithV = (repository: string) => (version: string) => github(repository, `v${version}`);
const tagged = (repository: string) => (version: string) => github(repository, version);

type Description = readonly [licence: string, sourceUrlOf?: (version: string) => string];

/** The keys are the libraries' names in lower case, without the prefix "lib". */
const descriptions: Readonly<Record<string, Description>> = {
  ajv: ["MIT"],
  "ajv-formats": ["MIT"],
  aom: ["BSD-2-Clause"],
  archive: ["BSD-2-Clause"],
  avif: ["BSD-2-Clause"],
  brotli: ["MIT"],
  bzip2: ["bzip2-1.0.6"],
  cairo: ["MPL-1.1", (version) => `https://cairographics.org/releases/cairo-${version}.tar.xz`],
  cgif: ["MIT"],
  de265: ["LGPL-3.0-or-later", taggedWithV("strukturag/libde265")],
  exif: ["LGPL-2.1-or-later", taggedWithV("libexif/libexif")],
  expat: ["MIT"],
  exr: ["BSD-3-Clause"],
  "fast-deep-equal": ["MIT"],
  "fast-uri": ["BSD-3-Clause"],
  ffi: ["MIT"],
  fontconfig: ["HPND-sell-variant"],
  freetype: ["FTL"],
  fribidi: ["LGPL-2.1-or-later", taggedWithV("fribidi/fribidi")],
  glib: ["LGPL-2.1-or-later", gnome("glib")],
  harfbuzz: ["MIT-Modern-Variant"],
  heif: ["LGPL-3.0-or-later", taggedWithV("strukturag/libheif")],
  highway: ["Apache-2.0 OR BSD-3-Clause"],
  icu: ["Unicode-3.0"],
  imagemagick: ["ImageMagick", tagged("ImageMagick/ImageMagick")],
  imagequant: ["BSD-2-Clause"],
  imath: ["BSD-3-Clause"],
  "jpeg-turbo": ["IJG AND BSD-3-Clause AND Zlib"],
  "jpeg-xl": ["BSD-3-Clause"],
  "json-schema-traverse": ["MIT"],
  lcms: ["MIT"],
  leveldb: ["BSD-3-Clause"],
  lqr: ["LGPL-3.0", taggedWithV("carlobaldassi/liblqr")],
  mimalloc: ["MIT"],
  mozjpeg: ["IJG AND BSD-3-Clause AND Zlib"],
  nsgif: ["MIT"],
  openjpeg: ["BSD-2-Clause"],
  openjph: ["BSD-2-Clause"],
  pango: ["LGPL-2.1-or-later", gnome("pango")],
  pdfium: ["BSD-3-Clause AND Apache-2.0"],
  pixman: ["MIT"],
  png: ["libpng-2.0"],
  "proxy-libintl": ["LGPL-2.1-or-later", tagged("frida/proxy-libintl")],
  raw: ["LGPL-2.1-only", tagged("LibRaw/LibRaw")],
  rsvg: ["LGPL-2.1-or-later", gnome("librsvg")],
  skia: ["BSD-3-Clause"],
  snappy: ["BSD-3-Clause"],
  tiff: ["libtiff"],
  ultrahdr: ["MIT"],
  vips: ["LGPL-2.1-or-later", taggedWithV("libvips/libvips")],
  webp: ["BSD-3-Clause"],
  wuffs: ["Apache-2.0"],
  xml: ["MIT"],
  xml2: ["MIT"],
  zlib: ["Zlib"],
  "zlib-ng": ["Zlib"],
  "fonts-liberation": [
    "GPL-2.0-only WITH Font-exception-2.0",
    (version) => `https://releases.pagure.org/liberation-fonts/liberation-fonts-${version}.tar.gz`,
  ],
};

const keyOf = (name: string): string => name.toLowerCase().replace(/^lib/, "");

/** The names of libraries, each with its version if that is known. */
type Contents = readonly (readonly [name: string, version?: string | undefined])[];

const read = (library: Library, name: string): string => readFileSync(path.join(library.folder, name), "utf8");

/** The package's README has a table of all libraries, and `versions.json` has the versions of most of them. */
function libvipsContents(library: Library): Contents {
  const versions = JSON.parse(read(library, "versions.json")) as Readonly<Record<string, string>>;
  const names = [...read(library, "README.md").matchAll(/^\| ([a-z][\w-]*) +\|/gm)].map(([, name = ""]) => name);
  return names.map((name) => [name, versions[name === "libultrahdr" ? "uhdr" : keyOf(name)]]);
}

/** Each section of the package's NOTICE file starts with a line such as "[ heif 1.23.1 (2026-06-26) ]". */
function magickContents(library: Library): Contents {
  const headings = read(library, "NOTICE").matchAll(/^\[ (\S+) (\S+) .*\]/gm);
  return [...headings].map(([, name = "", version]) => [name, version]);
}

/** Describes a package that has no list of its own. After an update, a person has to check the list again. */
function reviewed(version: string, contents: string): (library: Library) => Contents {
  return (library) => {
    if (library.version === version) return contents.split(" ").map((item) => item.split("@") as [string, string?]);
    throw new ReleaseError(
      `The libraries inside ${library.name} were listed for version ${version}, and not for ${library.version}. Check the list in tools/release/embedded-libraries.ts.`,
    );
  };
}

/** The keys are package names without the platform. */
const contentsReaders: Readonly<Record<string, (library: Library) => Contents>> = {
  "@hyzyla/pdfium": reviewed("2.1.13", "PDFium freetype lcms libjpeg-turbo openjpeg zlib"),
  "@imagemagick/magick-wasm": magickContents,
  "@img/sharp-libvips-linux": libvipsContents,
  "@jsquash/jxl": reviewed("1.3.0", "jpeg-xl brotli highway"),
  "@modelcontextprotocol/server": reviewed(
    "2.6.0",
    "ajv@8.18.0 ajv-formats@3.0.1 fast-deep-equal@3.1.3 fast-uri@3.1.9 json-schema-traverse@1.0.0",
  ),
  "@napi-rs/canvas-linux": reviewed(
    "1.2.1",
    "Skia aom expat@2.7.4 freetype harfbuzz icu@78 libavif libjpeg-turbo@3.1.0 libpng@1.6.56 libwebp mimalloc wuffs zlib",
  ),
  "classic-level": reviewed("3.0.0", "LevelDB@1.20 snappy"),
  "libheif-js": reviewed("1.23.2", "libheif@1.23.2 libde265@1.0.15"),
  "pdfjs-dist": reviewed("6.5.438", "fonts-liberation@1.07.4 openjpeg"),
};

const withoutPlatform = (name: string): string => name.replace(/(?<=-linux)-.*/, "");

/** Lists the libraries that are compiled into a package. Throws a `ReleaseError` if one of them is unknown. */
export function embeddedLibrariesOf(library: Library): readonly EmbeddedLibrary[] {
  const contents = contentsReaders[withoutPlatform(library.name)]?.(library);
  if (contents?.length === 0) throw new ReleaseError(`The list of libraries in ${library.name} could not be read.`);
  return (contents ?? []).map(([name, version]) => {
    const [licence, sourceUrlOf] = descriptions[keyOf(name)] ?? [];
    if (licence === undefined)
      throw new ReleaseError(
        `${library.name} contains ${name}, whose licence is unknown. Review it, and add it to tools/release/embedded-libraries.ts.`,
      );
    return { name, version, licence, sourceUrl: version === undefined ? undefined : sourceUrlOf?.(version) };
  });
}

/**
 * Returns the archive with the source code and build scripts of a package that is under a copyleft licence or contains
 * such libraries. Only add a package here if a release keeps it in separate files, and not in a bundle.
 */
export function sourceUrlOf({ name, version }: Library): string | undefined {
  const inRegistry = `https://registry.npmjs.org/${name}/-/${name}-${version}.tgz`;
  const urls: Readonly<Record<string, string>> = {
    "@imagemagick/magick-wasm": github("dlemstra/magick-wasm", version),
    "@img/sharp-libvips-linux": github("lovell/sharp-libvips", `v${version}`),
    "dxf-viewer": inRegistry,
    "libheif-js": inRegistry,
    mediabunny: inRegistry,
  };
  return urls[withoutPlatform(name)];
}
