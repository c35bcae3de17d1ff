/** Converts between a target's settings and the text in the fields of its form. */
import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  S3CredentialsSchema,
  TargetSettingsSchema,
  type S3Credentials,
  type TargetSettings,
} from "@holdfast/proto/offsite/v1/model";
import { formatAmount, parseAmount } from "../../../lib/amount.ts";
import { clockText, isBucket } from "./target-words.ts";

const bytesPerMegabyte = 1e6;

/** Returns the initial text of each field. Secrets are always empty, because the server never returns them. */
export function draftOf(settings: TargetSettings) {
  const { name, location, endpoint, region, machine } = settings;
  return {
    name,
    kind: isBucket(location) ? "bucket" : "directory",
    directory: isBucket(location) ? "" : location,
    bucket: isBucket(location) ? location : "",
    endpoint,
    region,
    machine,
    accessKeyId: "",
    secretAccessKey: "",
    authorityPem: "",
    backupKey: "",
    intervalMinutes: String(settings.intervalMinutes),
    startTime: clockText(settings.startMinute),
    keepDaily: String(settings.keepDaily),
    keepWeekly: String(settings.keepWeekly),
    keepMonthly: String(settings.keepMonthly),
    verificationDays: String(settings.verificationDays ?? ""),
    bandwidth: formatAmount(Number(settings.bytesPerSecondMax), bytesPerMegabyte),
  };
}

export type Draft = Readonly<ReturnType<typeof draftOf>>;

/** Converts the fields to settings. The server checks everything else. Errors: invalidArgument. */
export function settingsOf(draft: Draft): TargetSettings {
  const bytesPerSecondMax = parseAmount(draft.bandwidth, bytesPerMegabyte);
  if (bytesPerSecondMax === undefined)
    throw new HoldfastError(
      "invalidArgument",
      "Enter the bandwidth limit as a number of MB per second, or leave it blank.",
    );
  const [hours = 0, minutes = 0] = draft.startTime.split(":").map(Number);
  return create(TargetSettingsSchema, {
    name: draft.name.trim(),
    ...placeOf(draft),
    machine: draft.machine,
    intervalMinutes: Number(draft.intervalMinutes),
    startMinute: 60 * hours + minutes,
    keepDaily: Number(draft.keepDaily),
    keepWeekly: Number(draft.keepWeekly),
    keepMonthly: Number(draft.keepMonthly),
    verificationDays: Number(draft.verificationDays),
    bytesPerSecondMax: BigInt(bytesPerSecondMax),
  });
}

function placeOf({ kind, directory, bucket, endpoint, region }: Draft) {
  if (kind === "directory") return { location: directory.trim() };
  return {
    location: `s3://${bucket.trim().replace(/^s3:\/\//i, "")}`,
    endpoint: endpoint.trim(),
    region: region.trim(),
  };
}

/** Returns the credentials that were entered, or undefined if there are none. Errors: invalidArgument. */
export function credentialsOf(draft: Draft): S3Credentials | undefined {
  const [accessKeyId, secretAccessKey] = [draft.accessKeyId.trim(), draft.secretAccessKey.trim()];
  const authorityPem = draft.authorityPem.trim();
  if (draft.kind === "directory" || accessKeyId + secretAccessKey + authorityPem === "") return undefined;
  if (accessKeyId === "" || secretAccessKey === "")
    throw new HoldfastError("invalidArgument", "Enter both the access key ID and the secret access key.");
  return create(S3CredentialsSchema, { accessKeyId, secretAccessKey, authorityPem });
}
