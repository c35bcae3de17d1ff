import { backOffMs, must } from "@holdfast/base";
import { explainFailure, failureText, isRetryable } from "../../lib/failure.ts";
import { t } from "../../lib/i18n.ts";
import { randomFraction, randomHex } from "../../lib/random.ts";
import { drive, storedDrive } from "../../lib/rpc.ts";
import { delay } from "../../lib/time.ts";
import { requirePlainFolder } from "../files/vault/plain-folders.ts";
import { actionHeaderOf } from "./action-header.ts";
import { checkTarget, encryptedBatchIds } from "./batch-targets.ts";
import type { UploadEffect } from "./model/upload-item.ts";
import type { UploadQueue } from "./model/upload-queue.ts";
import { retriesMax, retryPauses } from "./model/upload-retries.ts";

/** Creates a folder for an upload, and reports the result to the queue. Temporary failures are retried. */
export async function createFolder(
  target: UploadQueue,
  effect: Extract<UploadEffect, { kind: "makeFolder" }>,
): Promise<void> {
  const requestId = randomHex();
  for (let attempt = 0; ; attempt++) {
    try {
      const parentId = BigInt(effect.parentId);
      const folder = { requestId, parentId, name: effect.name, keepExisting: true };
      const isEncrypted = encryptedBatchIds.has(effect.batchId);
      await checkTarget(effect.batchId);
      const answer = await (isEncrypted ? drive : storedDrive).createFolder(folder, {
        headers: actionHeaderOf(effect),
      });
      const { entryId, childCount } = must(answer.entry, "createFolder returns the folder");
      // A dropped folder is merged into the folder that has its name, and that can be a vault.
      if (!isEncrypted && childCount > 0) await requirePlainFolder(Number(entryId));
      target.folderCreated(effect.batchId, effect.path, Number(entryId));
      break;
    } catch (thrown) {
      if (attempt < retriesMax && isRetryable(thrown)) {
        await delay(backOffMs(retryPauses, attempt, randomFraction()));
        continue;
      }
      const reason = failureText(explainFailure(thrown));
      const message = `${t("The folder “{name}” could not be created.", { name: effect.name })} ${reason}`;
      target.folderRefused(effect.batchId, effect.path, message);
      break;
    }
  }
}
