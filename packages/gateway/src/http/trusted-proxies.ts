import { BlockList, isIP } from "node:net";
import { HoldfastError } from "@holdfast/base";

/** An address from a forwarding header is truncated to this length, because the header can contain any text. */
const addressLengthMax = 64;

/** Where a request comes from, according to the connection and the trusted proxies. */
export interface RequestOrigin {
  /** IP address of the client. Undefined if an untrusted proxy on this machine hides it. */
  readonly clientAddress: string | undefined;
  /** A trusted proxy reports that the client uses TLS. */
  readonly isSecure: boolean;
  /** An untrusted proxy has sent forwarding headers. The administrator may have forgotten to configure it. */
  readonly isFromUntrustedProxy: boolean;
}

/** The information in a request about the proxies that it has passed through. The headers have not been verified. */
export interface ForwardingClaims {
  /** Address of the other end of the connection. */
  readonly peerAddress: string;
  readonly xForwardedFor: string | undefined;
  readonly xForwardedProto: string | undefined;
  readonly forwarded: string | undefined;
}

/**
 * Reads the client's address from the `X-Forwarded-*` and `Forwarded` headers, but only if a trusted proxy has sent
 * them.
 */
export class TrustedProxies {
  readonly #trusted = new BlockList();
  readonly #hasAny: boolean;

  /** Accepts addresses and networks such as "10.0.0.5", "10.0.0.0/8" and "::1". Errors: invalidArgument. */
  constructor(proxies: readonly string[]) {
    this.#hasAny = proxies.length > 0;
    for (const text of proxies) {
      const [, address = "", prefix] = /^([^/]+)(?:\/(\d+))?$/.exec(text) ?? [];
      const version = isIP(address);
      const addressBits = version === 4 ? 32 : 128;
      const bits = Number(prefix ?? addressBits);
      if (version === 0 || bits > addressBits) {
        throw new HoldfastError(
          "invalidArgument",
          `"${text}" is not an IP address or a network. Nothing was started. Set --trusted-proxies to a value such as 10.0.0.5 or 10.0.0.0/8.`,
        );
      }
      this.#trusted.addSubnet(address, bits, version === 4 ? "ipv4" : "ipv6");
    }
  }

  /** Follows the chain of proxies back from the gateway to the first address that is not a trusted proxy. */
  originOf(claims: ForwardingClaims): RequestOrigin {
    const peer = plainAddress(claims.peerAddress);
    if (!this.#isTrusted(peer)) {
      const isFromUntrustedProxy = claims.xForwardedFor !== undefined || claims.forwarded !== undefined;
      return { clientAddress: isLoopback(peer) ? undefined : peer, isSecure: false, isFromUntrustedProxy };
    }
    // A client can forge any header that the proxy does not set. All common proxies set X-Forwarded-For, so it takes
    // priority over Forwarded.
    const hops = claims.xForwardedFor?.split(",") ?? forwardedValues(claims.forwarded, "for");
    const protocol = claims.xForwardedProto ?? forwardedValues(claims.forwarded, "proto").at(-1);
    let clientAddress = peer;
    for (const hop of hops.reverse()) {
      if (!this.#isTrusted(clientAddress)) break;
      clientAddress = plainAddress(hop);
    }
    return {
      clientAddress: this.#isTrusted(clientAddress) && isLoopback(clientAddress) ? undefined : clientAddress,
      isSecure: protocol?.split(",").at(-1)?.trim().toLowerCase() === "https",
      isFromUntrustedProxy: false,
    };
  }

  #isTrusted(address: string): boolean {
    const version = this.#hasAny ? isIP(address) : 0;
    return version !== 0 && this.#trusted.check(address, version === 4 ? "ipv4" : "ipv6");
  }
}

/**
 * Returns the values of one `Forwarded` parameter for all proxies, with the nearest proxy last. Source: RFC 7239
 * section 4.
 */
function forwardedValues(header: string | undefined, name: string): string[] {
  const pairs = (header ?? "").matchAll(/(?:^|[;,])\s*([a-z]+)=("[^"]*"|[^;,\s]*)/gi);
  return [...pairs].flatMap(([, key = "", value = ""]) => (key.toLowerCase() === name ? [value] : []));
}

/** Removes quotes, brackets and port, and converts IPv4-mapped IPv6 addresses to IPv4. */
function plainAddress(text: string): string {
  const bare = text.trim().replaceAll('"', "");
  const inner = /^\[([^\]]+)\]/.exec(bare)?.[1] ?? (/^[^:]+:\d+$/.test(bare) ? bare.replace(/:\d+$/, "") : bare);
  return inner.replace(/^::ffff:(?=\d+\.)/i, "").slice(0, addressLengthMax);
}

function isLoopback(address: string): boolean {
  return address === "::1" || address.startsWith("127.");
}
