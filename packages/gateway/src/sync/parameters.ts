import { HoldfastError, parseObject } from "@holdfast/base";
import { header, readBodyText, type Exchange } from "../http/exchange.ts";

const bodyBytesMax = 16 * 1024;

/**
 * Reads a request's parameters, which apps send in the URL, as a form or as JSON. Errors: invalidArgument, tooLarge.
 */
export async function readParameters(exchange: Exchange): Promise<ReadonlyMap<string, string>> {
  const { request, url } = exchange;
  const text = await readBodyText(exchange, bodyBytesMax, "The request's parameters are too long.");
  const isJson = text !== "" && /\bjson\b/i.test(header(request, "content-type") ?? "");
  const fields = isJson ? parseObject(text) : Object.fromEntries(new URLSearchParams(text));
  if (fields === undefined) throw new HoldfastError("invalidArgument", "The request body must be a JSON object.");
  const inBody = Object.entries(fields)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => [name, typeof value === "string" ? value : JSON.stringify(value)] as const);
  return new Map([...url.searchParams, ...inBody]);
}

/** Whether a parameter is "true" or "1", the two ways in which apps write a true value. */
export function isTrue(text: string | undefined): boolean {
  return text === "true" || text === "1";
}
