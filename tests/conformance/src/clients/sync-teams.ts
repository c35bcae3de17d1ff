/** Checks that the desktop sync clients handle "Team folders" as safely as "Shared with me" (see `sync-shares.ts`). */
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile, rename, rm } from "node:fs/promises";
import { Role } from "@holdfast/proto/model/v1/model";
import { expect } from "vitest";
import { Workplace, type Client } from "./client.ts";
import { SyncFolder, type SyncProgram } from "./sync-folder.ts";

/** Creates a team folder with a manager, and an editor who has synced it. */
async function syncedTeamFolder(outer: Workplace, program: SyncProgram) {
  const [manager, editor] = [await Workplace.open(outer.drive), await Workplace.open(outer.drive)];
  for (const workplace of [manager, editor]) outer.atEnd(() => workplace.close());
  const name = `Studio ${randomUUID()}`;
  const { teams } = outer.drive.admin;
  const join = (entryId: bigint) =>
    manager.api.share.setShares({ entryId, granteeNames: [editor.api.email], role: Role.EDITOR });
  const create = async () => {
    const team = await teams.createTeamFolder({ requestId: randomUUID(), name, managerName: manager.api.email });
    const { entry } = await manager.api.drive.createFolder({ name: "sub", parentId: team.entryId });
    await manager.api.put("file", Buffer.from("the team's"), { parentId: entry?.entryId ?? 0n });
    await join(team.entryId);
    return team;
  };
  const team = await create();
  const folder = await SyncFolder.open(editor, { program });
  await folder.write("unchanged", "stays");
  await folder.sync();
  const syncTwice = async () => {
    for (const _ of [1, 2]) await folder.attempt();
    await folder.forgetFailures();
  };
  const trash = async () => (await manager.api.drive.listTrash({ teamFolderId: team.entryId })).entries;
  return { ...team, name, path: `Team folders/${name}`, manager, editor, folder, join, create, syncTwice, trash };
}

/** Returns the checks for one client. */
export function teamFolderChecks(program: SyncProgram): Client["checks"] {
  return {
    async "unsent files outlast leaving the last team folder, and reach no other team"(workplace) {
      const team = await syncedTeamFolder(workplace, program);
      const { teamId, entryId, path, manager, editor, folder } = team;
      await folder.write(`${path}/sub/secret`, "unsent");
      await manager.api.share.removeShare({ entryId, granteeName: editor.api.email });
      await team.syncTwice();
      await team.join(entryId);
      await folder.sync();
      expect(String(await manager.stored(`/${path}/sub/secret`))).toBe("unsent");

      await folder.write(`${path}/sub/later`, "unsent");
      await manager.api.share.removeShare({ entryId, granteeName: editor.api.email });
      await workplace.drive.admin.teams.changeTeamFolder({ teamId, name: `Former ${team.name}` });
      const successor = await team.create();
      await team.syncTwice();
      expect(await readFile(folder.pathOf(`${path}/sub/later`), "utf8")).toBe("unsent");
      const successorPath = `${path} (id ${successor.entryId.toString(36)})`;
      expect(await folder.names()).toContain(`${successorPath}/sub/file`);
      expect(await editor.stored(`/${successorPath}/sub/later`)).toBeUndefined();
    },
    async "deleting or moving a team folder on the computer leaves the team's files in place"(workplace) {
      const { entryId, path, editor, folder, syncTwice, trash } = await syncedTeamFolder(workplace, program);
      for (const [from, to] of [
        [path, "Mine"],
        ["Team folders", "renamed"],
      ] as const) {
        await rename(folder.pathOf(from), folder.pathOf(to));
        await syncTwice();
        expect(await trash()).toEqual([]);
        // Nextcloud's client moves the folder back itself.
        if (!existsSync(folder.pathOf(to))) continue;
        await rm(folder.pathOf(from), { recursive: true, force: true });
        await rename(folder.pathOf(to), folder.pathOf(from));
        await syncTwice();
      }
      for (const name of [path, "Team folders"]) {
        await rm(folder.pathOf(name), { recursive: true });
        await syncTwice();
        expect(await trash()).toEqual([]);
        await editor.api.share.setShareHidden({ entryId, isHidden: false });
        await folder.sync();
        expect(await folder.names()).toContain(`${path}/sub/file`);
      }
    },
  };
}
