import { randomHex } from "../../lib/random.ts";

const firstActionId = Number.parseInt(randomHex(5), 16);

/**
 * Returns the header that makes a batch one action for `holdfast undo`. Without it, a pause of two seconds would begin
 * a new action, and a group of files can take longer than that on a slow connection.
 */
export function actionHeaderOf({ batchId }: { readonly batchId: number }): Record<string, string> {
  return { "Holdfast-Action": String(firstActionId + batchId) };
}
