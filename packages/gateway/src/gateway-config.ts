import { stagedContentBytesMax, mebibyte, type Installation } from "@holdfast/base";
import type { FirstAccounts } from "./auth/first-accounts.ts";
import type { SignInPaceLimits } from "./auth/limits/sign-in-pace.ts";
import type { SessionCacheLimits } from "./auth/session-cache.ts";
import type { ChangeFeedLimits } from "./fs/feed/change-feed.ts";

/** The URLs that connect Holdfast and an office server. Neither has a trailing slash. */
export interface OfficeConfig {
  /** The URL at which browsers and gateways reach the office server. */
  readonly url: string;
  /** The URL at which the office server reaches Holdfast. It must be the same for all gateways. */
  readonly callbackUrl: string;
}

/** The gateway's configuration, which does not change while it runs. */
export interface GatewayConfig {
  /** The gateway's name, such as "gateway-1". The event log shows it as the actor of the gateway's own commands. */
  readonly name: string;
  /** host:port of every master. */
  readonly masterAddresses: readonly string[];
  /** SHA-256 of the authority's certificate, for join tokens. Undefined in a cluster without certificates. */
  readonly authorityFingerprint?: string | undefined;
  /** How the gateway was installed. The default is a checkout. */
  readonly installation?: Installation;
  /** The id of the cluster to connect to. If it is empty, any cluster is accepted. */
  readonly clusterId: string;
  readonly firstAccounts: FirstAccounts;
  /** The URL of the web app for links in messages, without a trailing slash. */
  readonly pageUrl: string;
  /** Whether `pageUrl` was set with `--public-url`. Otherwise it is only a guess at the URL that users open. */
  readonly hasPublicUrl: boolean;
  /** Undefined if no office server is configured. */
  readonly office?: OfficeConfig | undefined;
  /** Whether assistants can connect at `/mcp`. */
  readonly servesMcp: boolean;
  /** The domain that passkeys are bound to. If it is empty, the host at which the web app was opened is used. */
  readonly passkeyDomain: string;
  /** Files up to this size are staged, if the masters accept them. */
  readonly stagedBytesMax: number;
  /** Size of the parts of an upload; a multiple of the chunk size. */
  readonly partSizeBytes: number;
  /**
   * The segment size for files that arrive in a single request. A file above this size is stored in several segments.
   * The value is a multiple of the chunk size.
   */
  readonly segmentBytes: number;
  /** How often the masters are asked for packs that need compaction. */
  readonly compactionIntervalMs: number;
  /** Maximum memory for all uploads. */
  readonly uploadsHeldBytesMax: number;
  /** The memory of the machine or container. Messages name it when a preview does not fit. */
  readonly memoryLimitBytes: number;
  /**
   * The maximum number of uploads that may wait for memory. The same limit applies to downloads that wait for a slot.
   */
  readonly transfersWaitingMax: number;
  /**
   * How long an upload may wait for memory, or a download for a slot. It is shorter than a connection's idle timeout.
   */
  readonly transferWaitMsMax: number;
  /** The maximum number of downloads that read at the same time. */
  readonly downloadSlotsMax: number;
  /** Maximum memory for one download. */
  readonly downloadHeldBytesMax: number;
  /**
   * The total memory that downloads may use for reading ahead. When it is used up, downloads read one small piece at a
   * time.
   */
  readonly downloadsHeldBytesMax: number;
  /** The number of extractions of archives that the gateway runs at the same time. */
  readonly extractionsMax: number;
  readonly sessionCache: SessionCacheLimits;
  readonly signInPace: SignInPaceLimits;
  readonly changeFeed: ChangeFeedLimits;
  /** Version of Holdfast, shown by `WhoAmI`. */
  readonly version: string;
}

/** Default values. */
export const defaultGatewayConfig = {
  name: "gateway-1",
  clusterId: "",
  firstAccounts: { defaultUser: undefined, imported: [] },
  pageUrl: "http://127.0.0.1:8080",
  hasPublicUrl: false,
  servesMcp: true,
  passkeyDomain: "",
  stagedBytesMax: stagedContentBytesMax,
  partSizeBytes: 8 * mebibyte,
  segmentBytes: 128 * mebibyte,
  compactionIntervalMs: 10_000,
  uploadsHeldBytesMax: 256 * mebibyte,
  memoryLimitBytes: 2048 * mebibyte,
  transfersWaitingMax: 1024,
  transferWaitMsMax: 30_000,
  downloadSlotsMax: 192,
  downloadHeldBytesMax: 20 * mebibyte,
  downloadsHeldBytesMax: 160 * mebibyte,
  extractionsMax: 2,
  sessionCache: { freshMsMax: 10_000, staleMsMax: 30_000, sessionsMax: 10_000 },
  signInPace: { burstMax: 20, perSecond: 1 },
  changeFeed: { replayMessagesMax: 4096, behindMessagesMax: 1024, watchersMax: 1000, silenceMsMax: 15_000 },
  version: "holdfast",
} as const satisfies Omit<GatewayConfig, "masterAddresses">;
