import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { createServer as createHttpsServer, type ServerOptions } from "node:https";
import { ignoreSystemError, splitAddress } from "@holdfast/base";
import { createSiteAuthority, issueSiteCertificate } from "@holdfast/trust";

const timeoutMs = 5000;

/**
 * Answers every request at the gateway's address, including `/readyz`, with 503 and the reason. Returns undefined if the
 * address is empty or unavailable, which the start reports later.
 */
export async function answerWhileLocked(
  address: string,
  { usesHttps }: { readonly usesHttps: boolean },
  reasonOf: () => string,
): Promise<AsyncDisposable | undefined> {
  if (address === "") return undefined;
  const answer: RequestListener = (_request, response) => {
    const headers = { "Content-Type": "text/plain; charset=utf-8", "Retry-After": "5", "Cache-Control": "no-store" };
    response.writeHead(503, { ...headers, Connection: "close" }).end(`${reasonOf()}\n`);
  };
  const limits = { requestTimeout: timeoutMs, headersTimeout: timeoutMs };
  const server = usesHttps ? createHttpsServer({ ...limits, ...temporaryTls() }, answer) : createServer(limits, answer);
  server.maxConnections = 256;
  if ((await once(server.listen(splitAddress(address)), "listening").catch(ignoreSystemError)) === undefined)
    return undefined;
  return {
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
      await once(server, "close");
    },
  };
}

/**
 * The gateway's certificate is locked too, so this uses one that nobody trusts. Health checks connect to an IP address
 * and do not verify it. Clients that ask for a host name are disconnected, so that users are never invited to accept it.
 */
function temporaryTls(): ServerOptions {
  const hosts = ["locked.invalid"];
  const { certificate, key } = issueSiteCertificate(createSiteAuthority(hosts, Date.now()), hosts, Date.now());
  return {
    cert: certificate,
    key,
    handshakeTimeout: timeoutMs,
    SNICallback: (_name, done) => done(new Error("The gateway's certificate is locked.")),
  };
}
