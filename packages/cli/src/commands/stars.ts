import { parseWords } from "../arguments.ts";
import type { Command } from "../command.ts";
import { entryAt, remotePath } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { newRequestId, withRetries } from "../transfer/retry.ts";

function starCommand(usage: string, summary: string, isStarred: boolean): Command {
  return {
    usage,
    summary,
    async run(words, { output, signal }) {
      const paths = parseWords(words, {}, { min: 1, max: 1000, usage }).positionals.map(remotePath);
      const session = await openSession();
      // A mistyped path changes nothing.
      const found = [];
      for (const path of paths) found.push({ path, entryId: (await entryAt(session, path)).entryId });
      for (const { entryId } of found) {
        const request = { requestId: newRequestId(), entryId, isStarred };
        await withRetries(() => session.drive.setStar(request, { signal }), signal);
      }
      output.document({ entries: found.map(({ path, entryId }) => ({ path, entryId: String(entryId), isStarred })) });
    },
  };
}

/** Stars entries. One that has a star already is no error. */
export const star = starCommand("star PATH...", "star files or folders; ls --starred lists them", true);

/** Removes stars. An entry without one is no error. */
export const unstar = starCommand("unstar PATH...", "remove stars", false);
