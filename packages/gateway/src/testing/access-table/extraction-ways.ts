import { ignoringKinds } from "@holdfast/base";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import type { Scene } from "./scene.ts";
import type { Way } from "./ways.ts";

/** Returns the id of a file in or below a folder, as its owner finds it. */
async function fileIdIn(scene: Scene, folderId: bigint): Promise<bigint | undefined> {
  const { entries = [] } = (await scene.files().listPage({ id: folderId }).catch(ignoringKinds("notFound"))) ?? {};
  let fileId = entries.find(({ kind }) => kind === EntryKind.FILE)?.entryId;
  for (const { entryId } of entries) fileId ??= await fileIdIn(scene, entryId);
  return fileId;
}

/** Whoever may add to a folder may extract a file into it. The file is no archive, so nothing is added. */
export const extractionWays: readonly Way[] = [
  {
    letter: "a",
    name: "extract",
    kinds: ["folder"],
    needsAccount: true,
    async ask({ scene, asker, entryId: folderId }) {
      const entryIds = [(await fileIdIn(scene, folderId)) ?? folderId];
      return asker.call("StartExtraction", { entryIds, folderId }, "extraction");
    },
  },
];
