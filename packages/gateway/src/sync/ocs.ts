/**
 * Formats the responses of the Open Collaboration Services (OCS) API as JSON or XML. Apps reach this API at
 * `/ocs/v1.php` and `/ocs/v2.php`.
 */
import { escapeXml } from "@holdfast/base";
import { outsideError } from "../http/error-response.ts";
import { header, type IncomingMessage, type ServerResponse } from "../http/exchange.ts";
import { languageOf, messageIn } from "../http/language.ts";
import { xmlContentType, xmlDeclaration } from "../http/xml-text.ts";

/** The data of an answer. In XML, each key becomes an element. Undefined values are omitted. */
export type OcsValue =
  | string
  | number
  | boolean
  | null
  | readonly OcsValue[]
  | { readonly [key: string]: OcsValue | undefined };

/** The OCS status code for success in version 1. Version 2 uses HTTP's 200. */
const okCodeOfVersionOne = 100;
const notSignedInCode = 997;
/** Sends a successful response. */
export function sendOcs(response: ServerResponse, data: OcsValue): void {
  const statuscode = isVersionOne(response.req) ? okCodeOfVersionOne : 200;
  send(response, 200, { meta: { status: "ok", statuscode, message: "OK" }, data });
}

/**
 * Sends an error response. Unlike Nextcloud, Holdfast sets an HTTP error status even in OCS version 1, because an app
 * that probes a URL and receives 200 assumes that the feature exists.
 */
export function sendOcsError(response: ServerResponse, status: number, thrown: unknown): void {
  const statuscode = status === 401 ? notSignedInCode : status;
  const message = messageIn(languageOf(response.req), outsideError(thrown));
  send(response, status, { meta: { status: "failure", statuscode, message }, data: [] });
}

function isVersionOne({ url = "" }: IncomingMessage): boolean {
  return url.startsWith("/ocs/v1.php");
}

function wantsJson(request: IncomingMessage): boolean {
  const format = /[?&]format=([^&]*)/.exec(request.url ?? "")?.[1];
  return format === undefined ? /\bapplication\/json\b/i.test(header(request, "accept") ?? "") : format === "json";
}

function send(response: ServerResponse, status: number, ocs: OcsValue): void {
  const isJson = wantsJson(response.req);
  const text = isJson ? JSON.stringify({ ocs }) : `${xmlDeclaration}${elementOf("ocs", ocs)}\n`;
  response.writeHead(status, {
    "Content-Type": isJson ? "application/json; charset=utf-8" : xmlContentType,
    "Content-Length": Buffer.byteLength(text),
    "Cache-Control": "no-store",
  });
  response.end(text);
}

function elementOf(name: string, value: OcsValue | undefined): string {
  if (value === undefined) return "";
  const content = contentOf(value);
  return content === "" ? `<${name}/>` : `<${name}>${content}</${name}>`;
}

/** Formats the content of an XML element. As in PHP, true is written as "1" and false as an empty string. */
function contentOf(value: OcsValue): string {
  if (value === null || typeof value === "boolean") return value === true ? "1" : "";
  if (typeof value !== "object") return escapeXml(String(value));
  const isList = Array.isArray(value);
  return Object.entries(value)
    .map(([key, item]) => elementOf(isList ? "element" : key, item))
    .join("");
}
