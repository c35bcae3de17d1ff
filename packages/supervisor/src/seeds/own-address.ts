/** Finds out which of the seeds this machine is, and the address that it advertises. */
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { HoldfastError, ignoreSystemError, listWords, splitAddress } from "@holdfast/base";
import { addressTowards } from "../machine/resolve-settings.ts";
import { isOwnAddress, requireOwnAddress } from "../ports.ts";

/** A container's name can take this long to get a DNS entry, or to lose the entry with its previous IP address. */
const resolveTimeoutMs = 60_000;
const pollMs = 500;

export interface Waiting {
  /** Called with the reason for the wait, possibly many times. */
  readonly onWaiting: (reason: string) => void;
  readonly signal: AbortSignal;
}

export interface OwnAddress {
  readonly host: string;
  /** This machine's entry among the seeds; empty if it is not a seed. */
  readonly seed: string;
}

/** Waits before the next attempt. Throws `cancelled` if Holdfast has to stop. */
export async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await delay(ms, undefined, { signal }).catch((cause: unknown) => {
    throw new HoldfastError("cancelled", "Holdfast was stopped before it was ready. Your data is safe.", { cause });
  });
}

/** Waits up to a minute until a DNS name resolves to this machine. Errors: `precondition`, `cancelled`. */
export async function untilOwnAddress(host: string, { onWaiting, signal }: Waiting): Promise<void> {
  const untilMs = performance.now() + resolveTimeoutMs;
  while (isIP(host) === 0 && !(await isOwnAddress(host)) && performance.now() < untilMs) {
    onWaiting(`Waiting for the name ${host} to resolve to an address of this machine.`);
    await pause(pollMs, signal);
  }
  await requireOwnAddress(host);
}

/**
 * Chooses the address to advertise: `givenHost`, or else the seed that refers to this machine, or else the address that
 * it had before or that routes to the seeds. Errors: `precondition`, `unavailable`, `cancelled`.
 */
export async function findOwnAddress(
  seeds: readonly string[],
  { givenHost, storedHost }: { readonly givenHost: string | undefined; readonly storedHost: string | undefined },
  waiting: Waiting,
): Promise<OwnAddress> {
  const hosts = seeds.map((seed) => splitAddress(seed).host);
  const host = givenHost ?? hosts.find((each) => each === storedHost) ?? (await chooseHost(seeds, storedHost, waiting));
  await untilOwnAddress(host, waiting);
  const [ownIp, ...ips] = await Promise.all([host, ...hosts].map(ipOf));
  if (isIP(host) === 0 && isLoopback(ownIp) && ips.some((ip) => ip !== undefined && !isLoopback(ip)))
    throw new HoldfastError(
      "precondition",
      `On this machine, the name ${host} resolves to ${ownIp}, which the other machines cannot reach. Nothing was started. Correct its line in /etc/hosts, or use IP addresses in --seeds.`,
    );
  const own = seeds.filter(
    (_seed, at) => hosts[at] === host.toLowerCase() || (ownIp !== undefined && ips[at] === ownIp),
  );
  if (own.length <= 1) return { host, seed: own[0] ?? "" };
  throw new HoldfastError(
    "precondition",
    `The seeds ${listWords(own)} all have this machine's address. Nothing was started. Each seed needs its own address.`,
  );
}

async function chooseHost(seeds: readonly string[], storedHost: string | undefined, waiting: Waiting): Promise<string> {
  const hosts = [...new Set(seeds.map((seed) => splitAddress(seed).host))];
  const untilMs = performance.now() + resolveTimeoutMs;
  for (;;) {
    const areOwn = await Promise.all(hosts.map(isOwnAddress));
    const own = hosts.filter((_host, at) => areOwn[at]);
    const [only] = own;
    if (only !== undefined && own.length === 1) return only;
    if (storedHost !== undefined && storedHost !== "127.0.0.1" && (await isOwnAddress(storedHost))) return storedHost;
    if (own.length > 1)
      throw new HoldfastError(
        "precondition",
        `The seeds ${listWords(own)} are all addresses of this machine. Nothing was started. Choose one with --advertise-host.`,
      );
    // A name that does not resolve yet may be this machine's own name.
    const ips = await Promise.all(hosts.map(ipOf));
    const unresolved = hosts.filter((_host, at) => ips[at] === undefined);
    if (unresolved.length === 0 || performance.now() > untilMs) return addressTowards(seeds);
    waiting.onWaiting(`Waiting for DNS to resolve ${listWords(unresolved)}.`);
    await pause(pollMs, waiting.signal);
  }
}

/** Returns the IP address of a host, or undefined if its name does not resolve. */
async function ipOf(host: string): Promise<string | undefined> {
  return (await lookup(host).catch(ignoreSystemError))?.address;
}

function isLoopback(ip: string | undefined): boolean {
  return ip === "::1" || ip?.startsWith("127.") === true;
}
