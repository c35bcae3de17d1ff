import type { DescService } from "@bufbuild/protobuf";
import { ConnectError, createClient, type Client } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { errorKinds } from "@holdfast/base";
import { ErrorDetailSchema } from "@holdfast/proto/errors/v1/errors";
import type { AppPasswordRequest } from "../auth/app-passwords.ts";
import type { HttpGateway } from "./http-gateway.ts";

/** Returns a client that sends a session token or an app password, or no credential if that is undefined. */
export function clientOf<S extends DescService>(
  edge: HttpGateway,
  service: S,
  credential: string | undefined,
): Client<S> {
  const transport = createConnectTransport({
    baseUrl: edge.origin,
    httpVersion: "1.1",
    interceptors: [
      (next) => (request) => {
        if (credential !== undefined) request.header.set("Authorization", `Bearer ${credential}`);
        return next(request);
      },
    ],
  });
  return createClient(service, transport);
}

type AnyMethod = (request: object) => Promise<unknown> | AsyncIterable<unknown>;

/** Calls a method of any service. Returns "done" on success, or else the kind of error. */
export async function outcomeOf(client: object, method: string, request: object = {}): Promise<string> {
  const answer = (client as Record<string, AnyMethod>)[method]?.(request);
  try {
    if (answer !== undefined && Symbol.asyncIterator in answer) await answer[Symbol.asyncIterator]().next();
    else await answer;
    return "done";
  } catch (thrown) {
    return errorKindOf(thrown);
  }
}

/** Returns the kind of error that a method has thrown, or the whole error if it has no kind. */
export function errorKindOf(thrown: unknown): string {
  const detail = ConnectError.from(thrown).findDetails(ErrorDetailSchema)[0];
  return errorKinds[(detail?.kind ?? 0) - 1] ?? String(thrown);
}

/** Creates an app password for the gateway's test account. */
export async function makeAppPassword(edge: HttpGateway, request: Partial<AppPasswordRequest>): Promise<string> {
  const full = { isReadOnly: false, folderId: 0n, lifetimeMs: 0n, name: `test ${Math.random()}`, ...request };
  return edge.gateway.appPasswords.create(edge.caller, full, edge.scope());
}
