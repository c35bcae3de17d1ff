import { explainFailure } from "../lib/failure.ts";
import { showToast } from "./toast-store.ts";

/** Shows why an action failed, unless the user cancelled the password prompt. */
export function showFailure(thrown: unknown): void {
  const { kind, title, advice } = explainFailure(thrown);
  if (kind !== "passwordNeeded") showToast(title, { detail: advice, isError: true });
}
