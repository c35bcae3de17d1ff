/** A stand-in for an office server, and the WOPI requests that a real one sends. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { must } from "@holdfast/base";
import { OfficeService } from "@holdfast/proto/office/v1/office";
import { clientOf } from "./connect-clients.ts";
import type { HttpGateway } from "./http-gateway.ts";

/** The URL templates have the forms of Collabora Online and ONLYOFFICE, and a wrong origin, as they do behind a proxy. */
const collabora = "http://internal:9980/browser/0b27e85/cool.html?";
const onlyOffice =
  "http://internal/hosting/wopi/cell/edit?&lt;rs=DC_LLCC&amp;&gt;&lt;ui=UI_LLCC&amp;&gt;&lt;wopisrc=WOPI_SOURCE&amp;&gt;&amp;";
const discovery = `<wopi-discovery><net-zone name="external-http"><app name="any">
  ${["docx", "pptx", "txt"].map((ext) => `<action name="edit" ext="${ext}" urlsrc="${collabora}"/>`).join("")}
  <action name="edit" ext="xlsx" urlsrc="${onlyOffice}"/><action name="view" ext="pdf" urlsrc="${collabora}"/>
</app></net-zone></wopi-discovery>`;

/** Starts a server whose "editor" shows the form that was posted to it. Tests can change its other `responses`. */
export async function startOfficeServer() {
  const responses = { discovery, wopiAccessCheck: '{"status":"Ok"}' };
  const server = createServer((request, response) => {
    const fixed = Object.entries(responses).find(([name]) => request.url === `/hosting/${name}`)?.[1];
    void text(request).then((form) => response.setHeader("Content-Type", "text/plain").end(fixed ?? form));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stop = () => server.close().closeAllConnections();
  return { config: { url, callbackUrl: "https://drive.example.org" }, responses, stop };
}

export type FakeOfficeServer = Awaited<ReturnType<typeof startOfficeServer>>;

/** The path of a file's `WOPISrc`, and a token for it. */
export interface WopiAccess {
  readonly path: string;
  readonly accessToken: string;
}

/** Opens a file as the web app does. */
export async function openDocument(edge: HttpGateway, sessionToken: string, entryId: bigint) {
  const { editorUrl, accessToken } = await clientOf(edge, OfficeService, sessionToken).openDocument({ entryId });
  const source = must(/wopisrc=([^&]+)/i.exec(editorUrl)?.[1], "the editor's URL names the file");
  return { editorUrl, accessToken, path: new URL(decodeURIComponent(source)).pathname };
}

/**
 * Returns a function that sends WOPI requests to each of the gateways in turn. Its `operation` is "CheckFileInfo",
 * "GetFile", or a value of `X-WOPI-Override`.
 */
export function wopiSender(origins: readonly string[]) {
  let count = 0;
  return async (
    { path, accessToken }: WopiAccess,
    operation: string,
    headers: Record<string, string> = {},
    body = "",
  ) => {
    const suffix = operation === "GetFile" || operation === "PUT" ? "/contents" : "";
    const isRead = operation === "GetFile" || operation === "CheckFileInfo";
    const response = await fetch(
      `${origins[count++ % origins.length]}${path}${suffix}?access_token=${accessToken}`,
      isRead ? { headers } : { method: "POST", headers: { ...headers, "X-WOPI-Override": operation }, body },
    );
    const content = await response.text();
    const isJson = response.headers.get("content-type")?.startsWith("application/json") === true;
    const json = (isJson ? JSON.parse(content) : {}) as Record<string, unknown>;
    return { status: response.status, headers: response.headers, text: content, json };
  };
}

export type SendWopi = ReturnType<typeof wopiSender>;
