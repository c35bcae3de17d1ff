// `npm run release` builds the release files. See docs/internals/releasing.md.
import { createHash } from "node:crypto";
import { createWriteStream } from "node:fs";
import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { parseArgs } from "node:util";
import { createGzip } from "node:zlib";
import { ensurePageBuilt } from "../../packages/supervisor/src/page-build.ts";
import { root } from "../run-steps.ts";
import { tarOf } from "./archives.ts";
import { debianPackageOf, packageNameOf } from "./debian-package.ts";
import { architectures } from "./downloads.ts";
import { ReleaseError, writeFolder } from "./files.ts";
import { readSource } from "./source.ts";
import { planTree, type ReleaseTree } from "./tree.ts";

const formats = ["tree", "tarball", "deb"] as const;

const usage = `Usage: npm run release -- [OPTION...]
  --arch ARCH      Build only for ${architectures.join(" or ")}.
  --format FORMAT  Write only ${formats.join(", ")}. A tree is an unpacked tarball, and is written only on request.
  --quick          Compress faster, which makes the files larger.
  --out FOLDER     Write to this folder instead of dist/.
  --commit HASH    Name the commit of sources that are not a Git clone.
You can repeat --arch and --format.`;

function readOptions() {
  const options = {
    arch: { type: "string", multiple: true },
    format: { type: "string", multiple: true },
    quick: { type: "boolean", default: false },
    out: { type: "string", default: path.join(root, "dist") },
    commit: { type: "string" },
    help: { type: "boolean", default: false },
  } as const;
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    if (error instanceof TypeError) throw new ReleaseError(`${error.message}\n${usage}`);
    throw error;
  }
}

function choose<Choice extends string>(known: readonly Choice[], given: readonly string[]): readonly Choice[] {
  const unknown = given.find((word) => !known.some((choice) => choice === word));
  if (unknown !== undefined) throw new ReleaseError(`"${unknown}" is not one of ${known.join(", ")}.\n${usage}`);
  return known.filter((choice) => given.includes(choice));
}

function tarballOf(tree: ReleaseTree, isQuick: boolean): Readable {
  const gzip = createGzip({ level: isQuick ? 1 : 6, chunkSize: 1 << 20 });
  return Readable.from(tarOf(tree.files, `${tree.name}/`, tree.source.timeSeconds)).compose(gzip);
}

/** Writes a file, which appears only when it is complete. Returns its line for `SHA256SUMS`. */
async function save(file: string, content: Iterable<Buffer> | AsyncIterable<Buffer>): Promise<string> {
  await pipeline(content, createWriteStream(`${file}.partial`));
  await rename(`${file}.partial`, file);
  const bytes = await readFile(file);
  console.log(`${file} (${(bytes.length / 1e6).toFixed(1)} MB)`);
  return `${createHash("sha256").update(bytes).digest("hex")}  ${path.basename(file)}\n`;
}

async function main(): Promise<void> {
  const options = readOptions();
  if (options.help) return console.log(usage);
  const chosenArchitectures = choose(architectures, options.arch ?? architectures);
  const chosenFormats = choose(formats, options.format ?? ["tarball", "deb"]);
  const output = path.resolve(process.env["HOLDFAST_CALLER_DIRECTORY"] ?? ".", options.out);
  const source = readSource(options.commit);
  if (source.isModified)
    console.error("The checkout has uncommitted changes, so this release's version is marked as modified.");
  await ensurePageBuilt(root, process.execPath, console.error);
  const trees = chosenArchitectures.map((architecture) => planTree(source, architecture));
  await mkdir(output, { recursive: true });
  const checksums: string[] = [];
  const checksumsFile = path.join(output, "SHA256SUMS");
  const hasArchives = chosenFormats.some((format) => format !== "tree");
  if (hasArchives) await rm(checksumsFile, { force: true });
  for (const tree of trees) {
    const top = path.join(output, tree.name);
    if (chosenFormats.includes("tree")) {
      await writeFolder(top, tree.files);
      console.log(top);
    }
    if (!hasArchives) continue;
    // Compression runs in Node's thread pool, so the two archives are written in parallel.
    const saving = [
      chosenFormats.includes("tarball") && save(`${top}.tar.gz`, tarballOf(tree, options.quick)),
      chosenFormats.includes("deb") &&
        debianPackageOf(tree, options.quick).then((bytes) => save(path.join(output, packageNameOf(tree)), [bytes])),
      save(`${top}.cdx.json`, [Buffer.from(tree.sbom)]),
      save(`${top}.notices.txt`, [Buffer.from(tree.notices)]),
    ];
    checksums.push(...(await Promise.all(saving.filter((file) => file !== false))));
  }
  if (hasArchives) await writeFile(checksumsFile, checksums.join(""));
}

try {
  await main();
} catch (error) {
  if (!(error instanceof ReleaseError)) throw error;
  console.error(`The release was not built. ${error.message}`);
  process.exitCode = 1;
}
