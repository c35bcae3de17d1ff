import { errorFromHttp } from "@holdfast/base";
import { gatewayUrl, pageMark } from "./base-path.ts";

/**
 * Posts JSON to a path on the gateway and returns the JSON response. Throws the gateway's `HoldfastError`, or an
 * `unavailable` error if the gateway cannot be reached.
 */
export async function postJson(path: string, body: object): Promise<unknown> {
  const response = await fetch(gatewayUrl(path), {
    method: "POST",
    headers: [["Content-Type", "application/json"], [...pageMark]],
    body: JSON.stringify(body),
  }).catch(() => Promise.reject(errorFromHttp(0, "")));
  if (!response.ok) throw errorFromHttp(response.status, await response.text());
  return response.json();
}
