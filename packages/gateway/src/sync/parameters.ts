import { HoldfastError, parseObject } from "@holdfast/base";
import { header, readBodyText, type Exchange } from "../http/exchange.ts";

const bodyBytesMax = 16 * 1024;

/** A request's parameters, which apps send in the address, as a form or as JSON. Errors: invalidArgument, tooLarge. */
export async function readParameters(exchange: Exchange): Promise<ReadonlyMap<string, string>> {
  const { request, url } = exchange;
  const text = await readBodyText(exchange, bodyBytesMax, "The request's parameters are too long.");
  const isJson = text !== "" && /\bjson\b/i.test(header(request, "content-type") ?? "");
  const fields = isJson ? parseObject(text) : Object.fromEntries(new URLSearchParams(text));
  if (fields === undefined) throw new HoldfastError("invalidArgument", "The body is no JSON object.");
  const inBody = Object.entries(fields)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => [name, typeof value === "string" ? value : JSON.stringify(value)] as const);
  return new Map([...url.searchParams, ...inBody]);
}

/** Whether a parameter has one of the values with which apps write "true". */
export function isTrue(text: string | undefined): boolean {
  return text === "true" || text === "1";
}
