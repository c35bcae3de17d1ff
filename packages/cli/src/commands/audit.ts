import { Writable } from "node:stream";
import { gunzipSync } from "node:zlib";
import {
  auditActions,
  auditFilePattern,
  dayMs,
  emailKey,
  HoldfastError,
  ignoringKinds,
  listFewWords,
  normaliseName,
  type AuditLine,
} from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatExactTime, printable, stdoutUntilClosed, type Output } from "../output.ts";
import { folderAt, isFolder, remoteFolderPath, remotePath, walk } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { pastTime, timeHelp } from "../time-value.ts";
import { contentOf, streamFile } from "../transfer/download-file.ts";
import { withRetries } from "../transfer/retry.ts";
import { requireNoProblems } from "../transfer/transfer-report.ts";
import { anyText, commaList, type Value } from "../values.ts";

/** Holdfast writes much smaller files. */
const fileBytesMax = 64 * 2 ** 20;

/** Parses a list of actions. The first part of a name, such as "file", stands for all actions that begin with it. */
const actionList: Value<readonly string[]> = {
  name: "ACTION",
  parse: (text) =>
    commaList(text).flatMap((word) => {
      const actions = auditActions.filter((action) => action === word || action.startsWith(`${word}.`));
      if (actions.length > 0) return actions;
      throw new UsageError(`"${word}" is not an action of the audit log. The actions are ${auditActions.join(", ")}.`);
    }),
};

export const audit = defineCommand({
  name: "audit",
  summary: "search the audit log, oldest line first",
  details: `The command downloads the log's files, so you need access to their folder. The last five minutes may not have been written yet. With --json, it prints the stored lines. ${timeHelp}`,
  arguments: { folder: { value: remoteFolderPath, help: "the folder that contains the audit log" } },
  options: {
    since: { value: pastTime, help: "only actions at or after this time" },
    until: { value: pastTime, help: "only actions at or before this time" },
    user: { value: anyText("EMAIL"), help: "only the actions of this user" },
    device: { value: anyText("DEVICE"), help: "the name of an app password or S3 key, a deviceId or a sessionId" },
    path: { value: { name: "PATH", parse: remotePath }, help: "only actions at or below this path of a file's owner" },
    action: {
      value: actionList,
      isRepeated: true,
      help: 'only these actions, such as "file.read,file.preview" or "share"',
    },
  },
  examples: [
    'holdfast audit "/Team folders/Audit" --device Laptop --since 7d --action file',
    'holdfast audit "/Team folders/Audit" --path /Work/plan.txt --json',
  ],
  async run({ folder, ...filters }, { output, signal }) {
    const { since = 0, until = Infinity } = filters;
    if (since > until) throw new UsageError("The time of --since must be earlier than the time of --until.");
    const session = await openSession();
    const files = await listLogFiles(session, folder, since);
    const isWanted = matcherOf({ ...filters, action: filters.action?.flat() });
    const coverage = new Coverage({ since, until }, output);
    const names = { user: new Set<string | undefined>(), device: new Set<string | undefined>() };
    stdoutUntilClosed();
    let [shownCount, problemCount] = [0, 0];
    for (const { path, entry, epoch } of files) {
      const original = await firstVersionOf(session, entry, signal);
      if (original !== entry) {
        output.note(`warning: Somebody has replaced ${printable(path)}. Its oldest version was read instead.`);
        problemCount++;
      }
      const lines = parseLines(await download(session, original, signal));
      if (lines === undefined) {
        output.note(`warning: ${printable(path)} was skipped, because it is not a valid file of the audit log.`);
        problemCount++;
      }
      for (const line of lines ?? []) {
        coverage.add(line, epoch);
        names.user.add(line.user);
        names.device.add(line.device);
        const atMs = Date.parse(line.at);
        if (filters.path !== undefined && atMs >= since) noteFormerPath(line, normaliseName(filters.path), output);
        if (!isWanted(line) || atMs < since || atMs > until) continue;
        shownCount++;
        output.record(line);
        output.line(rowOf(line));
      }
    }
    coverage.end();
    if (shownCount === 0) explainNoMatches(filters, names, output);
    requireNoProblems(problemCount);
  },
});

/**
 * Lists the files in the order of their lines. Of those that were complete well before `sinceMs`, it keeps only the last
 * one, which tells whether the log was on. Errors: notFound.
 */
async function listLogFiles(session: Session, folder: string, sinceMs: number) {
  const files = [];
  for await (const { path, entry } of walk(session, (await folderAt(session, folder)).entryId)) {
    const [, epoch, firstSeq] = auditFilePattern.exec(entry.name) ?? [];
    if (epoch !== undefined && !isFolder(entry))
      files.push({ path, entry, epoch: Number(epoch), firstSeq: Number(firstSeq) });
  }
  if (files.length === 0)
    throw new HoldfastError(
      "notFound",
      `${printable(folder)} contains no audit log. The first file is written five minutes after the log is turned on. An administrator can find the folder with: holdfast admin audit show`,
    );
  files.sort((one, other) => one.epoch - other.epoch || one.firstSeq - other.firstSeq);
  const firstNeeded = files.findIndex(({ entry }) => Number(entry.createdAtMs) >= sinceMs - dayMs);
  return files.slice(firstNeeded < 0 ? -1 : Math.max(0, firstNeeded - 1));
}

/** Holdfast never replaces a file of the log. Object Lock allows that, but keeps the original as an older version. */
async function firstVersionOf(session: Session, entry: Entry, signal: AbortSignal): Promise<Entry> {
  const list = () => session.drive.listVersions({ entryId: entry.entryId }, { signal });
  const oldest = (await withRetries(list, signal).catch(ignoringKinds("denied")))?.versions.at(-1);
  if (oldest === undefined || oldest.versionId === entry.versionId) return entry;
  return { ...entry, versionId: oldest.versionId, sizeBytes: oldest.sizeBytes, sha256: oldest.sha256 };
}

async function download(session: Session, entry: Entry, signal: AbortSignal): Promise<Buffer> {
  const pieces: Buffer[] = [];
  const sink = new Writable({
    write(piece: Buffer, _encoding, done) {
      pieces.push(piece);
      done();
    },
  });
  if (entry.sizeBytes <= fileBytesMax) await streamFile(session, contentOf(session, entry), sink, signal);
  return Buffer.concat(pieces);
}

/** Returns undefined if the file is damaged, or if somebody else has stored it. */
function parseLines(compressed: Buffer): readonly AuditLine[] | undefined {
  try {
    const texts = gunzipSync(compressed, { maxOutputLength: fileBytesMax }).toString().trimEnd().split("\n");
    const lines = texts.map((text) => JSON.parse(text) as AuditLine);
    const isValid = ({ seq, at, action, user = "", path = "", to = "" }: AuditLine) =>
      Number.isInteger(seq) && [at, action, user, path, to].every((value) => typeof value === "string");
    return lines.every(isValid) ? lines : undefined;
  } catch {
    // The file is not in gzip format, or a line is not a JSON object.
    return undefined;
  }
}

type Filters = { readonly [Name in "user" | "device" | "path"]: string | undefined } & {
  readonly action: readonly string[] | undefined;
};

/** Returns a function that tests lines. Call it for every line, in order. */
function matcherOf({ user, device, path, action }: Filters): (line: AuditLine) => boolean {
  // The last reads of a revoked device may have only its id.
  const deviceIds = new Set<number | undefined>([Number(device?.replace(/^session /, ""))]);
  const prefix = path === "/" ? "/" : `${normaliseName(path ?? "")}/`;
  return (line) => {
    if (line.device !== undefined && line.device.toLowerCase() === device?.toLowerCase())
      deviceIds.add(line.deviceId ?? Number.NaN);
    return (
      (user === undefined || emailKey(line.user ?? "") === emailKey(user)) &&
      (device === undefined || deviceIds.has(line.deviceId) || deviceIds.has(line.sessionId)) &&
      (path === undefined || [line.path, line.to].some((one) => one !== undefined && `${one}/`.startsWith(prefix))) &&
      (!action?.length || action.includes(line.action))
    );
  };
}

/**
 * Warns about the parts of a period that the log does not cover. It does so whatever the other filters are, because the
 * missing actions might have matched them.
 */
class Coverage {
  readonly #period: { readonly since: number; readonly until: number };
  readonly #output: Output;
  #last: { readonly epoch: number; readonly seq: number; readonly atMs: number } | undefined;
  #disabledAtMs: number | undefined;

  constructor(period: { readonly since: number; readonly until: number }, output: Output) {
    this.#period = period;
    this.#output = output;
  }

  /** Call this for every line, in order. */
  add({ seq, at, action, details = {} }: AuditLine, epoch: number): void {
    const [last, atMs] = [this.#last, Date.parse(at)];
    if (last === undefined && (this.#period.since > 0 || action !== "audit.enabled"))
      this.#warn(0, atMs, (_from, until) => `The log begins at ${until}.`);
    if (last?.epoch === epoch && seq > last.seq + 1)
      this.#output.note(`warning: The lines ${last.seq + 1} to ${seq - 1} are not in this folder.`);
    if (last?.epoch === epoch && seq <= last.seq)
      this.#output.note(`warning: The line ${seq} is out of order, so somebody may have added a file to the log.`);
    this.#last = { epoch, seq, atMs };
    if (action === "cluster.restored" && details["lostSince"] !== undefined)
      this.#warn(
        Date.parse(String(details["lostSince"])),
        atMs,
        (from, until) => `The cluster was restored, so the actions between ${from} and ${until} may be missing.`,
      );
    if (action === "audit.gap") {
      const [fromMs, untilMs] = [Date.parse(String(details["from"])), Date.parse(String(details["until"]))];
      const total = `${Number(details["count"])} in total`;
      this.#warn(
        fromMs,
        untilMs,
        (from, until) => `Some actions between ${from} and ${until} were not recorded (${total}).`,
      );
    }
    if (action === "audit.enabled" && this.#disabledAtMs !== undefined)
      this.#warn(this.#disabledAtMs, atMs, (from, until) => `The log was turned off between ${from} and ${until}.`);
    if (action === "audit.enabled" || action === "audit.disabled")
      this.#disabledAtMs = action === "audit.disabled" ? atMs : undefined;
  }

  /** Call this after the last line. */
  end(): void {
    const atMs = this.#disabledAtMs ?? this.#last?.atMs;
    if (atMs === undefined || atMs >= this.#period.until) return;
    this.#output.note(
      this.#disabledAtMs === undefined
        ? `The log ends at ${formatExactTime(atMs)}. The actions of the last five minutes may not have been written yet.`
        : `warning: The log was turned off at ${formatExactTime(atMs)}.`,
    );
  }

  #warn(fromMs: number, untilMs: number, describe: (from: string, until: string) => string): void {
    if (untilMs < this.#period.since || fromMs > this.#period.until) return;
    this.#output.note(`warning: ${describe(formatExactTime(fromMs), formatExactTime(untilMs))}`);
  }
}

/** A mistyped name must not look as if that user or device had done nothing. */
function explainNoMatches(
  filters: Pick<Filters, "user" | "device">,
  names: Readonly<Record<"user" | "device", ReadonlySet<string | undefined>>>,
  output: Output,
): void {
  output.line("The audit log has no matching lines.");
  for (const kind of ["user", "device"] as const) {
    const wanted = filters[kind]?.toLowerCase();
    const known = [...names[kind]].filter((name) => name !== undefined).map(printable);
    if (wanted === undefined || /^(session )?\d+$/.test(wanted) || known.some((name) => name.toLowerCase() === wanted))
      continue;
    const others = known.length === 0 ? "" : ` It names ${listFewWords(known)}.`;
    output.note(`warning: This part of the log does not name that ${kind}.${others}`);
  }
}

/** Lines have the paths of their time, so a search by path misses what happened before a move. */
function noteFormerPath({ at, path, to }: AuditLine, wanted: string, output: Output): void {
  if (path === undefined || to === undefined || path === to || !`${wanted}/`.startsWith(`${to}/`)) return;
  const former = printable(path + wanted.slice(to.length));
  output.note(`warning: For the actions before ${formatExactTime(Date.parse(at))}, also search for ${former}.`);
}

function rowOf(line: AuditLine): string {
  const { user, linkId, task, device, sessionId, address = "-", target, details } = line;
  const placeOf = (owner?: string, path?: string) => path && (owner === undefined ? path : `${owner}:${path}`);
  const from = placeOf(line.owner, line.path) ?? (line.entryId && `id ${line.entryId}`);
  const to = line.to && `-> ${placeOf(line.toOwner, line.to)}`;
  const cells = [
    formatExactTime(Date.parse(line.at)),
    line.action.padEnd(19),
    (user ?? (linkId === undefined ? (task ?? "-") : `link ${linkId}`)).padEnd(24),
    String(device ?? line.deviceId ?? (sessionId === undefined ? "-" : `session ${sessionId}`)).padEnd(23),
    String(address).padEnd(15),
    [from, to, target, details && JSON.stringify(details)].filter(Boolean).join(" "),
  ];
  // A name could otherwise forge a row, reverse the text or send commands to the terminal.
  return cells
    .join("  ")
    .trimEnd()
    .replaceAll(
      /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,
      (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`,
    );
}
