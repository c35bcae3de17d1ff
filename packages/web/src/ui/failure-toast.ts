import { explainFailure } from "../lib/failure.ts";
import { showToast } from "./toast-store.ts";

/** Tells why an action failed, unless the user chose not to give the password again. */
export function showFailure(thrown: unknown): void {
  const { kind, title, advice } = explainFailure(thrown);
  if (kind !== "passwordNeeded") showToast(title, { detail: advice, isError: true });
}
