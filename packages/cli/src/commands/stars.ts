import { defineCommand, type Command } from "../command.ts";
import { entryAt, remoteEntry } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { sendChange } from "../transfer/retry.ts";

function starCommand(name: string, summary: string, isStarred: boolean): Command {
  return defineCommand({
    name,
    summary,
    arguments: { path: { value: remoteEntry, isRepeated: true, help: "files or folders" } },
    examples: [`holdfast ${name} /notes.txt /Photos`],
    async run({ path: paths }, { output, signal }) {
      const session = await openSession();
      // A mistyped path changes nothing.
      const found = [];
      for (const path of paths) found.push({ path, entryId: (await entryAt(session, path)).entryId });
      for (const { entryId } of found) {
        await sendChange(session.drive.setStar, { entryId, isStarred }, signal);
      }
      output.document({ entries: found.map(({ path, entryId }) => ({ path, entryId: String(entryId), isStarred })) });
    },
  });
}

/** Stars entries. One that has a star already is no error. */
export const star = starCommand("star", "star files or folders; ls --starred lists them", true);

/** Removes stars. An entry without one is no error. */
export const unstar = starCommand("unstar", "remove stars", false);
