// Assembles the Debian package from a release tree and the files in deploy/debian. It needs neither dpkg nor root.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { constants, createZstdCompress, gzipSync } from "node:zlib";
import { root } from "../run-steps.ts";
import { shellFiles } from "../shell-files.ts";
import { arOf, tarOf } from "./archives.ts";
import {
  below,
  contentOf,
  copyOf,
  fileWith,
  linkTo,
  modes,
  ReleaseError,
  type ReleaseFile,
  withFolders,
} from "./files.ts";
import type { Source } from "./source.ts";
import { installationFolder, type ReleaseTree } from "./tree.ts";

/** The limit on the size of a package that is built with full compression. */
export const packageBytesMax = 110_000_000;

const debianArchitectures = { x64: "amd64", arm64: "arm64" } as const;
const maintainerScripts = ["postinst", "prerm", "postrm"];
const documentationFolder = "usr/share/doc/holdfast";

const templateOf = (name: string): string => path.join(root, "deploy/debian", name);
const gzipped = (content: string | Buffer, to: string): ReleaseFile =>
  fileWith(gzipSync(content, { level: 9 }), `${to}.gz`);

/**
 * Returns a version such as `0.2.0~rc.1-20270131120000`. The tilde sorts a pre-release before its release, and the time
 * makes a later build of the same version an upgrade.
 */
export function debianVersionOf({ version, timeSeconds }: Pick<Source, "version" | "timeSeconds">): string {
  const time = new Date(timeSeconds * 1000).toISOString().slice(0, 19).replaceAll(/\D/g, "");
  return `${version.replace("-", "~")}-${time}`;
}

/** Returns the package's file name, such as `holdfast_0.2.0_amd64.deb`. */
export function packageNameOf({ source, architecture }: ReleaseTree): string {
  return `holdfast_${source.version}_${debianArchitectures[architecture]}.deb`;
}

function changelogOf(source: Source): string {
  const maintainer = /^Maintainer: (.+)$/m.exec(readFileSync(templateOf("control"), "utf8"))?.[1];
  const date = new Date(source.timeSeconds * 1000).toUTCString().replace("GMT", "+0000");
  const heading = `holdfast (${debianVersionOf(source)}) stable; urgency=medium`;
  return `${heading}\n\n  * The changes are listed in changelog.gz.\n\n -- ${maintainer}  ${date}\n`;
}

function installedFiles({ files, source }: ReleaseTree): readonly ReleaseFile[] {
  const forShells = Object.entries(shellFiles()).map(([name, text]) =>
    (name.startsWith("man/") ? gzipped : fileWith)(text, `usr/share/${name}`),
  );
  return [
    ...below(installationFolder, files),
    linkTo(`${installationFolder}/bin/holdfast`, "usr/bin/holdfast"),
    copyOf(templateOf("holdfast.conf"), "etc/holdfast/holdfast.conf"),
    copyOf(templateOf("holdfast.service"), "usr/lib/systemd/system/holdfast.service"),
    ...forShells,
    copyOf(templateOf("lintian-overrides"), "usr/share/lintian/overrides/holdfast"),
    copyOf(templateOf("copyright"), `${documentationFolder}/copyright`),
    gzipped(readFileSync(path.join(root, "CHANGELOG.md")), `${documentationFolder}/changelog`),
    gzipped(changelogOf(source), `${documentationFolder}/changelog.Debian`),
  ];
}

function controlFiles(tree: ReleaseTree, installed: readonly ReleaseFile[]): readonly ReleaseFile[] {
  let installedKibibytes = 0;
  const checksums: string[] = [];
  for (const file of withFolders(installed)) {
    const content = contentOf(file);
    installedKibibytes += Math.max(1, Math.ceil(content.length / 1024));
    // `dpkg --verify` uses these checksums. dpkg keeps track of configuration files by itself.
    if (file.kind !== "folder" && file.kind !== "link" && !file.path.startsWith("etc/"))
      checksums.push(`${createHash("md5").update(content).digest("hex")}  ${file.path}\n`);
  }
  const control = readFileSync(templateOf("control"), "utf8")
    .replace("@VERSION@", debianVersionOf(tree.source))
    .replace("@ARCHITECTURE@", debianArchitectures[tree.architecture])
    .replace("@INSTALLED_SIZE@", String(installedKibibytes));
  return [
    fileWith(control, "control"),
    fileWith(checksums.join(""), "md5sums"),
    copyOf(templateOf("conffiles"), "conffiles"),
    ...maintainerScripts.map((name) => copyOf(templateOf(name), name, modes.executable)),
  ];
}

/**
 * Compresses with Zstandard, which dpkg reads since Debian 12 and Ubuntu 18.04. The window of 128 MiB is the largest that
 * a decoder accepts by default. It finds the code that the web app and the server both contain.
 */
function compress(tar: Iterable<Buffer>, isQuick: boolean): Promise<Buffer> {
  const params = {
    [constants.ZSTD_c_compressionLevel]: isQuick ? 1 : 18,
    [constants.ZSTD_c_enableLongDistanceMatching]: 1,
    [constants.ZSTD_c_windowLog]: 27,
    [constants.ZSTD_c_checksumFlag]: 1,
  };
  return buffer(Readable.from(tar).compose(createZstdCompress({ params, chunkSize: 1 << 20 })));
}

/** Returns the bytes of the package. Throws a `ReleaseError` if they exceed `packageBytesMax`, unless `isQuick` is set. */
export async function debianPackageOf(tree: ReleaseTree, isQuick: boolean): Promise<Buffer> {
  const { timeSeconds } = tree.source;
  const installed = installedFiles(tree);
  const control = Buffer.concat([...tarOf(controlFiles(tree, installed), "./", timeSeconds)]);
  const members = [
    ["debian-binary", Buffer.from("2.0\n")],
    ["control.tar.gz", gzipSync(control)],
    ["data.tar.zst", await compress(tarOf(installed, "./", timeSeconds), isQuick)],
  ] as const;
  const bytes = Buffer.concat([...arOf(members, timeSeconds)]);
  if (isQuick || bytes.length <= packageBytesMax) return bytes;
  throw new ReleaseError(
    `${packageNameOf(tree)} would have ${bytes.length} bytes, and the limit is ${packageBytesMax}. Leave out unused files in tools/release/app-files.ts.`,
  );
}
