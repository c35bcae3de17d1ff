import { DriveService } from "@holdfast/proto/drive/v1/drive";
import type { Link } from "@holdfast/proto/model/v1/link";

let ipCount = 0;

/** Returns a link visitor with their own IP address. With `isBrowser`, the visitor stores cookies. */
export function visitorOf({ address }: Link, { isBrowser = true, ip = `10.0.0.${++ipCount}` } = {}) {
  let cookie = "";
  const send = async (path: string, init: Omit<RequestInit, "headers"> & { headers?: Record<string, string> } = {}) => {
    const headers = { "X-Forwarded-For": ip, Cookie: cookie, ...init.headers };
    const response = await fetch(address + path, { ...init, headers });
    if (isBrowser) cookie = response.headers.get("set-cookie")?.split(";")[0] ?? cookie;
    const text = await response.text();
    const json = response.headers.get("content-type")?.includes("json") === true && text !== "" ? text : "{}";
    return {
      status: response.status,
      headers: response.headers,
      text,
      json: JSON.parse(json) as Record<string, unknown>,
    };
  };
  const post = (path: string, body: object) =>
    send(path, { method: "POST", body: JSON.stringify(body), headers: { "Content-Type": "application/json" } });
  return {
    send,
    post,
    begin: (body = {}) => post("/visit", body),
    call: (method: string, body = {}) => post(`/${DriveService.typeName}/${method}`, body),
    put: (name: string, body: string, query = "") =>
      send(`/api/v1/files?name=${name}${query}`, { method: "PUT", body }),
    status: async (path = "/download", headers = {}) => (await send(path, { headers })).status,
  };
}
