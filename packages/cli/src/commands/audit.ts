import { Writable } from "node:stream";
import { gunzipSync } from "node:zlib";
import { auditActions, auditFilePattern, dayMs, emailKey, normaliseName, type AuditLine } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatExactTime, printable, stdoutUntilClosed, type Output } from "../output.ts";
import { folderAt, isFolder, remoteFolderPath, remotePath, walk } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { pastTime, timeHelp } from "../time-value.ts";
import { contentOf, streamFile } from "../transfer/download-file.ts";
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
    action: { value: actionList, help: 'only these actions, such as "file.read,file.preview" or "share"' },
  },
  examples: [
    'holdfast audit "/Team folders/Audit" --device Laptop --since 7d --action file',
    'holdfast audit "/Team folders/Audit" --path /Work/plan.txt --json',
  ],
  async run({ folder, ...filters }, { output, signal }) {
    const session = await openSession();
    const { since = 0, until = Infinity } = filters;
    const files = await listLogFiles(session, folder, since);
    const isWanted = matcherOf(filters);
    stdoutUntilClosed();
    let [shownCount, problemCount] = [0, 0];
    let last: { readonly epoch: number; readonly seq: number } | undefined;
    for (const { path, entry, epoch } of files) {
      const lines = parseLines(await download(session, entry, signal));
      if (lines === undefined) {
        output.note(`warning: ${printable(path)} was skipped, because it is not a valid file of the audit log.`);
        problemCount++;
      }
      for (const line of lines ?? []) {
        if (last?.epoch === epoch && line.seq > last.seq + 1)
          output.note(`warning: The lines ${last.seq + 1} to ${line.seq - 1} are not in this folder.`);
        last = { epoch, seq: line.seq };
        if (line.action === "audit.gap") noteGap(line, { since, until }, output);
        const atMs = Date.parse(line.at);
        if (filters.path !== undefined && atMs >= since) noteFormerPath(line, normaliseName(filters.path), output);
        if (!isWanted(line) || atMs < since || atMs > until) continue;
        shownCount++;
        output.record(line);
        output.line(rowOf(line));
      }
    }
    if (shownCount === 0) output.line("The audit log has no matching lines.");
    requireNoProblems(problemCount);
  },
});

/** Lists the files in the order of their lines, without those that were complete well before `sinceMs`. */
async function listLogFiles(session: Session, folder: string, sinceMs: number) {
  const files = [];
  for await (const { path, entry } of walk(session, (await folderAt(session, folder)).entryId)) {
    const [, epoch, firstSeq] = auditFilePattern.exec(entry.name) ?? [];
    if (epoch !== undefined && !isFolder(entry) && Number(entry.createdAtMs) >= sinceMs - dayMs)
      files.push({ path, entry, epoch: Number(epoch), firstSeq: Number(firstSeq) });
  }
  return files.sort((one, other) => one.epoch - other.epoch || one.firstSeq - other.firstSeq);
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
  const deviceIds = new Set<number | undefined>([Number(device)]);
  const prefix = path === "/" ? "/" : `${normaliseName(path ?? "")}/`;
  return (line) => {
    if (line.device !== undefined && line.device.toLowerCase() === device?.toLowerCase())
      deviceIds.add(line.deviceId ?? Number.NaN);
    return (
      (user === undefined || emailKey(line.user ?? "") === emailKey(user)) &&
      (device === undefined || deviceIds.has(line.deviceId) || deviceIds.has(line.sessionId)) &&
      (path === undefined || [line.path, line.to].some((one) => one !== undefined && `${one}/`.startsWith(prefix))) &&
      (action === undefined || action.includes(line.action))
    );
  };
}

/** A gap is reported whatever the other filters are, because the missing actions might have matched them. */
function noteGap({ details = {} }: AuditLine, period: { since: number; until: number }, output: Output): void {
  const [fromMs, untilMs] = [Date.parse(String(details["from"])), Date.parse(String(details["until"]))];
  if (untilMs < period.since || fromMs > period.until) return;
  const times = `${formatExactTime(fromMs)} and ${formatExactTime(untilMs)}`;
  output.note(`warning: Some actions between ${times} were not recorded (${Number(details["count"])} in total).`);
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
