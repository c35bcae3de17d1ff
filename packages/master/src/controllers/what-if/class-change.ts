/** Predicts what a change of storage class costs or saves, and describes it in plain words. */
import {
  compareStorageClasses,
  counted,
  diskFactorOf,
  formatBytes,
  listWords,
  parityCountOf,
  replicaCountOf,
  secondMs,
  spanText,
  sumOf,
  type StorageClass,
} from "@holdfast/base";
import {
  countMachines,
  holdsFileData,
  roomForFiles,
  storedBytesAmong,
  type CountedSet,
} from "@holdfast/domain/cluster";
import { spareBytesOf } from "../replication/stripe-room.ts";
import { roomOf, type Scenario } from "./forecast.ts";

const namedNodesMax = 3;

/** The data whose class would change. */
export interface AffectedData {
  /** The size of the data, counting each chunk once. */
  readonly fileBytes: number;
  /** The disk space that the data uses now. */
  readonly storedBytes: number;
  /** The part of `storedBytes` that is parity. */
  readonly parityBytes: number;
  /** The part of `fileBytes` that is already in stripes of the new class. */
  readonly settledBytes: number;
}

/** A change of class, and the circumstances that determine its effect. */
export interface ClassQuestion {
  readonly fromClass: StorageClass;
  readonly toClass: StorageClass;
  /** The proportion of the bytes that can join a stripe, from 0 to 1. The rest is in small files. */
  readonly stripableShare: number;
  /** A sentence about when the conversion starts, or an empty string if it starts immediately. */
  readonly startText: string;
}

/** The fields have the same meanings as those of `ClassChange` in fleet.proto. */
export interface ClassChange extends Pick<ClassQuestion, "fromClass" | "toClass"> {
  readonly fileBytes: number;
  readonly storedBytes: number;
  readonly storedAfterBytes: number;
  readonly fits: boolean;
  readonly conversionMs: number;
  readonly failuresSurvived: number;
  readonly failuresSurvivedAfter: number;
  readonly isWeaker: boolean;
  readonly spaceText: string;
  readonly protectionText: string;
  readonly timeText: string;
}

/** Returns how many machines may fail under a class. A small cluster keeps several replicas on one machine. */
export function failuresSurvived(storageClass: StorageClass, machineCount: number): number {
  return Math.max(0, Math.min(replicaCountOf(storageClass), machineCount) - 1);
}

/** Measures the data that follows the class of the cluster. */
export function measureClusterData(sets: readonly CountedSet[], toClass: StorageClass): AffectedData {
  const affected = sets.filter((set) => set.storageClass === undefined && holdsFileData(set));
  const storedBytes = Math.round(sumOf(affected, storedBytesAmong(sets)));
  const isSettled = ({ stripe }: CountedSet): boolean => stripe?.parityCount === parityCountOf(toClass);
  return {
    fileBytes: sumOf(affected, ({ heldBytes }) => heldBytes),
    storedBytes,
    parityBytes: storedBytes - sumOf(affected, ({ heldBytes, nodeIds }) => heldBytes * nodeIds.length),
    settledBytes: sumOf(affected.filter(isSettled), ({ heldBytes }) => heldBytes),
  };
}

/** Estimates how files of this size are stored if they have been converted to their current class, as in a folder. */
export function estimateData(fileBytes: number, question: ClassQuestion, scenario: Scenario): AffectedData {
  const { fromClass, toClass, stripableShare } = question;
  const stripedBytes = parityCountOf(fromClass) > 0 ? Math.round(fileBytes * stripableShare) : 0;
  const parityBytes = Math.round(stripedBytes * (diskFactorOf(fromClass, machineCountOf(scenario)) - 1));
  const storedBytes = stripedBytes + parityBytes + (fileBytes - stripedBytes) * replicaCountOf(fromClass);
  return { fileBytes, storedBytes, parityBytes, settledBytes: fromClass === toClass ? stripedBytes : 0 };
}

/** Predicts the effect of a change of class on the given data. */
export function predictClassChange(question: ClassQuestion, data: AffectedData, scenario: Scenario): ClassChange {
  const { fromClass, toClass } = question;
  const { fileBytes, storedBytes, parityBytes, settledBytes } = data;
  const machineCount = machineCountOf(scenario);
  const [replicaCount, diskFactor] = [replicaCountOf(toClass), diskFactorOf(toClass, machineCount)];
  const stripedBytes = parityCountOf(toClass) > 0 ? Math.max(settledBytes, fileBytes * question.stripableShare) : 0;
  const storedAfterBytes = Math.round(stripedBytes * diskFactor + (fileBytes - stripedBytes) * replicaCount);
  // Every chunk gets all the replicas of its new class before it joins a stripe, but only a few leave a stripe at a time.
  const hasStripes = parityBytes > 0;
  const withReplicasBytes = Math.round(settledBytes * diskFactor + (fileBytes - settledBytes) * replicaCount);
  const peakBytes = hasStripes && parityCountOf(fromClass) > 0 ? storedAfterBytes : withReplicasBytes;
  const copiedBytes = Math.max(0, (fileBytes - settledBytes) * replicaCount + settledBytes - storedBytes + parityBytes);
  const rooms = scenario.nodes
    .filter((node) => node.isActive && node.isWritable)
    .map((node) => Math.floor(hasStripes ? spareBytesOf(node, 0) : roomOf(node)));
  // A node that has not reported is assumed to have as much free space as the others.
  const roomBytes = replicaCount * roomForFiles(rooms, Math.min(replicaCount, rooms.length));
  const growthBytes = Math.max(0, peakBytes - storedBytes);
  // The members of a new stripe are read twice: once to compute the parity, and once to verify it.
  const workBytes = copiedBytes + 2 * (stripedBytes - settledBytes);
  const bytesPerSecond = Math.max(1, rooms.length) * scenario.bytesPerSecondMax;
  const conversionMs = Math.ceil((secondMs * workBytes) / bytesPerSecond);
  const sizes = { fileBytes, storedBytes, storedAfterBytes };
  return {
    ...sizes,
    fromClass,
    toClass,
    fits: growthBytes <= roomBytes,
    conversionMs,
    failuresSurvived: failuresSurvived(fromClass, machineCount),
    failuresSurvivedAfter: failuresSurvived(toClass, Math.max(machineCount, 1)),
    isWeaker: compareStorageClasses(toClass, fromClass) < 0,
    spaceText: [
      describeSpace(question, sizes, diskFactor / diskFactorOf(fromClass, machineCount)),
      ...describeFit({ growthBytes, roomBytes, hasStripes, isTemporary: peakBytes > storedAfterBytes }),
    ].join(" "),
    protectionText: [describeProtection(question, machineCount), ...describeOffline(scenario)].join(" "),
    timeText: describeTime(question, conversionMs),
  };
}

function machineCountOf({ nodes }: Scenario): number {
  return countMachines(nodes.filter((node) => node.isActive));
}

function describeSpace(
  { toClass, stripableShare }: ClassQuestion,
  { fileBytes, storedBytes, storedAfterBytes }: Pick<ClassChange, "fileBytes" | "storedBytes" | "storedAfterBytes">,
  ratio: number,
): string {
  const headline = ratio === 0.5 ? "Large files need half the space. " : "";
  if (fileBytes === 0) return `${headline}No files have to be converted.`;
  const differenceBytes = storedAfterBytes - storedBytes;
  const [files, now] = [`The files (${formatBytes(fileBytes)})`, formatBytes(storedBytes)];
  if (Math.abs(differenceBytes) < storedBytes / 100) return `${files} would still use about ${now} of disk space.`;
  const effect =
    differenceBytes < 0 ? `saves ${formatBytes(-differenceBytes)}` : `is ${formatBytes(differenceBytes)} more`;
  const small =
    parityCountOf(toClass) > 0 && stripableShare < 0.95
      ? ` About ${Math.round(100 * (1 - stripableShare))} % of the cluster's data is in small files, which keep ${replicaCountOf(toClass)} replicas.`
      : "";
  return `${headline}${files} would use about ${formatBytes(storedAfterBytes)} of disk space instead of ${now}, which ${effect}.${small}`;
}

function describeFit(fit: {
  growthBytes: number;
  roomBytes: number;
  hasStripes: boolean;
  isTemporary: boolean;
}): readonly string[] {
  if (fit.growthBytes === 0) return [];
  const peak = `The files get replicas first, so the conversion temporarily needs up to ${formatBytes(fit.growthBytes)} more.`;
  const outcome = fit.hasStripes
    ? "stop when the disks are 85 % full"
    : "fill the disks and stop, and uploads would fail";
  const verdict =
    fit.growthBytes <= fit.roomBytes
      ? "The disks have enough free space."
      : `This does not fit, because only ${formatBytes(fit.roomBytes)} is available. The conversion would ${outcome}. Add disk space first.`;
  return fit.isTemporary ? [peak, verdict] : [verdict];
}

function describeProtection({ fromClass, toClass }: ClassQuestion, machineCount: number): string {
  const isOneMachine = machineCount <= 1;
  const unit = isOneMachine ? "node" : "machine";
  const limit = isOneMachine ? Infinity : machineCount;
  const [before, after] = [failuresSurvived(fromClass, limit), failuresSurvived(toClass, limit)];
  const failureOf = (count: number): string =>
    `the failure of ${counted(count, unit)}${count > 1 ? " at the same time" : ""}`;
  const sentences = [
    after === before
      ? `The files would still survive ${failureOf(after)}.`
      : after > before
        ? `The files would survive ${failureOf(after)}, instead of ${before || "none"}.`
        : `The files would survive ${failureOf(after)}, but no longer ${failureOf(after + 1)}.`,
  ];
  if (after === 1) sentences.push(`While one ${unit} is offline, any additional damage loses files.`);
  if (after === before && compareStorageClasses(toClass, fromClass) < 0 && parityCountOf(toClass) > 0)
    sentences.push("Parity is somewhat less safe than replicas, because more disks must work for a repair.");
  if (isOneMachine)
    sentences.push("All nodes are on one machine, so no class protects the files if that machine fails.");
  return sentences.join(" ");
}

/** The promise of a class applies only to a complete cluster, so the prediction names the nodes that are missing. */
function describeOffline({ nodes }: Scenario): readonly string[] {
  const names = nodes.filter((node) => !node.counts && node.heldBytes > 0).map(({ name }) => name);
  if (names.length === 0) return [];
  const subject = names.length > namedNodesMax ? counted(names.length, "node") : listWords(names);
  return [
    `${subject} ${names.length === 1 ? "is" : "are"} offline now, so the files survive fewer failures for the time being.`,
  ];
}

function describeTime({ startText }: ClassQuestion, conversionMs: number): string {
  if (conversionMs === 0) return startText;
  const time = spanText(Math.max(secondMs, conversionMs));
  return `The conversion takes at least ${time}. It runs in the background, and files stay available throughout. ${startText}`.trimEnd();
}
