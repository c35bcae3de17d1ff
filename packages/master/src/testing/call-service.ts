import type { ServedService } from "@holdfast/rpc";

type Handler = (
  request: unknown,
  context: { signal: AbortSignal; requestId: string; peer: string },
) => Promise<unknown>;

/**
 * Calls a unary method of a service without a network. `request` must be a complete message. Any error from the method
 * is passed on.
 */
export async function callService<T>(service: ServedService, method: string, request: object): Promise<T> {
  const handler = service.handlers[method] as Handler;
  return (await handler(request, { signal: new AbortController().signal, requestId: "t", peer: "" })) as T;
}
