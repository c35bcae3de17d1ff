import { Code, ConnectError, createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { errorKindOfStatusCode, errorKinds, HoldfastError } from "@holdfast/base";
import { DriveService, SessionService } from "@holdfast/proto/drive/v1/drive";
import { basePath, pageMark } from "./base-path.ts";
import { ErrorDetailSchema } from "@holdfast/proto/errors/v1/errors";

let signedOutListener: () => void = () => undefined;

/** Registers a listener for the end of the session. */
export function onSignedOut(listener: () => void): void {
  signedOutListener = listener;
}

/** Also used by plain HTTP requests. */
export function reportSignedOut(): void {
  signedOutListener();
}

let askForPassword: () => Promise<boolean> = () => Promise.resolve(false);

/**
 * Registers what asks for the user's password when the server wants it again before a dangerous change. It returns
 * whether the right one was given; the call is then repeated.
 */
export function onPasswordNeeded(ask: () => Promise<boolean>): void {
  askForPassword = ask;
}

/** Converts a Connect error. */
export function fromConnect(thrown: unknown): HoldfastError {
  if (thrown instanceof HoldfastError) return thrown;
  const error = ConnectError.from(thrown);
  const detail = error.findDetails(ErrorDetailSchema)[0];
  const kind = detail === undefined ? undefined : errorKinds[detail.kind - 1];
  // `fetch` reports `Unknown` if the server cannot be reached.
  const nearest = error.code === Code.Unknown ? "unavailable" : errorKindOfStatusCode(error.code);
  return new HoldfastError(kind ?? nearest ?? "internal", detail?.message ?? error.rawMessage, {
    ...(detail === undefined ? {} : { requestId: detail.requestId }),
    cause: thrown,
  });
}

/**
 * Makes the unary calls of a client fail with `HoldfastError`, reports the end of the session, and asks for the password
 * if it is needed again. An interceptor cannot do this, because the library wraps its errors. Streams are not changed; their readers must call `fromConnect`.
 */
export function translated<Client extends object>(client: Client, isSessionService = false): Client {
  return new Proxy(client, {
    get(target, name, receiver) {
      const method: unknown = Reflect.get(target, name, receiver);
      if (typeof method !== "function") return method;
      return (...args: unknown[]): unknown => {
        const attempt = (): unknown => Reflect.apply(method, target, args);
        const answer = attempt();
        if (!(answer instanceof Promise)) return answer;
        return answer
          .catch(async (thrown: unknown) => {
            if (fromConnect(thrown).kind !== "passwordNeeded" || !(await askForPassword())) throw thrown;
            return attempt();
          })
          .catch((thrown: unknown) => fail(thrown, isSessionService));
      };
    },
  });
}

function fail(thrown: unknown, isSessionService: boolean): never {
  const error = fromConnect(thrown);
  if (error.kind === "unauthenticated" && !isSessionService) reportSignedOut();
  throw error;
}

/** All gateways of the cluster, as the last answer named them. */
export let gatewayUrls: readonly string[] = [];

/** Transport for all Connect calls. Streams must set `timeoutMs: 0`. */
export const transport = createConnectTransport({
  interceptors: [
    (next) => async (request) => {
      request.header.set(...pageMark);
      const response = await next(request);
      gatewayUrls = response.header.get("Holdfast-Gateways")?.split(" ") ?? gatewayUrls;
      return response;
    },
  ],
  baseUrl: `${location.origin}${basePath.slice(0, -1)}`,
  useBinaryFormat: true,
  defaultTimeoutMs: 15_000,
});

export const sessions = translated(createClient(SessionService, transport), true);
export const drive = translated(createClient(DriveService, transport));
