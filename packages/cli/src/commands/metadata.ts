import { counted, formatBytes } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { formatTable } from "../output.ts";
import { entryAt, remoteEntry } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";

export const metadataLs = defineCommand({
  name: "metadata ls",
  summary: "list the files and folders that use the most metadata",
  details:
    'Metadata includes custom properties, S3 tags, older versions, shares, links and comments. "holdfast df" shows your limit.',
  arguments: { path: { value: remoteEntry, default: "/", help: "a file, or a folder including its contents" } },
  examples: ["holdfast metadata ls"],
  async run({ path }, { output }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    const listed = await withRetries(() => session.drive.listMetadata({ entryId }));
    const entries = listed.entries.map((use) => ({
      path: use.path,
      metadataBytes: Number(use.metadataBytes),
      propertyBytes: Number(use.propertyBytes),
    }));
    const commentBytes = Number(listed.commentBytes);
    output.document({ entries, commentBytes });
    const rows = entries.map((use) => [formatBytes(use.metadataBytes), formatBytes(use.propertyBytes), use.path]);
    output.line(
      rows.length === 0
        ? "No items in this location use metadata."
        : formatTable(["METADATA", "PROPERTIES", "PATH"], rows),
    );
    if (commentBytes > 0) output.line(`Comments use ${formatBytes(commentBytes)} of metadata in total.`);
  },
});

export const metadataClear = defineCommand({
  name: "metadata clear",
  summary: "delete the custom properties that WebDAV apps have stored",
  details: "Contents, versions, shares and links are not changed. This cannot be undone.",
  arguments: { path: { value: remoteEntry, help: "a file, or a folder including its contents" } },
  examples: ["holdfast metadata clear /Projects"],
  async run({ path }, { output, signal }) {
    const session = await openSession();
    const { entryId } = await entryAt(session, path);
    let clearedCount = 0;
    // Each request clears a limited number of entries, so requests are sent until no entries are left.
    for (;;) {
      const { entryCount } = await sendChange(session.drive.removeProperties, { entryId }, signal);
      if (entryCount === 0) break;
      clearedCount += entryCount;
    }
    output.document({ path, clearedCount });
    output.line(`Deleted the custom properties of ${counted(clearedCount, "item")}.`);
  },
});
