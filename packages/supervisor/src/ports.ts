import { randomInt } from "node:crypto";
import { createServer } from "node:net";
import { HoldfastError } from "@holdfast/base";
import type { ClusterSettings } from "./settings.ts";

/** Tries to listen on a port. Returns the port, or the system's error code. */
async function probePort(port: number, host: string): Promise<{ readonly port: number } | { readonly code: string }> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) => resolve({ code: error.code ?? "unknown" }));
    server.listen({ port, host, exclusive: true }, () => {
      const address = server.address();
      const bound = address !== null && typeof address === "object" ? address.port : port;
      server.close(() => resolve({ port: bound }));
    });
  });
}

/** Checks that the gateway's port is free. If it is not, throws a `precondition` error with advice for new users. */
export async function requirePort(port: number, host: string, flag = "--port"): Promise<void> {
  const probe = await probePort(port, host);
  if ("port" in probe) return;
  if (!(await isOwnAddress(host)))
    throw new HoldfastError(
      "precondition",
      `"${host}" is not an address of this machine. Nothing was started. Set --host to one of its addresses without a port, or to 0.0.0.0 for all of them.`,
    );
  const reasonByCode: Readonly<Record<string, string>> = {
    EADDRINUSE: "another application is listening on it",
    EACCES: "this user does not have permission to listen on it",
  };
  const reason = reasonByCode[probe.code] ?? probe.code;
  throw new HoldfastError(
    "precondition",
    `Port ${port} on ${host} cannot be used: ${reason}. Nothing was started. Choose another port with ${flag}.`,
  );
}

/**
 * Returns the S3 port, or 0 if S3 is off or its default port is unavailable. Throws `precondition` if an explicitly
 * requested port is unavailable.
 */
export async function chooseS3Port(
  { s3Port, port, httpPort, host }: Pick<ClusterSettings, "s3Port" | "port" | "httpPort" | "host">,
  isAskedFor: boolean,
): Promise<number> {
  if (s3Port === 0) return 0;
  const isUsedByGateway = s3Port === port || s3Port === httpPort;
  if (!isAskedFor) return !isUsedByGateway && "port" in (await probePort(s3Port, host)) ? s3Port : 0;
  if (isUsedByGateway) {
    const message = `S3 needs its own port, but the web app already uses ${s3Port}. Nothing was started. Choose another port with --s3-port.`;
    throw new HoldfastError("precondition", message);
  }
  await requirePort(s3Port, host, "--s3-port");
  return s3Port;
}

/** Whether this machine can listen on `host`. */
export async function isOwnAddress(host: string): Promise<boolean> {
  return "port" in (await probePort(0, host));
}

/** Checks that `host` is an address of this machine. Errors: `precondition`. */
export async function requireOwnAddress(host: string): Promise<void> {
  const probe = await probePort(0, host);
  if ("port" in probe) return;
  throw new HoldfastError(
    "precondition",
    `Holdfast cannot listen on ${host} (${probe.code}). Nothing was started. Set --advertise-host to an address of this machine that the other machines can reach.`,
  );
}

/**
 * Tries to listen on a port on each host in turn. Returns the port if it is free on all hosts, or else the first error
 * code.
 */
async function probeOnAll(port: number, hosts: readonly string[]): ReturnType<typeof probePort> {
  const [first = "127.0.0.1", ...others] = hosts;
  const found = await probePort(port, first);
  for (const host of others) {
    if (!("port" in found)) return found;
    const other = await probePort(found.port, host);
    if (!("port" in other)) return other;
  }
  return found;
}

/**
 * Random ports are chosen below the ranges that Linux, macOS and Windows use for outgoing connections. Otherwise, such
 * a connection could take one of the ports while Holdfast is stopped.
 */
const randomPorts = { first: 20_000, end: 32_768 };
const portMax = 65_535;
const anyPortTries = 20;
const portsAboveBase = 300;

/**
 * Chooses a free port for each name. It prefers the previous port, and otherwise searches upwards from `basePort` or at
 * random. Throws `precondition` if no port is free.
 */
export async function choosePorts(
  names: readonly string[],
  options: {
    readonly previous: Readonly<Record<string, number>>;
    readonly basePort: number | undefined;
    /** Ports of other processes, including stopped ones. */
    readonly taken?: readonly number[];
    /** The addresses on which the ports must be free. The default is the loopback address. */
    readonly hosts?: readonly string[];
  },
): Promise<Record<string, number>> {
  const chosen: Record<string, number> = {};
  const taken = new Set<number>(options.taken);
  const hosts = options.hosts ?? ["127.0.0.1"];
  const isKnownElsewhere = hosts.some((host) => host !== "127.0.0.1");
  for (const name of names) {
    const { basePort, previous } = options;
    const candidates =
      basePort === undefined ? anyPorts(previous[name], isKnownElsewhere) : portsFrom(basePort, name, previous);
    for (const candidate of candidates) {
      if (candidate !== 0 && taken.has(candidate)) continue;
      const probe = await probeOnAll(candidate, hosts);
      if (!("port" in probe) || taken.has(probe.port)) continue;
      chosen[name] = probe.port;
      taken.add(probe.port);
      break;
    }
    if (chosen[name] === undefined) {
      throw new HoldfastError("precondition", `No free port was found for ${name}. Nothing was started.`);
    }
  }
  return chosen;
}

/**
 * Returns the ports to try, in order. The previous port comes first, because other machines may know it. It is followed
 * by the ports from `basePort` upwards that no other process has used.
 */
function portsFrom(basePort: number, name: string, previous: Readonly<Record<string, number>>): number[] {
  const range = Array.from({ length: portsAboveBase }, (_, step) => basePort + step).filter((port) => port <= portMax);
  const used = Object.values(previous);
  return [...range.filter((port) => port === previous[name]), ...range.filter((port) => !used.includes(port))];
}

/**
 * Returns the ports to try, in order: the previous port, some random ports, and finally 0, which lets the system
 * choose. Older versions chose ports from the range used for outgoing connections. A previous port in that range is
 * kept only if other machines already know it.
 */
function anyPorts(previous: number | undefined, isKnownElsewhere: boolean): number[] {
  const isKept = previous !== undefined && (previous < randomPorts.end || isKnownElsewhere);
  const random = Array.from({ length: anyPortTries }, () => randomInt(randomPorts.first, randomPorts.end));
  return [...(isKept ? [previous] : []), ...random, 0];
}
