import { activeLocks, must } from "@holdfast/base";
import type { Lock } from "@holdfast/proto/model/v1/model";
import { defineCommand } from "../command.ts";
import { formatTable, formatTime, isoTime } from "../output.ts";
import { entriesAt, entryAt, joinPath, remoteEntry } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";

/** Formats a lock for `--json`. */
export function lockDocument(lock: Lock): Record<string, unknown> {
  return {
    entryId: String(lock.entryId),
    holder: lock.holderEmail,
    device: lock.deviceName,
    isShared: lock.isShared,
    isDeep: lock.isDeep,
    createdAt: isoTime(lock.createdAtMs),
    expiresAt: isoTime(lock.expiresAtMs),
  };
}

/** Describes a lock's holder, device and expiry time. */
export function describeLock({ holderName, deviceName, expiresAtMs }: Lock): string {
  return `${holderName}${deviceName === "" ? "" : ` on ${deviceName}`}, until ${formatTime(expiresAtMs)}`;
}

export const locksLs = defineCommand({
  name: "locks ls",
  summary: "list locked files and folders",
  arguments: { path: { value: remoteEntry, default: "/", help: "a file, or a folder including its contents" } },
  examples: ["holdfast locks ls", 'holdfast locks ls "/Shared with me/Plans"'],
  async run({ path }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    const { locks, below, belowCount } = await withRetries(() => session.locks.listLocks({ entryId }), signal);
    const rows = [
      ...locks.map((lock) => ({ path, lock })),
      ...below.flatMap((found) => {
        const entry = must(found.entry, "a row has its entry");
        return activeLocks(entry, []).map((lock) => ({ path: joinPath(found.folderPath, entry.name), lock }));
      }),
    ];
    const moreCount = belowCount - below.length;
    output.document({ locks: rows.map((row) => ({ path: row.path, ...lockDocument(row.lock) })), moreCount });
    const table = rows.map(({ lock, ...row }) => [
      lock.holderName,
      lock.deviceName || "-",
      formatTime(lock.createdAtMs),
      formatTime(lock.expiresAtMs),
      row.path,
    ]);
    output.line(
      rows.length === 0 ? "Nothing is locked." : formatTable(["WHO", "DEVICE", "SINCE", "UNTIL", "PATH"], table),
    );
    if (moreCount > 0) output.line(`${moreCount} more locked items are not shown. List a subfolder to see them.`);
  },
});

export const locksBreak = defineCommand({
  name: "locks break",
  summary: "unlock files or folders",
  arguments: { path: { value: remoteEntry, isRepeated: true, help: "the locked files or folders" } },
  examples: ["holdfast locks break /Plans/budget.ods"],
  async run({ path: paths }, { output, signal }) {
    const session = await openSession();
    const broken = [];
    for (const { path, entryId } of await entriesAt(session, paths)) {
      const { locks } = await withRetries(() => session.locks.listLocks({ entryId }), signal);
      if (locks.length === 0) output.line(`${path} is not locked.`);
      else await sendChange(session.locks.breakLocks, { entryId }, signal);
      for (const lock of locks) output.line(`Removed the lock that ${lock.holderName} held on ${path}.`);
      broken.push(...locks.map((lock) => ({ path, ...lockDocument(lock) })));
    }
    output.document({ broken });
  },
});
