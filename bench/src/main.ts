import { existsSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { measureAppPasswords } from "./accounts/app-passwords.ts";
import { measureMetadataSize } from "./versus/metadata-size.ts";
import { measureRealInput } from "./files/real-input.ts";
import { measureS3 } from "./s3/s3.ts";
import { measureScale, type ScaleState, scaleStates } from "./scale/scale.ts";
import { measureSearch } from "./files/search.ts";
import { measureSearchInside } from "./files/search-inside.ts";
import { measureSecondSync } from "./files/second-sync.ts";
import { measureSharing } from "./files/sharing.ts";
import { measureSignIns } from "./accounts/sign-ins.ts";
import { measureSmallFiles } from "./files/small-files.ts";
import { measureThumbnails } from "./files/thumbnails.ts";
import { measureTransfer } from "./files/transfer.ts";
import type { Measurement } from "./measurement.ts";
import { type AttackName, attackNames, defaultAttacks } from "./noisy-neighbour/attacks.ts";
import { measureNoisyNeighbour } from "./noisy-neighbour/noisy-neighbour.ts";
import { printReport } from "./report.ts";
import { separateProcesses, startLocalCluster } from "@holdfast/tests-conformance";
import { measureTracing } from "./versus/tracing.ts";
import { measureVersus, type VersusOptions } from "./versus/versus.ts";
import { measureWebDav } from "./webdav/webdav.ts";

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
  s3: () => measureS3(versusOptions()).then(() => []),
  versus: () => measureVersus(versusOptions()).then(() => []),
  tracing: () => measureTracing(versusOptions()).then(() => []),
  "metadata-size": ({ files }) => measureMetadataSize(values.against, files),
  transfer: (options) => withCluster((cluster) => measureTransfer(cluster, options.gibibytes)),
  "small-files": (options) => withCluster((cluster) => measureSmallFiles(cluster, options.files)),
  "real-input": (options) =>
    withCluster(
      (cluster) => measureRealInput(cluster, { files: options.treeFiles, largeGibibytes: options.largeGibibytes }),
      separateProcesses,
    ),
  scale: ({ nodes, chunks, chunksPerFile, seconds, only, folder, profiles }) =>
    measureScale({
      size: { nodeCount: nodes, chunkCount: chunks, chunksPerFile, zoneCount: 20 },
      seconds,
      only,
      folder,
      profiles,
    }),
  search: ({ entries }) => withCluster((cluster) => measureSearch(cluster, entries)),
  "search-inside": () => measureSearchInside(numberOf(values.documents, "documents")),
  sharing: ({ shares }) => withCluster((cluster) => measureSharing(cluster, shares)),
  "second-sync": () => withCluster((cluster) => measureSecondSync(cluster, numberOf(values.synced, "synced"))),
  webdav: () =>
    measureWebDav({
      fileCount: Math.ceil(numberOf(values["dav-files"], "dav-files")),
      runCount: values["no-copies"] ? 0 : Math.ceil(numberOf(values.runs, "runs")),
      rclone: values.rclone.includes("/") ? path.resolve(process.env["INIT_CWD"] ?? "", values.rclone) : values.rclone,
    }),
  "app-passwords": () => measureAppPasswords(),
  thumbnails: (options) => measureThumbnails(options.photos),
  "sign-ins": () => withCluster(measureSignIns, ["--trusted-proxies", "127.0.0.1"]),
};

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

function versusOptions(): VersusOptions {
  const absolute = (file: string): string => path.resolve(process.env["INIT_CWD"] ?? "", file);
  const existing = (file: string): string =>
    existsSync(absolute(file)) ? absolute(file) : refuse(`there is no ${file}`);
  if (values.chart !== undefined) {
    existing(path.dirname(values.chart));
    if ((values.weed ?? values.minio) === undefined) refuse("--chart needs --weed or --minio");
  }
  return {
    against: values.against.map(existing),
    weed: values.weed && existing(values.weed),
    minio: values.minio && existing(values.minio),
    pattern: new RegExp(values.workloads),
    runCount: Math.ceil(numberOf(values.runs, "runs")),
    scale: numberOf(values.scale, "scale"),
    hasProcesses: values.processes,
    hasHosts: values.hosts,
    chartFile: values.chart && absolute(values.chart),
  };
}

const usage = `npm run bench -- [BENCH ...] [options]
Runs whole-system benchmarks, each on a new cluster. By default, all benchmarks except "noisy-neighbour", "scale", "s3", "tracing", "search-inside", "webdav" and "second-sync" run (about 10 minutes).
Benchmarks: ${Object.keys(benches).join(", ")}
  --against PATH      another checkout, installed, that "versus" and "metadata-size" compare with this one; may be repeated
  --weed PATH, --minio PATH
                      the programs of SeaweedFS and MinIO, for "versus" (MinIO then needs curl) and "s3"
  --workloads REGEX   only these rows of "versus", "s3" or "tracing", such as "16 KiB down|lookups|at rest"
  --runs N            "versus", "s3" and "tracing" report the median of N runs, each with new stores (1)
  --processes         "versus", "s3", "tracing" and "noisy-neighbour" start Holdfast with a process for each role
  --hosts             "versus" starts Holdfast on hosts in network namespaces, with the gateway away from masters and replicas; needs root
  --chart FILE        "versus" writes its comparison with the peers as an SVG
  --scale N           "versus", "s3" and "tracing" multiply times and sizes by this, such as 0.1 to try it out (1);
                      "noisy-neighbour" multiplies only its times
  --attacks A,B       the attacks of "noisy-neighbour", which needs root (all but the last):
                      ${attackNames.join(", ")}
  --dav-files N       files that "webdav" lists and copies (10000), which needs apache2-bin and rclone; it also takes --runs
  --rclone PATH       the rclone of "webdav"; before 1.63 it sends 100 requests a second at most
  --no-copies         "webdav" only lists
  --gib N             size of the file of "transfer" (1)
  --files N           files of each kind of "small-files" (3000)
  --entries N         entries of "search" (1000000)
  --documents N       documents of "search-inside" (100000)
  --shares N          shares and people of "sharing", whose large folder has a hundred times as many entries (1000)
  --synced N          files of "second-sync" (100000), which needs nextcloudcmd
  --tree N            files of the tree of "real-input" (10000)
  --no-large          "real-input" without its large files
  --advertise-host A  uses mutual TLS inside the cluster, as between machines; A is an address of this machine
  --photos N          photos of "thumbnails" (1000; 5 GB), which needs vipsthumbnail (libvips-tools)
  --nodes N, --chunks N, --chunks-per-file N, --seconds N, --only A,B, --folder PATH, --profiles PATH
                      the cluster size for "scale" (1000, 10000000, 4), the duration of each phase (20), the phases to run,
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
    refuse(`"scale" knows no state "${word}" (it knows ${scaleStates.join(", ")})`)
  );
}

function attackOf(word: string): AttackName {
  return (
    attackNames.find((name) => name === word) ??
    refuse(`"noisy-neighbour" has no attack "${word}" (it has ${attackNames.join(", ")})`)
  );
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
      workloads: { type: "string", default: "" },
      weed: { type: "string" },
      minio: { type: "string" },
      runs: { type: "string", default: "1" },
      processes: { type: "boolean", default: false },
      hosts: { type: "boolean", default: false },
      attacks: { type: "string", default: defaultAttacks.join() },
      chart: { type: "string" },
      scale: { type: "string", default: "1" },
      "dav-files": { type: "string", default: "10000" },
      rclone: { type: "string", default: "rclone" },
      "no-copies": { type: "boolean", default: false },
      gib: { type: "string", default: "1" },
      files: { type: "string", default: "3000" },
      entries: { type: "string", default: "1000000" },
      documents: { type: "string", default: "100000" },
      shares: { type: "string", default: "1000" },
      photos: { type: "string", default: "1000" },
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
/**
 * These benchmarks run only when requested by name, because they need minutes of time, gigabytes of space or other
 * programs.
 */
const rare = ["noisy-neighbour", "scale", "s3", "tracing", "search-inside", "webdav", "second-sync"];
const chosen = Object.keys(benches).filter((name) => positionals.includes(name));
const measurements: Measurement[] = [];
for (const name of chosen.length > 0 ? chosen : Object.keys(benches).filter((name) => !rare.includes(name))) {
  console.log(`measuring ${name} ...`);
  measurements.push(...((await benches[name]?.(options)) ?? []));
}
if (measurements.length > 0) printReport(measurements);
process.exit();
