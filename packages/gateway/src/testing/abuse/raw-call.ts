import { once } from "node:events";
import { request as httpRequest, type IncomingMessage } from "node:http";
import type { DescMethod, JsonObject } from "@bufbuild/protobuf";
import { pageMark } from "../../http/same-origin.ts";

/** A gateway's response, in a form that tests can search for leaked data. */
export interface RawAnswer {
  /** Whether the request was accepted. */
  readonly isServed: boolean;
  readonly body: string;
  /** The headers and the body, followed by a decoded copy of any base64 in them. */
  readonly text: string;
}

export interface RawRequest {
  readonly origin: string;
  /** The value for `Authorization: Bearer`. */
  readonly credential: string | undefined;
  /** The cookie of a link visitor. */
  readonly cookie?: string | undefined;
  /** The client's address, as a trusted proxy reports it. */
  readonly ip: string;
}

/** Streams end after this time. */
const streamMs = 400;

/** Calls a Connect method with JSON. */
export async function callMethod(to: RawRequest, method: DescMethod, request: JsonObject): Promise<RawAnswer> {
  const isStream = method.methodKind !== "unary";
  const body = Buffer.from(JSON.stringify(request));
  const head = Buffer.alloc(5);
  head.writeUInt32BE(body.length, 1);
  const answer = await sendRequest(to, `/${method.parent.typeName}/${method.name}`, {
    method: "POST",
    headers: {
      "Content-Type": isStream ? "application/connect+json" : "application/json",
      ...(isStream ? { "Connect-Timeout-Ms": String(streamMs) } : {}),
    },
    body: isStream ? Buffer.concat([head, body]) : body,
  });
  // A refused stream consists only of its end frame, which contains the error.
  return isStream ? { ...answer, isServed: answer.isServed && !answer.body.startsWith("\u0002") } : answer;
}

/** The method is GET by default. */
interface RequestParts {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

/** Sends any request. It avoids `fetch`, which would take longer than the gateway's response. */
export async function sendRequest(
  { origin, credential, cookie, ip }: RawRequest,
  path: string,
  { method = "GET", headers, body: sent }: RequestParts,
): Promise<RawAnswer> {
  const authorization = credential === undefined ? {} : { Authorization: `Bearer ${credential}` };
  const visit = cookie === undefined ? {} : { Cookie: cookie, [pageMark]: "1" };
  const length = sent === undefined ? {} : { "Content-Length": Buffer.byteLength(sent) };
  const request = httpRequest(origin + path, {
    method,
    headers: { ...headers, ...authorization, ...visit, ...length, "X-Forwarded-For": ip },
  });
  const [response] = (await once(request.end(sent), "response")) as [IncomingMessage];
  let body = "";
  response.on("data", (part: Buffer) => (body += part.toString("latin1")));
  await once(response, "end");
  const { statusCode = 0 } = response;
  const decoded = (body.match(/[\w+/-]{12,}={0,2}/g) ?? []).map((word) =>
    Buffer.from(word, "base64").toString("latin1"),
  );
  const text = [JSON.stringify(response.headers), body, ...decoded].join("\n");
  return { isServed: statusCode >= 200 && statusCode < 300, text, body };
}
