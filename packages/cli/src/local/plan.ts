/** How symbolic links inside an uploaded folder are handled. Links named on the command line are always followed. */
export type LinkPolicy = "report" | "follow" | "skip";

/** The type of an item in a local folder. If all fields are false, it is a device. */
export interface LocalInfo {
  readonly isFolder: boolean;
  readonly isFile: boolean;
  readonly isLink: boolean;
  readonly isPipe: boolean;
  readonly isSocket: boolean;
}

/**
 * The action that an upload takes for an item. With "follow", the decision is made again for the symbolic link's
 * target.
 */
export type LocalChoice =
  | { readonly kind: "folder" | "file" | "follow" | "ignore" }
  | { readonly kind: "leaveOut"; readonly reason: string };

/** Decides what an upload does with an item that it finds in a local folder. */
export function chooseLocal(info: LocalInfo, links: LinkPolicy): LocalChoice {
  if (info.isFolder) return { kind: "folder" };
  if (info.isFile) return { kind: "file" };
  if (info.isLink && links === "follow") return { kind: "follow" };
  if (info.isLink && links === "skip") return { kind: "ignore" };
  if (info.isLink) return { kind: "leaveOut", reason: "a symbolic link (use --links follow to upload its target)" };
  return { kind: "leaveOut", reason: info.isPipe ? "a pipe" : info.isSocket ? "a socket" : "a device" };
}

/**
 * Whether the local file and the file on the server are the same, so that a repeated transfer can skip the file. The
 * comparison allows for disks that store modification times only in whole seconds.
 */
export function isUnchanged(
  here: { readonly sizeBytes: number; readonly modifiedAtMs: number },
  there: { readonly sizeBytes: number; readonly modifiedAtMs: number } | undefined,
): boolean {
  if (here.sizeBytes !== there?.sizeBytes) return false;
  const isCoarse = here.modifiedAtMs % 1000 === 0 || there.modifiedAtMs % 1000 === 0;
  const unitMs = isCoarse ? 1000 : 1;
  return Math.floor(here.modifiedAtMs / unitMs) === Math.floor(there.modifiedAtMs / unitMs);
}
