import { rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { OutboxFile } from "../outbox.ts";

/** Writes `<runDirectory>/outbox.json`, readable only by its owner. The file is deleted when the outbox is empty. */
export function createOutboxFile(runDirectory: string): OutboxFile {
  const path = join(runDirectory, "outbox.json");
  return {
    async write(messages) {
      if (messages.length === 0) return rm(path, { force: true });
      const draft = `${path}.new`;
      await rm(draft, { force: true });
      const shown = messages.map(({ atMs, channel, to, text }) => {
        return { at: new Date(Number(atMs)).toISOString(), channel, to, text };
      });
      await writeFile(draft, `${JSON.stringify({ messages: shown }, undefined, 2)}\n`, { mode: 0o600, flag: "wx" });
      await rename(draft, path);
    },
  };
}
