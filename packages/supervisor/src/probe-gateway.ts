import { get as getPlain } from "node:http";
import { get as getSecure } from "node:https";
import { text } from "node:stream/consumers";

/**
 * Reads a public text from the supervisor's own gateway; undefined without an answer of 200. The certificate is not checked:
 * it is for the public name, and the request does not leave this machine.
 */
export function probeGateway(url: string): Promise<string | undefined> {
  const get = url.startsWith("https:") ? getSecure : getPlain;
  const options = { agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(2_000) };
  return new Promise((resolve) => {
    const fail = (): void => resolve(undefined);
    get(url, options, (response) => {
      text(response).then((body) => resolve(response.statusCode === 200 ? body : undefined), fail);
    }).on("error", fail);
  });
}
