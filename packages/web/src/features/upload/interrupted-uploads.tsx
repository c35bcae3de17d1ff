import { useEffect, useState, type ReactNode } from "react";
import { formatItems } from "../../lib/format.ts";
import { Button } from "../../ui/button.tsx";
import { forgetBatch, interruptedBatches, type InterruptedBatch } from "./saved-batches.ts";
import styles from "./interrupted-uploads.module.css";
import { resumeBatch } from "./upload-engine.ts";

interface PermissionHandle {
  queryPermission(options: { readonly mode: "read" }): Promise<PermissionState>;
  requestPermission(options: { readonly mode: "read" }): Promise<PermissionState>;
}

/** Continues uploads that were interrupted by a reload or a crash. Some browsers require a click for that. */
export function InterruptedUploads({
  account,
  partSizeBytes,
}: {
  readonly account: string;
  readonly partSizeBytes: number;
}): ReactNode {
  const [batches, setBatches] = useState<readonly InterruptedBatch[]>([]);
  useEffect(() => {
    if (!isSecureContext || !("locks" in navigator) || !("FileSystemHandle" in window)) return;
    const look = async () => {
      const waiting: InterruptedBatch[] = [];
      for (const batch of await interruptedBatches(account)) {
        if (await mayRead(batch, "queryPermission")) void resumeBatch(batch, partSizeBytes);
        else waiting.push(batch);
      }
      setBatches(waiting);
    };
    void look().catch(() => undefined); // Storage may be forbidden: the same files can be dropped again.
  }, [account, partSizeBytes]);
  const without = (batch: InterruptedBatch) => setBatches((known) => known.filter((one) => one !== batch));
  const goOn = async (batch: InterruptedBatch) => {
    if (!(await mayRead(batch, "requestPermission"))) return;
    without(batch);
    await resumeBatch(batch, partSizeBytes);
  };
  return batches.map((batch) => (
    <section key={batch.batchKey} className={styles["card"]} aria-label="Interrupted upload">
      <p className={styles["title"]}>{`An upload to ${batch.folderName} was interrupted`}</p>
      <p className={styles["text"]}>
        {`${formatItems(batch.donePaths.size, "file")} had arrived. Your browser asks whether it may read the others again.`}
      </p>
      <div className={styles["buttons"]}>
        <Button
          look="quiet"
          onClick={() => {
            without(batch);
            void forgetBatch(batch.batchKey);
          }}
        >
          Forget it
        </Button>
        <Button look="primary" onClick={() => void goOn(batch)}>
          Go on
        </Button>
      </div>
    </section>
  ));
}

async function mayRead(batch: InterruptedBatch, how: keyof PermissionHandle): Promise<boolean> {
  for (const root of batch.roots as readonly (FileSystemHandle & PermissionHandle)[])
    if ((await root[how]({ mode: "read" })) !== "granted") return false;
  return true;
}
