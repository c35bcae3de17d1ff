/** Formats events as Amazon S3 or MinIO does, and sends one of them. */
import { createHmac, hash } from "node:crypto";
import { errorCodeOf, s3HostId, s3Region, secondMs } from "@holdfast/base";
import type { ObjectEvent } from "@holdfast/proto/master/v1/webhooks";
import { linkAbort } from "@holdfast/runtime";
import { userMetadataOf } from "../http/headers/user-metadata.ts";
import type { WebhookDeps, WebhookRequest } from "./deps.ts";
import type { Endpoint } from "./endpoint.ts";

/** The time limit for one request, including its response. */
const requestTimeoutMs = 10 * secondMs;

export interface Message {
  /** Additional HTTP headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Stays the same if the message is sent again. */
  readonly id: string;
  readonly body: object;
}

/** The log does not record the addresses of clients. Parsers require a valid address, so this one means "unknown". */
const unspecifiedAddress = "0.0.0.0";

/** Returns the message for an event. Source: Amazon S3 User Guide, "Event message structure". */
export function messageOf(event: ObjectEvent): Message {
  const { eventType, bucket, key, sequencer, versionId, hasAmazonFormat } = event;
  const id = hash("sha256", `${sequencer}/${key}`).slice(0, 32);
  const principalId = event.changerId === 0n ? "" : String(event.changerId);
  const encodedKey = hasAmazonFormat ? formEncoded(key).replaceAll("%2F", "/") : formEncoded(key);
  const record = {
    eventVersion: "2.1",
    eventSource: "aws:s3",
    awsRegion: s3Region,
    eventTime: new Date(Number(event.atMs)).toISOString(),
    eventName: eventType.slice("s3:".length),
    userIdentity: { principalId },
    requestParameters: { sourceIPAddress: unspecifiedAddress },
    responseElements: { "x-amz-request-id": id, "x-amz-id-2": s3HostId },
    s3: {
      s3SchemaVersion: "1.0",
      configurationId: event.configurationId || "Config",
      bucket: { name: bucket, ownerIdentity: { principalId: String(event.ownerId) }, arn: `arn:aws:s3:::${bucket}` },
      object: { key: encodedKey, ...detailsOf(event), ...(versionId !== "" && { versionId }), sequencer },
    },
  };
  if (hasAmazonFormat) return { id, body: { Records: [record] } };
  const minioRecord = {
    ...record,
    eventVersion: "2.0",
    eventSource: "minio:s3",
    awsRegion: "",
    eventName: eventType,
    requestParameters: { principalId, region: "", ...record.requestParameters },
    source: { host: "", port: "", userAgent: "" },
  };
  return { id, body: { EventName: eventType, Key: `${bucket}/${key}`, Records: [minioRecord] } };
}

function detailsOf({ eventType, key, sizeBytes, etag, headers, isPrefix, hasAmazonFormat }: ObjectEvent): object {
  if (isPrefix) return { isPrefix };
  const content = etag === "" ? {} : { size: Number(sizeBytes), eTag: etag };
  if (hasAmazonFormat || !eventType.startsWith("s3:ObjectCreated:")) return content;
  const userMetadata = userMetadataOf(key, headers);
  return { ...content, contentType: userMetadata["content-type"], userMetadata };
}

/** Encodes a key like Go's `url.QueryEscape`, which turns a space into "+" and a slash into "%2F". */
function formEncoded(key: string): string {
  return new URLSearchParams({ key }).toString().slice("key=".length).replaceAll("*", "%2A").replaceAll("%7E", "~");
}

/** Returns the request for a message, signed as described by Standard Webhooks if the endpoint has a secret. */
function requestOf({ url, token, signingSecret }: Endpoint, message: Message, nowMs: number): WebhookRequest {
  const [body, timestamp] = [JSON.stringify(message.body), String(Math.floor(nowMs / secondMs))];
  const headers: Record<string, string> = {
    ...message.headers,
    "content-type": "application/json",
    "user-agent": "Holdfast",
    "webhook-id": message.id,
    "webhook-timestamp": timestamp,
  };
  // As in MinIO, a token that contains a space already names its scheme.
  if (token !== "") headers["authorization"] = token.includes(" ") ? token : `Bearer ${token}`;
  if (signingSecret !== "") {
    const isEncoded = signingSecret.startsWith("whsec_");
    const key = isEncoded ? Buffer.from(signingSecret.slice("whsec_".length), "base64") : signingSecret;
    const signature = createHmac("sha256", key).update(`${message.id}.${timestamp}.${body}`).digest("base64");
    headers["webhook-signature"] = `v1,${signature}`;
  }
  return { url, headers, body };
}

/**
 * Sends a message once. Returns an empty string if the destination has accepted it, and otherwise a sentence that says
 * why not. The sentence contains neither the URL nor the response, because the log stores it unencrypted.
 */
export async function sendMessage(
  deps: WebhookDeps,
  endpoint: Endpoint | undefined,
  message: Message,
): Promise<string> {
  const { postWebhook, clock, timers } = deps;
  if (postWebhook === undefined) return "This gateway does not send webhooks.";
  if (endpoint === undefined) return "The cluster can no longer decrypt the URL. Enter the URL and its secrets again.";
  const attempt = linkAbort(deps.signal);
  const limit = timers.after(requestTimeoutMs, () => attempt.abort());
  try {
    const status = await postWebhook(requestOf(endpoint, message, clock.wallMs()), attempt.signal);
    if (status >= 200 && status < 300) return "";
    const advice = status >= 300 && status < 400 ? " Holdfast does not follow redirects, so enter the final URL." : "";
    return `The destination answered with HTTP status ${status}.${advice}`;
  } catch (thrown) {
    if (attempt.signal.aborted) return `The destination did not answer within ${requestTimeoutMs / secondMs} seconds.`;
    const code = errorCodeOf(thrown instanceof Error ? thrown.cause : undefined);
    return `The connection to the destination failed${code === undefined ? "" : ` (${code})`}.`;
  } finally {
    limit.cancel();
    attempt.release();
  }
}
