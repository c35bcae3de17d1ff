import type { PostWebhook } from "./deps.ts";

/** A response is read only so that its connection can be used again. A longer one is cut off. */
const responseBytesMax = 65_536;

/** Implements `PostWebhook` with `fetch`. */
export const postWebhook: PostWebhook = async ({ url, headers, body }, signal) => {
  // A redirect would send the token and the names of files to a URL that no administrator has allowed.
  const response = await fetch(url, { method: "POST", headers, body, redirect: "manual", signal });
  let receivedBytes = 0;
  for await (const piece of response.body ?? []) {
    receivedBytes += (piece as Uint8Array).length;
    if (receivedBytes > responseBytesMax) break;
  }
  return response.status;
};
