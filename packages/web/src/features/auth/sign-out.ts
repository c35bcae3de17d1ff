import { ignoringKinds } from "@holdfast/base";
import { tryStorage } from "../../lib/browser-storage.ts";
import { sessions } from "../../lib/rpc.ts";
import { eraseFiles } from "../offline/erase-files.ts";
import { forgetBatchesFromHere, savedBatches } from "../upload/saved-batches.ts";
import { forgetUploadsFromHere } from "../upload/upload-memory.ts";
import { useUploads } from "../upload/upload-view.ts";
import { signOutKey } from "./session-keys.ts";
import { useSession } from "./session.ts";

/** The user's files stay on the screen while the request waits. */
const signOutTimeoutMs = 5000;

/** Whether signing out would discard an upload of this tab, of another tab or of an earlier visit. */
export function hasUnsentFiles(): boolean {
  const { moving, paused, asking, failed } = useUploads.getState().summary;
  return moving + paused + asking + failed > 0 || savedBatches(useSession.getState().signedIn?.email ?? "").length > 0;
}

/** Cancels the uploads of this tab, which would otherwise save the names of their files again. */
export async function cancelUploads(): Promise<void> {
  if (useUploads.getState().account === undefined) return;
  const { changeItems, changeUploads, uploadQueue } = await import("../upload/upload-engine.ts");
  changeItems(uploadQueue().items.values(), "cancel");
  changeUploads((queue) => queue.clearFinished());
}

/**
 * Erases the user's files from this browser, and ends the session on the server. If the server cannot be reached, the
 * router calls this function again before it shows any page. Errors: unavailable.
 */
export async function signOut(): Promise<void> {
  tryStorage(() => localStorage.setItem(signOutKey, "1"));
  await cancelUploads();
  await Promise.all([eraseFiles(), forgetBatchesFromHere()]);
  forgetUploadsFromHere();
  const answer = await sessions.signOut({}, { timeoutMs: signOutTimeoutMs }).catch(ignoringKinds("unauthenticated"));
  tryStorage(() => localStorage.removeItem(signOutKey));
  useSession.setState({ signedIn: undefined, providerSignOutUrl: answer?.providerAddress || undefined });
}
