/**
 * Conflicts in Cryptomator vaults, which Holdfast's encrypted folders are too. A vault stores the items of each folder in
 * a content folder such as `d/XX/YYY`, and connects the two through small files with fixed names
 * (https://docs.cryptomator.org/security/vault/). If a merge separates these parts, Cryptomator hides the items.
 */
import { isEncryptedName } from "@holdfast/base";
import { isSamePlace, otherSide, type Side, type TreeNode } from "./nodes.ts";
import type { Trees } from "./trees.ts";

/** The first group is the path of the vault, with its final slash. */
const contentFolderPath = /^(|.*\/)d\/[A-Z2-7]{2}\/[A-Z2-7]{30}$/s;
/** The files that hold the vault's keys, and that lead from a folder to its content folder and back. */
const structureName = /^(dir\.c9r|dirid\.c9r|.+\.cryptomator)$/;
/** The file that holds an item's long name. */
const fullNameFile = "name.c9s";

/**
 * Whether a local file and the folder around it are together one subfolder or link of a vault. In a conflict, the folder
 * must then become the copy.
 */
export function definesItsFolder({ local, remote }: Trees, { name, parentId }: TreeNode): boolean {
  if ((name !== "dir.c9r" && name !== "symlink.c9r") || !isEncryptedName(local.get(parentId)?.name ?? "")) return false;
  return local.childrenOf(parentId).length === 1 && remote.childrenOf(parentId).length === 1;
}

/**
 * Returns the files that `side` must keep, although the other side has deleted them, because changed items would be
 * unreachable without them. Only the keys can tell which folder leads to a content folder, so if a deleted folder has
 * changed, all folders that were deleted from that vault return. Their unchanged files do not.
 */
export function neededByVaults(trees: Trees, side: Side): TreeNode[] {
  const [tree, other] = [trees.of(side), trees.of(otherSide[side])];
  const deleted = trees.missingOn(otherSide[side]).flatMap(({ id }) => tree.get(id) ?? []);
  const isChanged = (node: TreeNode): boolean => {
    const { synced } = trees.rowOf(node.id);
    if (synced === undefined || !isSamePlace(node, synced)) return true;
    return other.get(node.id) === undefined && node.content !== synced.content[side];
  };
  const vaultPaths = new Set(
    deleted.flatMap((node) => {
      const path = node.name.length === 30 ? contentFolderPath.exec(tree.pathOf(node.id))?.[1] : undefined;
      return path !== undefined && tree.subtreeOf(node).some(isChanged) ? [path] : [];
    }),
  );
  return deleted.filter(({ id, name, parentId }) => {
    if (name === fullNameFile) return tree.childrenOf(parentId).some(isChanged);
    return structureName.test(name) && [...vaultPaths].some((path) => tree.pathOf(id).startsWith(path));
  });
}
