import { granteesFoundMax } from "@holdfast/base";
import { childrenOf, filledVirtualFolders, isFolder, markFolder, remotePath } from "./remote-path.ts";
import { openSession, type Session } from "./session.ts";
import type { ValueSource } from "./values.ts";

/** How long Tab completion waits for the server. */
const serverTimeoutMs = 1_500;

type ServerSource = Exclude<ValueSource, "localPath" | "localFolder">;

/**
 * Asks the server for completion candidates. After an error or a timeout, the result is an empty list rather than a
 * partial list, because the shell would assume that a partial list was complete.
 */
export async function askServer(
  source: ServerSource,
  typed: string,
  positionals: readonly string[],
): Promise<readonly string[]> {
  const signal = AbortSignal.timeout(serverTimeoutMs);
  const late = new Promise<[]>((resolve) => signal.addEventListener("abort", () => resolve([])));
  const asked = openSession().then((session) => listers[source]({ session, typed, positionals, signal }));
  try {
    return await Promise.race([asked, late]);
  } catch {
    // The server may be offline, or the partly typed path may be invalid. The error is not printed, because the message
    // would appear in the middle of the user's command line.
    return [];
  }
}

interface Question {
  readonly session: Session;
  readonly typed: string;
  /** The arguments before the cursor. */
  readonly positionals: readonly string[];
  readonly signal: AbortSignal;
}

const nameOf = ({ name }: { readonly name: string }): string => name;

const listers: Record<ServerSource, (question: Question) => Promise<readonly string[]>> = {
  remotePath: remotePaths,
  remoteFolder: async (question) => (await remotePaths(question)).filter((path) => path.endsWith("/")),
  trashed: trashedPaths,
  async version({ session, positionals: [path = ""], signal }) {
    const { entry } = await session.drive.getEntry({ path: remotePath(path) }, { signal });
    const { versions } = await session.drive.listVersions({ entryId: entry?.entryId ?? 0n }, { signal });
    return versions.map(({ versionId }) => String(versionId));
  },
  grantee: async ({ session, typed, signal }) => {
    const { grantees } = await session.shares.findGrantees({ text: typed }, { signal });
    // A list of the maximum length may be incomplete.
    return grantees.length < granteesFoundMax ? grantees.map(({ email, name }) => email || name) : [];
  },
  received: (question) => receivedNames(question, false),
  hidden: (question) => receivedNames(question, true),
  appPassword: async ({ session, signal }) =>
    (await session.security.listAppPasswords({}, { signal })).appPasswords
      .filter(({ accessKeyId }) => accessKeyId === "")
      .map(nameOf),
  s3Key: async ({ session, signal }) =>
    (await session.security.listAppPasswords({}, { signal })).appPasswords
      .filter(({ accessKeyId }) => accessKeyId !== "")
      .map(nameOf),
  group: async ({ session, signal }) => (await session.teamAdmin.listGroups({}, { signal })).groups.map(nameOf),
  team: async ({ session, signal }) => (await session.teams.listTeamFolders({}, { signal })).teamFolders.map(nameOf),
  anyTeam: async ({ session, signal }) =>
    (await session.teamAdmin.listAllTeamFolders({}, { signal })).teamFolders.map(nameOf),
  node: async ({ session, signal }) => (await session.admin.getStatus({}, { signal })).status?.nodes.map(nameOf) ?? [],
  machine: async ({ session, signal }) => (await session.overview.getOverview({}, { signal })).machines.map(nameOf),
  user: async ({ session, signal }) => (await session.admin.listUsers({}, { signal })).users.map(({ email }) => email),
};

/** Lists the items in the folder that has been typed so far. Folder paths end with "/". */
async function remotePaths({ session, typed, signal }: Question): Promise<readonly string[]> {
  const folder = typed === "" ? "/" : typed.slice(0, typed.lastIndexOf("/") + 1);
  const { entry } = await session.drive.getEntry({ path: remotePath(`/${folder}`) }, { signal });
  if (entry === undefined) return [];
  const isRoot = entry.parentId === 0n;
  const children = isRoot ? [...(await filledVirtualFolders(session))] : [];
  for await (const child of childrenOf(session, entry.entryId, signal)) children.push(child);
  return children.map((child) => markFolder(child, folder + child.name));
}

async function receivedNames({ session, signal }: Question, isHidden: boolean): Promise<readonly string[]> {
  const { shares } = await session.shares.listSharedWithMe({}, { signal });
  return shares.flatMap((share) => (share.isHidden === isHidden ? (share.entry?.name ?? []) : []));
}

/** Lists the items in the trash, or in the trashed folder that has been typed so far. Folder paths end with "/". */
async function trashedPaths({ session, typed, signal }: Question): Promise<readonly string[]> {
  const list = async (folderId: bigint) => {
    const { entries, cursor } = await session.drive.listTrash({ folderId, limit: 1_000 }, { signal });
    // A non-empty cursor means that there are more pages, and a partial list must not be offered.
    return cursor.length > 0 ? [] : entries;
  };
  const names = typed.split("/").slice(0, -1);
  let entries = await list(0n);
  for (const name of names) {
    const folder = entries.find((entry) => entry.name === name && isFolder(entry));
    if (folder === undefined) return [];
    entries = await list(folder.entryId);
  }
  return entries.map((entry) => `${[...names, entry.name].join("/")}${isFolder(entry) ? "/" : ""}`);
}
