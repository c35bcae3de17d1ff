/** Formats events as MinIO does, and sends one of them. */
import { createHmac, hash } from "node:crypto";
import { errorCodeOf, secondMs } from "@holdfast/base";
import type { ObjectEvent } from "@holdfast/proto/master/v1/webhooks";
import { linkAbort } from "@holdfast/runtime";
import { contentTypeOf } from "../http/headers/content-type.ts";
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

/** Returns the message for an event. Fields that describe the HTTP request of a change are present but empty. */
export function messageOf(event: ObjectEvent): Message {
  const { eventType, bucket, key, sequencer, versionId } = event;
  const principalId = event.changerId === 0n ? "" : String(event.changerId);
  const record = {
    eventVersion: "2.0",
    eventSource: "minio:s3",
    awsRegion: "",
    eventTime: new Date(Number(event.atMs)).toISOString(),
    eventName: eventType,
    userIdentity: { principalId },
    requestParameters: { principalId, region: "", sourceIPAddress: "" },
    responseElements: {},
    s3: {
      s3SchemaVersion: "1.0",
      configurationId: event.configurationId || "Config",
      bucket: { name: bucket, ownerIdentity: { principalId: String(event.ownerId) }, arn: `arn:aws:s3:::${bucket}` },
      object: { key: formEncoded(key), ...detailsOf(event), ...(versionId !== "" && { versionId }), sequencer },
    },
    source: { host: "", port: "", userAgent: "" },
  };
  const id = hash("sha256", `${sequencer}/${key}`).slice(0, 32);
  return { id, body: { EventName: eventType, Key: `${bucket}/${key}`, Records: [record] } };
}

function detailsOf({ eventType, key, sizeBytes, etag, headers, isPrefix }: ObjectEvent): object {
  if (isPrefix) return { isPrefix };
  if (!eventType.startsWith("s3:ObjectCreated:")) return {};
  const contentType = headers.find(({ name }) => name === "content-type")?.value ?? contentTypeOf(key);
  const stored = headers.map(({ name, value }) => [name.startsWith("x-amz-meta-") ? capitalised(name) : name, value]);
  const userMetadata = { ...Object.fromEntries(stored), "content-type": contentType } as object;
  return { size: Number(sizeBytes), eTag: etag, contentType, userMetadata };
}

/** Writes a header's name as Go does, because receivers look up "X-Amz-Meta-Name". */
function capitalised(name: string): string {
  return name.replaceAll(/(?<=^|-)[a-z]/g, (letter) => letter.toUpperCase());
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
