import { counted, formatBytes, secondMs, spanText } from "@holdfast/base";
import type { Conversion, GetStorageResponse } from "@holdfast/proto/fleet/v1/fleet";
import { formatTable } from "../output.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";

/** Requests the storage classes and the conversion. Errors: `denied`, `unavailable`. */
export function readStorage(session: Session, { withProtection = false } = {}): Promise<GetStorageResponse> {
  return withRetries(() => session.fleet.getStorage({ withProtection }));
}

/** Formats the class, the space in use and the conversion for `--json`. Scripts rely on this format; only add fields. */
export function storageDocument(storage: GetStorageResponse): Record<string, unknown> {
  const { conversion } = storage;
  return {
    storageClass: storage.storageClass,
    fileBytes: Number(storage.fileBytes),
    storedBytes: Number(storage.storedBytes),
    diskUsePercent: storage.diskUsePercent,
    conversion: conversion && {
      state: conversion.state,
      isPaused: conversion.isPaused,
      doneBytes: Number(conversion.doneBytes),
      leftBytes: Number(conversion.leftBytes),
      toStripesBytes: Number(conversion.toStripesBytes),
      toReplicasBytes: Number(conversion.toReplicasBytes),
      bytesPerSecond: Number(conversion.bytesPerSecond),
      remainingMs: Number(conversion.remainingMs),
      waitingReason: conversion.waitingReason,
    },
    usages: storage.usages.map(({ storageClass, replicatedBytes, stripedBytes, storedBytes }) => ({
      storageClass,
      replicatedBytes: Number(replicatedBytes),
      stripedBytes: Number(stripedBytes),
      storedBytes: Number(storedBytes),
    })),
  };
}

/** Names the class of the cluster, and says how much disk space the files use. */
export function storageSentence({ storageClass, fileBytes, storedBytes, diskUsePercent }: GetStorageResponse): string {
  const use = ` ${formatBytes(Number(fileBytes))} of file data uses ${formatBytes(Number(storedBytes))} of disk space (${diskUsePercent} %).`;
  return `Storage class: ${storageClass}.${fileBytes === 0n ? "" : use}`;
}

/** Describes the progress of the conversion. Returns "" if there is nothing to convert and it is not paused. */
export function conversionSentence(conversion: Conversion | undefined): string {
  if (conversion === undefined) return "";
  const { state, isPaused, doneBytes, leftBytes, toReplicasBytes, bytesPerSecond, remainingMs } = conversion;
  const resume = "To resume it, run: holdfast storage-class resume";
  if (state === "done") return isPaused ? `The conversion is paused, so new files keep their replicas. ${resume}` : "";
  if (leftBytes === 0n) return conversion.waitingReason;
  const amount = `${formatBytes(Number(doneBytes))} of ${formatBytes(Number(doneBytes + leftBytes))} done`;
  const progress = `Conversion to ${toReplicasBytes > 0n ? "replicas" : "stripes"}: ${amount}`;
  if (state !== "running") return `${progress}. ${conversion.waitingReason}${isPaused ? ` ${resume}` : ""}`;
  if (isPaused) return `${progress}. It is paused, and stops when the chunks in progress have their replicas.`;
  const time = `${formatBytes(Number(bytesPerSecond))} per second, about ${spanText(Math.max(secondMs, Number(remainingMs)))} left`;
  return bytesPerSecond === 0n ? `${progress}.` : `${progress}, ${time}.`;
}

/** Formats the data of each class as a table. */
export function usageTable({ usages }: GetStorageResponse): string {
  return formatTable(
    ["CLASS", "AS REPLICAS", "IN STRIPES", "DISK SPACE"],
    usages.map(({ storageClass, replicatedBytes, stripedBytes, storedBytes }) => [
      storageClass,
      ...[replicatedBytes, stripedBytes, storedBytes].map((bytes) => formatBytes(Number(bytes))),
    ]),
  );
}

/** Formats the classes that an administrator can choose as a table. */
export function offersTable({ offers, storageClass: current }: GetStorageResponse): string {
  return formatTable(
    ["CLASS", "LAYOUT", "DISK SPACE", "SURVIVES", "MACHINES", "NOTE"],
    offers.map(({ storageClass, layout, diskUsePercent, failuresSurvived, machinesMin, refusal }) => [
      storageClass,
      layout,
      `${diskUsePercent} %`,
      counted(failuresSurvived, "failed machine"),
      `${machinesMin} or more`,
      storageClass === current ? "current class" : refusal === "" ? "" : "too few machines",
    ]),
  );
}
