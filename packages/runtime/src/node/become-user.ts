import { errorCodeOf } from "@holdfast/base";

/** Switches this process from root to another user and that user's groups. The switch cannot be undone. */
export function becomeUser({ uid, gid }: { readonly uid: number; readonly gid: number }): void {
  process.setgroups?.([gid]);
  try {
    // The type declarations of Node.js lack this function.
    (process as unknown as { initgroups(user: number, group: number): void }).initgroups(uid, gid);
  } catch (error) {
    // A user without an entry in the user database has no additional groups.
    if (errorCodeOf(error) !== "ERR_UNKNOWN_CREDENTIAL") throw error;
  }
  process.setgid?.(gid);
  process.setuid?.(uid);
}
