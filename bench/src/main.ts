import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { separateProcesses, startLocalCluster } from "@holdfast/tests-harness";
import manifest from "../package.json" with { type: "json" };
import { measureAppPasswords } from "./accounts/app-passwords.ts";
import { measureSignIns } from "./accounts/sign-ins.ts";
import { measureAuditLog } from "./files/audit-log.ts";
import { measureEncryption } from "./files/encryption.ts";
import { measureExtract } from "./files/extract.ts";
import { measureImport } from "./files/import.ts";
import { measurePhotoTimeline } from "./files/photo-timeline.ts";
import { measureRealInput } from "./files/real-input.ts";
import { measureSearchInside } from "./files/search-inside.ts";
import { measureSearch } from "./files/search.ts";
import { measureSecondSync } from "./files/second-sync.ts";
import { measureSharing } from "./files/sharing.ts";
import { measureSmallFiles } from "./files/small-files.ts";
import { measureThumbnails } from "./files/thumbnails.ts";
import { measureTransfer } from "./files/transfer.ts";
import { measureWebUpload } from "./files/web-upload.ts";
import { growthParts, measureGrowth } from "./growth/growth.ts";
import type { Measurement } from "./measurement.ts";
import { type AttackName, attackNames, defaultAttacks } from "./noisy-neighbour/attacks.ts";
import { measureNoisyNeighbour } from "./noisy-neighbour/noisy-neighbour.ts";
import { measureOffsite } from "./offsite/offsite.ts";
import { printReport } from "./report.ts";
import { measureRewind, rewindParts } from "./rewind/rewind.ts";
import { measureLongestPause } from "./scale/longest-pause.ts";
import { measureScale, type ScaleState, scaleStates } from "./scale/scale.ts";
import { measureSearchLatency } from "./search-quality/search-latency.ts";
import { measureSearchQuality } from "./search-quality/search-quality.ts";
import { measureSync, measureSyncMemory } from "./sync/sync.ts";
import { measureErasure } from "./versus/erasure.ts";
import { measureMetadataSize } from "./versus/metadata-size.ts";
import { measureRest } from "./versus/rest.ts";
import { measureTracing } from "./versus/tracing.ts";
import { measureVersus, type VersusOptions } from "./versus/versus.ts";
import { measureWebDav } from "./webdav/webdav.ts";

const searchFolder = path.join(tmpdir(), "holdfast-search-bench");
const resultsFile = path.resolve(import.meta.dirname, `../results/${manifest.version}.md`);

/** Each benchmark runs on a new cluster, so that one does not fill the caches for another. */
const benches: Readonly<Record<string, (options: BenchOptions) => Promise<readonly Measurement[]>>> = {
  // These four print tables of their own.
  async "noisy-neighbour"() {
    const areGoalsMet = await measureNoisyNeighbour({
      attacks: values.attacks.split(",").map((word) => attackOf(word)),
      scale: numberOf(values.scale, "scale"),
      hasProcesses: values.processes,
    });
    if (!areGoalsMet) process.exitCode = 1;
    return [];
  },
  versus: () => measureVersus(versusOptions()).then(() => []),
  erasure: () =>
    measureErasure(values.minio === undefined ? "minio" : existing(values.minio), numberOf(values.scale, "scale")).then(
      () => [],
    ),
  rest: () => measureRest(versusOptions()),
  tracing: () => measureTracing(versusOptions()).then(() => []),
  "metadata-size": ({ files }) => measureMetadataSize(values.against, files),
  transfer: (options) => withCluster((cluster) => measureTransfer(cluster, options.gibibytes)),
  encryption: ({ gibibytes }) => measureEncryption(gibibytes, Math.ceil(numberOf(values.runs, "runs"))),
  extract: () =>
    measureExtract({
      scale: numberOf(values.scale, "scale"),
      runCount: Math.max(3, Math.ceil(numberOf(values.runs, "runs"))),
      isOnLoopback: values.loopback,
    }),
  "small-files": (options) => withCluster((cluster) => measureSmallFiles(cluster, options.files)),
  "audit-log": () => measureAuditLog(values.loopback, numberOf(values.scale, "scale")),
  "web-upload": () => measureWebUpload(versusOptions()),
  sync: () => measureSync(versusOptions()),
  "sync-memory": () => measureSyncMemory(versusOptions()),
  "real-input": (options) =>
    withCluster(
      (cluster) => measureRealInput(cluster, { files: options.treeFiles, largeGibibytes: options.largeGibibytes }),
      separateProcesses,
    ),
  scale: ({ folder = path.join(tmpdir(), "holdfast-scale-bench") }) =>
    measureGrowth({
      sizes: values.sizes.split(",").map((word) => Math.ceil(numberOf(word, "sizes"))),
      parts: partsOf("scale", growthParts),
      against: values.against.map(existing)[0],
      folder: path.resolve(process.env["INIT_CWD"] ?? "", folder),
    }).then(() => []),
  "many-nodes": ({ nodes, chunks, chunksPerFile, seconds, only, folder, profiles }) =>
    measureScale({
      size: { nodeCount: nodes, chunkCount: chunks, chunksPerFile, zoneCount: 20 },
      seconds,
      only,
      folder,
      profiles,
    }),
  "longest-pause": () => measureLongestPause(Math.min(1, numberOf(values.scale, "scale"))),
  search: ({ entries }) => withCluster((cluster) => measureSearch(cluster, entries)),
  "search-inside": () => measureSearchInside(numberOf(values.documents, "documents")),
  "search-quality": ({ folder = searchFolder }) => measureSearchQuality(folder),
  "search-latency": ({ folder = searchFolder }) =>
    measureSearchLatency(folder, numberOf(values.documents, "documents")),
  photos: () =>
    withCluster(({ origin }) => measurePhotoTimeline(origin, Math.ceil(100_000 * numberOf(values.scale, "scale")))),
  sharing: ({ shares }) => withCluster((cluster) => measureSharing(cluster, shares)),
  rewind: () =>
    measureRewind({
      parts: partsOf("rewind", rewindParts),
      against: values.against.map(existing)[0],
      fileCount: Math.ceil(numberOf(values.changed, "changed")),
      scale: numberOf(values.scale, "scale"),
      isOnLoopback: values.loopback,
    }),
  "second-sync": () => withCluster((cluster) => measureSecondSync(cluster, numberOf(values.synced, "synced"))),
  webdav: () =>
    measureWebDav({
      fileCount: Math.ceil(numberOf(values["dav-files"], "dav-files")),
      runCount: values["no-copies"] ? 0 : Math.ceil(numberOf(values.runs, "runs")),
      rclone: values.rclone.includes("/") ? path.resolve(process.env["INIT_CWD"] ?? "", values.rclone) : values.rclone,
    }),
  offsite: () =>
    measureOffsite({
      scale: numberOf(values.scale, "scale"),
      runCount: Math.ceil(numberOf(values.runs, "runs")),
      isCold: values.cold,
    }),
  import: () =>
    measureImport({
      scale: numberOf(values.scale, "scale"),
      runCount: Math.ceil(numberOf(values.runs, "runs")),
      isOnLoopback: values.loopback,
    }),
  "app-passwords": () => measureAppPasswords(),
  thumbnails: (options) => measureThumbnails(options.photos),
  "sign-ins": () => withCluster(measureSignIns, ["--trusted-proxies", "127.0.0.1"]),
};

/** The others run only when they are named, because they need minutes of time, gigabytes of space or other programs. */
const defaultBenches = `versus metadata-size transfer small-files real-input search sharing app-passwords thumbnails
  sign-ins`.split(/\s+/);

interface BenchOptions {
  readonly gibibytes: number;
  readonly files: number;
  readonly entries: number;
  readonly shares: number;
  readonly photos: number;
  readonly treeFiles: number;
  readonly largeGibibytes: readonly number[];
  readonly nodes: number;
  readonly chunks: number;
  readonly chunksPerFile: number;
  readonly seconds: number;
  readonly only: readonly ScaleState[];
  readonly folder: string | undefined;
  readonly profiles: string | undefined;
}

async function withCluster<T>(
  measure: (cluster: Awaited<ReturnType<typeof startLocalCluster>>) => Promise<T>,
  flags: readonly string[] = [],
): Promise<T> {
  const host = values["advertise-host"];
  const cluster = await startLocalCluster({
    flags: [...flags, ...(host === undefined ? [] : ["--advertise-host", host])],
  });
  try {
    return await measure(cluster);
  } finally {
    await cluster.destroy();
  }
}

function absolute(file: string): string {
  return path.resolve(process.env["INIT_CWD"] ?? "", file);
}

function existing(file: string): string {
  return existsSync(absolute(file)) ? absolute(file) : refuse(`there is no ${file}`);
}

function versusOptions(): VersusOptions {
  for (const file of [values.chart, values.report]) if (file !== undefined) existing(path.dirname(file));
  if (!["1", "3"].includes(values.machines)) refuse(`--machines takes 1 or 3, not "${values.machines}"`);
  if (values.record && values.report !== undefined) refuse("--record cannot be combined with --report");
  if (values.tls && values.machines === "1") refuse("--tls needs three machines");
  const isWithPeers = values.machines === "3" && !values.http && !values["no-peers"];
  if (!isWithPeers && (values.minio ?? values.garage ?? values.weed ?? values.chart) !== undefined)
    refuse("--minio, --garage, --weed and --chart cannot be combined with --machines 1, --http or --no-peers");
  const { minio, garage, weed } = values;
  return {
    against: values.against.map(existing),
    peerPrograms: isWithPeers
      ? { minio: minio && existing(minio), garage: garage && existing(garage), weed: weed && existing(weed) }
      : undefined,
    pattern: values.workloads === undefined ? undefined : new RegExp(values.workloads),
    runCount: Math.ceil(numberOf(values.runs, "runs")),
    scale: numberOf(values.scale, "scale"),
    machineCount: values.machines === "1" ? 1 : 3,
    isOnLoopback: values.loopback,
    hasTls: values.tls,
    protocol: values.http ? "http" : "s3",
    hasProcesses: values.processes,
    reportFile: values.record ? resultsFile : values.report && absolute(values.report),
    chartFile: values.chart && absolute(values.chart),
  };
}

const usage = `npm run bench -- [BENCH ...] [options]
Runs whole-system benchmarks, each on a new cluster. By default, these run (about 15 minutes): ${defaultBenches.join(", ")}.
Benchmarks: ${Object.keys(benches).join(", ")}
  --against PATH      another checkout, installed, that "versus" and "metadata-size" compare with this one; may be repeated.
                      "rewind" and "scale" use only the first
  --minio PATH, --garage PATH, --weed PATH
                      the other storage systems ("peers") that "versus" measures, if they are not in PATH.
                      "erasure", which needs root, also takes --minio
  --no-peers          "versus" measures only Holdfast
  --machines N        "versus" runs on 3 machines (the default), or on 1 with the defaults of "npm start" and no peers
  --loopback          "versus" and "rewind" put their machines on loopback addresses, even if they could use network namespaces
  --tls               "versus" uses TLS everywhere in Holdfast and MinIO, clients included, and skips the other peers
  --http              "versus" uses Holdfast's HTTP API instead of S3, with additional rows and no peers
  --workloads REGEX   only these rows of "versus" or "tracing", such as "16 KiB GET|HEAD|memory at rest"
  --runs N            "versus", "tracing" and "offsite" report the median of N runs, each with new clusters (1)
  --processes         "versus", "tracing" and "noisy-neighbour" start Holdfast with a process for each role
  --report FILE       "versus" also writes its report to this file, and updates it after each run
  --record            "versus" also writes its report to bench/results/${manifest.version}.md
  --chart FILE        "versus" writes its comparison with the peers as an SVG
  --scale N           "versus", "erasure" and "tracing" multiply times and sizes by this, such as 0.1 to try it out (1);
                      "noisy-neighbour" multiplies only its times; "offsite", which needs restic and 21 GB or more, multiplies its input
                      "extract", which needs zip, multiplies its 20,000 files, and also takes --loopback and --runs (at least 3)
                      "import", which needs .ci/install-s3-clients and also takes --runs and --loopback, multiplies its 20,000 objects
                      "audit-log", which also takes --loopback, multiplies its 1,500 files
                      "web-upload", which needs Chromium and also takes --against, --runs and --loopback, multiplies its 2,000 files
                      "sync", which looks for syncthing and unison in PATH and also takes --against, --runs, --no-peers and
                      --loopback, multiplies its 10,000 files and its large file; "sync-memory" multiplies its 100,000 files
                      "photos" multiplies the 100,000 photos that it compares with 1,000
  --cold              "offsite" empties the page cache before each measurement, which needs root
  --attacks A,B       the attacks of "noisy-neighbour", which needs root (all but the last):
                      ${attackNames.join(", ")}
  --dav-files N       files that "webdav" lists and copies (10000), which needs apache2-bin and rclone; it also takes --runs
  --rclone PATH       the rclone of "webdav"; before 1.63 it sends 100 requests a second at most
  --no-copies         "webdav" only lists
  --gib N             size of the file of "transfer", and of the uploads of "encryption", which needs root and also takes --runs (1)
  --files N           files of each kind of "small-files" (3000)
  --entries N         entries of "search" (1000000)
  --documents N       documents of "search-inside" and "search-latency" (100000)
  --folder PATH       keeps the Debian packages that "search-quality" and "search-latency" download with apt-get,
                      and the filled cluster of "search-latency", which later runs reuse
  --shares N          shares and people of "sharing", whose large folder has a hundred times as many entries (1000)
  --parts A,B         the parts of "rewind" (all): ${rewindParts.join(", ")}; the first two need --against
                      the parts of "scale" (all): ${growthParts.join(", ")}
  --sizes A,B         the numbers of files for "scale" (100000,1000000), which keeps its data in --folder
  --changed N         files that "rewind" changes and rewinds (100000); --scale multiplies its other sizes
  --synced N          files of "second-sync" (100000), which needs nextcloudcmd
  --tree N            files of the tree of "real-input" (10000)
  --no-large          "real-input" without its large files
  --advertise-host A  uses mutual TLS inside the cluster, as between machines; A is an address of this machine
  --photos N          photos of "thumbnails" (1000; 5 GB), which needs vipsthumbnail (libvips-tools)
  --nodes N, --chunks N, --chunks-per-file N, --seconds N, --only A,B, --folder PATH, --profiles PATH
                      the cluster size for "many-nodes" (1000, 10000000, 4), the duration of each phase (20), the phases to run,
                      the folder that keeps the filled cluster, and the folder for CPU profiles`;

/** Parses a number, and throws if it is invalid, so that a typing mistake cannot change the measurement. */
function numberOf(text: string, flag: string): number {
  const number = Number(text);
  if (Number.isFinite(number) && number > 0) return number;
  return refuse(`--${flag} takes a positive number, not "${text}"`);
}

function stateOf(word: string): ScaleState {
  return (
    scaleStates.find((state) => state === word) ??
    refuse(`"many-nodes" knows no state "${word}" (it knows ${scaleStates.join(", ")})`)
  );
}

function attackOf(word: string): AttackName {
  return (
    attackNames.find((name) => name === word) ??
    refuse(`"noisy-neighbour" has no attack "${word}" (it has ${attackNames.join(", ")})`)
  );
}

function partsOf<Part extends string>(bench: string, known: readonly Part[]): readonly Part[] {
  const partOf = (word: string): Part =>
    known.find((part) => part === word) ?? refuse(`"${bench}" has no part "${word}" (it has ${known.join(", ")})`);
  return values.parts?.split(",").map(partOf) ?? known;
}

function refuse(problem: string): never {
  console.error(`${problem}. Run "npm run bench -- --help" to see the options.`);
  process.exit(2);
}

function parse(): ReturnType<typeof parseWords> {
  try {
    return parseWords();
  } catch (error) {
    return refuse(error instanceof Error ? error.message : String(error));
  }
}

function parseWords() {
  return parseArgs({
    allowPositionals: true,
    options: {
      help: { type: "boolean", default: false },
      "advertise-host": { type: "string" },
      "no-large": { type: "boolean", default: false },
      against: { type: "string", multiple: true, default: [] },
      workloads: { type: "string" },
      weed: { type: "string" },
      minio: { type: "string" },
      runs: { type: "string", default: "1" },
      processes: { type: "boolean", default: false },
      garage: { type: "string" },
      "no-peers": { type: "boolean", default: false },
      machines: { type: "string", default: "3" },
      loopback: { type: "boolean", default: false },
      tls: { type: "boolean", default: false },
      http: { type: "boolean", default: false },
      report: { type: "string" },
      record: { type: "boolean", default: false },
      attacks: { type: "string", default: defaultAttacks.join() },
      chart: { type: "string" },
      scale: { type: "string", default: "1" },
      "dav-files": { type: "string", default: "10000" },
      rclone: { type: "string", default: "rclone" },
      cold: { type: "boolean", default: false },
      "no-copies": { type: "boolean", default: false },
      gib: { type: "string", default: "1" },
      files: { type: "string", default: "3000" },
      entries: { type: "string", default: "1000000" },
      documents: { type: "string", default: "100000" },
      shares: { type: "string", default: "1000" },
      photos: { type: "string", default: "1000" },
      parts: { type: "string" },
      sizes: { type: "string", default: "100000,1000000" },
      changed: { type: "string", default: "100000" },
      synced: { type: "string", default: "100000" },
      tree: { type: "string", default: "10000" },
      nodes: { type: "string", default: "1000" },
      chunks: { type: "string", default: "10000000" },
      "chunks-per-file": { type: "string", default: "4" },
      seconds: { type: "string", default: "20" },
      only: { type: "string", default: "" },
      folder: { type: "string" },
      profiles: { type: "string" },
    },
  });
}

const { values, positionals } = parse();
if (values.help) {
  console.log(usage);
  process.exit();
}
for (const name of positionals) if (!(name in benches)) refuse(`there is no bench "${name}"`);
const options: BenchOptions = {
  gibibytes: numberOf(values.gib, "gib"),
  files: numberOf(values.files, "files"),
  entries: numberOf(values.entries, "entries"),
  shares: numberOf(values.shares, "shares"),
  photos: numberOf(values.photos, "photos"),
  treeFiles: numberOf(values.tree, "tree"),
  nodes: numberOf(values.nodes, "nodes"),
  chunks: numberOf(values.chunks, "chunks"),
  chunksPerFile: numberOf(values["chunks-per-file"], "chunks-per-file"),
  seconds: numberOf(values.seconds, "seconds"),
  only: values.only
    .split(",")
    .filter((word) => word !== "")
    .map((word) => stateOf(word)),
  folder: values.folder,
  profiles: values.profiles,
  largeGibibytes: values["no-large"] ? [] : [1, 5],
};
const chosen = Object.keys(benches).filter((name) => positionals.includes(name));
const measurements: Measurement[] = [];
for (const name of chosen.length > 0 ? chosen : defaultBenches) {
  console.log(`measuring ${name} ...`);
  measurements.push(...((await benches[name]?.(options)) ?? []));
}
if (measurements.length > 0) printReport(measurements);
process.exit();
