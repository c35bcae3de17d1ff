import { create } from "@bufbuild/protobuf";
import { brandingLimits, HoldfastError, logoTooLargeMessage, systemClient, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { ByteRange, Thumbnails } from "@holdfast/previews";
import { GetBrandingRequestSchema } from "@holdfast/proto/master/v1/branding";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import type { Timers } from "@holdfast/runtime";
import { sha256Of } from "../fs/limits/incoming-bytes.ts";
import type { Masters } from "../fs/ports.ts";
import { errorKindOf, type Branding } from "../messages/messages.ts";

/** The organisation's name and logo, with the URL at which the logo is served. */
export interface ShownBranding extends Branding {
  /** A hash of the logo, or an empty string if there is none. */
  readonly logoVersion: string;
  /** The logo's URL relative to the web app, or an empty string. The URL changes whenever the logo changes. */
  readonly logoPath: string;
}

interface StoredBrandingDeps {
  readonly masters: Masters;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly thumbnails?: Thumbnails | undefined;
  /** Aborts when the gateway stops. */
  readonly signal: AbortSignal;
}

const noBranding: ShownBranding = { name: "", logoPng: new Uint8Array(0), logoVersion: "", logoPath: "" };
/** Pages and e-mails wait at most this long for the masters, so that the sign-in page also loads during an outage. */
const waitMsMax = 500;

/** Caches the organisation's name and logo. They are read when the gateway starts, and again after each change. */
export class StoredBranding {
  readonly #deps: StoredBrandingDeps;
  #known = noBranding;
  /** The read that makes `#known` current. It is undefined if the masters must be asked again. */
  #reading: Promise<void> | undefined;
  #isCurrent = false;

  constructor(deps: StoredBrandingDeps) {
    this.#deps = deps;
  }

  /** Handles a message from the change feed. The branding is read ahead, so that pages and e-mails need not wait. */
  onChange({ isReset, changes }: WatchResponse): void {
    if (isReset || changes.some(({ change }) => change.case === "branding")) this.markOutdated();
    this.#reading ??= this.#refresh();
  }

  /** Makes the next call of `current` ask the masters. */
  markOutdated(): void {
    this.#reading = undefined;
    this.#isCurrent = false;
  }

  /** Returns the branding, or the last known branding if the masters do not answer quickly. It never rejects. */
  async current(): Promise<ShownBranding> {
    if (this.#isCurrent) return this.#known;
    const timeout = Promise.withResolvers<void>();
    const timer = this.#deps.timers.after(waitMsMax, timeout.resolve);
    await Promise.race([(this.#reading ??= this.#refresh()), timeout.promise]);
    timer.cancel();
    return this.#known;
  }

  /** Reads the branding from the masters. Errors: unavailable. */
  async read(signal: AbortSignal): Promise<ShownBranding> {
    const query = this.#deps.masters.queries.getBranding(create(GetBrandingRequestSchema), { signal });
    const { name, logoPng } = await query;
    if (logoPng.length === 0) return { ...noBranding, name };
    const logoVersion = hashOf(logoPng).slice(0, 16);
    return { name, logoPng, logoVersion, logoPath: `api/v1/logo?v=${logoVersion}` };
  }

  #refresh(): Promise<void> {
    const { signal, logger } = this.#deps;
    const reading: Promise<void> = this.read(signal).then(
      (branding) => {
        // A change may have been reported during the read.
        if (this.#reading !== reading) return;
        this.#known = branding;
        this.#isCurrent = true;
      },
      (thrown: unknown) => {
        if (this.#reading === reading) this.markOutdated();
        if (!signal.aborted) logger.info("gateway.branding_not_read", { kind: errorKindOf(thrown) });
      },
    );
    return reading;
  }

  /**
   * Converts an uploaded logo to the PNG that is stored. A preview worker does this, so the gateway never parses the
   * file, and an SVG's scripts never reach a browser. Errors: invalidArgument, precondition, tooBusy.
   */
  async renderLogo(upload: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    const { thumbnails } = this.#deps;
    if (upload.length > brandingLimits.uploadBytesMax) throw new HoldfastError("invalidArgument", logoTooLargeMessage);
    if (thumbnails === undefined)
      throw new HoldfastError(
        "precondition",
        "This gateway cannot process images, because its thumbnails are turned off. Nothing was changed. Upload the logo through another gateway.",
      );
    const source = {
      contentKey: hashOf(upload),
      origin: undefined,
      owner: "branding",
      client: systemClient,
      name: "logo",
      sizeBytes: upload.length,
      async *read({ offsetBytes, lengthBytes }: ByteRange) {
        yield upload.subarray(offsetBytes, offsetBytes + lengthBytes);
      },
    };
    const outcome = await thumbnails.get(source, "logo", signal);
    if (outcome.kind === "made") return outcome.bytes;
    throw new HoldfastError(
      "invalidArgument",
      "The logo could not be read as an image, or it is blank. Nothing was changed. Choose a PNG, JPEG, WebP or SVG file. If an SVG file is refused, export it as PNG.",
    );
  }
}

function hashOf(bytes: Uint8Array): string {
  return toHex(sha256Of(bytes));
}
