/** The invariants of former restricted paths and of vaults, which hold whichever command puts an item there. */
import { purgeEvents } from "../../src/changes/deletion/purge.ts";
import { nextId } from "../../src/kernel/state.ts";
import type { DomainWorld } from "../../src/testing/domain-world.ts";
import { entryOf } from "../../src/tree/evolve-entries.ts";
import { takeCensus, type Census, type CountedEntry } from "./census.ts";
import type { Step } from "./rules.ts";

/** Returns the paths of the entries outside the trash. Each begins with the id of its root folder. */
function pathsOf({ all, byId }: Census): ReadonlyMap<number, string> {
  const paths = new Map<number, string>();
  for (const { entryId, parentId, name, isInTrash, isHidden } of all.toSorted((one, other) => one.depth - other.depth))
    if (!isInTrash && !isHidden)
      paths.set(entryId, byId.has(parentId) ? `${paths.get(parentId)}/${name}` : `${entryId}`);
  return paths;
}

const isRestricted = ({ entryId, restrictedId }: CountedEntry) => restrictedId === entryId;

/**
 * Random commands rarely take a restricted folder away, so a run begins with some paths that such folders have left.
 */
function leaveRestrictedPaths(world: DomainWorld): string[] {
  const census = takeCensus(world.tables);
  const paths = pathsOf(census);
  return census.all.filter(isRestricted).flatMap(({ parentId, ownerId }) =>
    ["b", "c", "shared", "vault"].map((name) => {
      const entryId = nextId(world.tables, "entry");
      world.fold([{ kind: "folderCreated", entryId, parentId, name, ownerId, modifiedAtMs: 0 }]);
      world.fold([{ kind: "restrictionSet", entryId, isOn: true }]);
      world.fold(purgeEvents(world.tables, entryId, entryOf(world.tables, entryId)));
      return `${paths.get(parentId)}/${name}`;
    }),
  );
}

/** Once a path has had a restricted folder, no open folder has it until a manager removes the restriction there. */
export function createRestrictedPathCheck(
  world: DomainWorld,
  onCovered: () => void,
): (step: Step) => Generator<string> {
  const restrictedPaths = new Set(leaveRestrictedPaths(world));
  return function* ({ command, before, after }) {
    const [formerPaths, paths] = [pathsOf(before), pathsOf(after)];
    for (const { entryId } of before.all.filter(isRestricted)) restrictedPaths.add(formerPaths.get(entryId) ?? "");
    if (command.kind === "setRestriction" && !command.isOn) restrictedPaths.delete(paths.get(command.entryId) ?? "");
    for (const folder of after.all) {
      const path = paths.get(folder.entryId);
      if (!folder.isFolder || path === undefined || !restrictedPaths.has(path)) continue;
      if (!isRestricted(folder)) yield `folder ${folder.entryId} has opened the restricted path ${path}`;
      else if (!before.byId.has(folder.entryId)) onCovered();
    }
  };
}

const isPlain = ({ name, isFolder }: CountedEntry) => !(isFolder ? /^[cd]$/ : /\.cryptomator/).test(name);

/** No plain name and no plain content arrives in a folder that was a vault before the command. */
export function* checkVaults({ command, before, after }: Step): Generator<string> {
  // A rewind may go back to a time at which the folder was not yet a vault.
  if (command.kind.endsWith("Rewind")) return;
  const vaultIds = new Set(
    before.all
      .filter((one) => one.name === "vault.cryptomator" && !one.isFolder && !one.isHidden && !one.isInTrash)
      .map((one) => one.parentId)
      .filter((folderId) => {
        const items = before.all.filter((one) => one.parentId === folderId && !one.isHidden && !one.isInTrash);
        return items.some(({ name, isFolder }) => isFolder && name === "d") || !items.some(isPlain);
      }),
  );
  for (const { entryId, parentId, name, isInTrash, isHidden, versions } of after.all.filter(isPlain)) {
    if (!vaultIds.has(parentId) || after.byId.get(parentId)?.name === "" || isInTrash || isHidden) continue;
    const former = before.byId.get(entryId);
    const isSame = former?.parentId === parentId && former.name === name && !former.isHidden;
    const hasNewContent = (versions.at(-1)?.versionId ?? 0) > (former?.versions.at(-1)?.versionId ?? 0);
    if (!isSame || hasNewContent) yield `vault ${parentId} has accepted the plain item ${name}`;
  }
}
