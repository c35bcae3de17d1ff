import { defineCommand, type Command } from "../command.ts";
import { entriesAt, remoteEntry } from "../remote-path.ts";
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
      const found = await entriesAt(session, paths);
      for (const { entryId } of found) await sendChange(session.drive.setStar, { entryId, isStarred }, signal);
      output.document({ entries: found.map(({ path, entryId }) => ({ path, entryId: String(entryId), isStarred })) });
    },
  });
}

/** Adds stars to entries. It is not an error if an entry already has a star. */
export const star = starCommand("star", "star files or folders; ls --starred lists them", true);

/** Removes stars from entries. It is not an error if an entry has no star. */
export const unstar = starCommand("unstar", "remove stars", false);
