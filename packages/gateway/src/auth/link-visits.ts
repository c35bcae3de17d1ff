import { create } from "@bufbuild/protobuf";
import {
  anonymousClient,
  encodeUtf8,
  HoldfastError,
  ignoringPrecondition,
  linkClient,
  linkGoneMessage,
  must,
  parseObject,
  toHex,
} from "@holdfast/base";
import { ResolveLinkRequestSchema, type ResolveLinkResponse } from "@holdfast/proto/master/v1/links";
import { ForgetAttemptsSchema } from "@holdfast/proto/master/v1/sign_in";
import type { Caller } from "../fs/caller.ts";
import type { RequestScope } from "../fs/ports.ts";
import { Requester } from "../fs/requester.ts";
import { addressAttempts, keysOf, type Attempt } from "./attempts.ts";
import type { SessionsDeps } from "./session-deps.ts";
import { isLinkTokenShaped, tokenSha256 } from "./token.ts";

/** How long a cookie stands for the password. */
const unlockedMs = 24 * 3_600_000;
/** Programs send the password with every request. A right one is checked again after this time. */
const rememberedMs = 10 * 60_000;
const rememberedMax = 1000;

/** What a request to a link's address brings. */
export interface VisitorRequest {
  readonly token: string;
  /** The value of the visitor's cookie. */
  readonly cookie: string | undefined;
  /** Empty = none. */
  readonly password: string;
  /** Replaces the name in the cookie. */
  readonly senderName?: string | undefined;
  /** Undefined if a proxy hides it. */
  readonly ip: string | undefined;
  readonly client: string;
  /** "begin": they get a cookie. "resume": they ask for a range, which may continue a download. */
  readonly intent?: "begin" | "resume" | undefined;
}

/** What a visitor's cookie holds, encrypted. */
interface Pass {
  readonly visitorId: number;
  readonly senderName: string;
  /** Of the password that they gave. */
  readonly passwordRevision: number;
  readonly unlockedUntilMs: number;
}

/** One request of a visitor to a link that works for them. */
export interface Visit {
  /** Nothing of it may be told while `caller` is undefined. */
  readonly link: ResolveLinkResponse;
  /** Undefined if they have not given the password. */
  readonly caller: Caller | undefined;
  /** Notes the visit at the masters. With `isTransfer` it takes a place if one is needed. Errors: notFound. */
  record(options: { readonly isTransfer: boolean }): Promise<void>;
  /** The value of the cookie with which they go on. */
  cookie(): Promise<string>;
}

type VisitsDeps = Pick<SessionsDeps, "masters" | "encryptor" | "hasher" | "attempts" | "pace" | "clock" | "random">;

/** Finds out who the visitor of a link is. Nothing about links is cached: the masters judge every request. */
export class LinkVisits {
  readonly #deps: VisitsDeps;
  /** Right passwords as hashes, by link and IP address; oldest first. */
  readonly #remembered = new Map<string, { readonly hash: string; readonly untilMs: number }>();

  constructor(deps: VisitsDeps) {
    this.#deps = deps;
  }

  /** Errors: notFound, unauthenticated (a wrong password), tooBusy (too many attempts), unavailable. */
  async open(request: VisitorRequest, scope: RequestScope): Promise<Visit> {
    const { masters, encryptor, clock, random } = this.#deps;
    const { token, ip = "", client } = request;
    if (!isLinkTokenShaped(token)) throw new HoldfastError("notFound", linkGoneMessage);
    const brought = await this.#readPass(request, scope);
    const originId = idOf(tokenSha256(`${token} ${ip} ${client}`));
    const knownOriginId = BigInt(request.ip === undefined ? 0 : originId);
    const { link, visitorId } = await this.#resolve(request, { brought, originId, knownOriginId }, scope);
    const { passwordRevision } = link;
    let unlockedUntilMs = brought?.passwordRevision === passwordRevision ? brought.unlockedUntilMs : 0;
    const isLocked = () => link.passwordHash !== "" && unlockedUntilMs <= clock.wallMs();
    if (isLocked() && request.password !== "") {
      await this.#requirePassword(link, request, scope);
      unlockedUntilMs = clock.wallMs() + unlockedMs;
    }
    const senderName = request.senderName ?? brought?.senderName ?? "";
    const pass: Pass = { visitorId, senderName, passwordRevision, unlockedUntilMs };
    const caller = isLocked() ? undefined : callerOf(link, pass, request.ip);
    return {
      link,
      caller,
      async record({ isTransfer }) {
        if (isTransfer ? link.isTransferRecorded : link.isVisitRecorded) return;
        const own = { ...scope, requestId: toHex(random.bytes(16)) };
        const { execute } = new Requester(masters, must(caller, "a visit begins after the password"), own);
        await execute("recordLinkVisit", { isTransfer, ip, client, originId: knownOriginId });
      },
      async cookie() {
        const sealed = await encryptor.encrypt(passPurpose(token), encodeUtf8(JSON.stringify(pass)), scope.signal);
        return Buffer.from(sealed).toString("base64url");
      },
    };
  }

  /**
   * Without a cookie, requests from one address and program are one visitor in the list of visits. Where a visitor has rights
   * of their own, a place or uploads, each request is a new one.
   */
  async #resolve(
    { token, intent }: VisitorRequest,
    who: { readonly brought: Pass | undefined; readonly originId: number; readonly knownOriginId: bigint },
    scope: RequestScope,
  ): Promise<{ readonly link: ResolveLinkResponse; readonly visitorId: number }> {
    const { masters, random } = this.#deps;
    const newId = () => idOf(random.bytes(6));
    const request = create(ResolveLinkRequestSchema, {
      tokenSha256: tokenSha256(token),
      visitorId: BigInt(who.brought?.visitorId ?? (intent === "begin" ? newId() : who.originId)),
      resumingOriginId: who.brought === undefined && intent === "resume" ? who.knownOriginId : 0n,
    });
    const link = await masters.queries.resolveLink(request, scope);
    const isStranger = link.visitorId === BigInt(who.originId) && (link.hasVisitorLimit || link.isUploadOnly);
    return { link, visitorId: isStranger ? newId() : Number(link.visitorId) };
  }

  async #readPass({ token, cookie }: VisitorRequest, { signal }: RequestScope): Promise<Pass | undefined> {
    if (cookie === undefined) return undefined;
    const clear = await this.#deps.encryptor
      .decrypt(passPurpose(token), Buffer.from(cookie, "base64url"), signal)
      .catch(ignoringPrecondition("NoUsableKey"));
    // Only a gateway can have encrypted it.
    return clear && (parseObject(Buffer.from(clear).toString("utf8")) as Pass | undefined);
  }

  /** Guesses are slowed as at sign-in, for the link and for the address. */
  async #requirePassword(link: ResolveLinkResponse, request: VisitorRequest, scope: RequestScope): Promise<void> {
    const { masters, hasher, attempts, pace, clock, random } = this.#deps;
    const { password, ip } = request;
    const key = `${link.linkId} ${ip}`;
    const hash = toHex(tokenSha256(`${link.passwordHash} ${password}`));
    const known = this.#remembered.get(key);
    if (known?.hash === hash && known.untilMs > clock.monotonicMs()) return;
    // Otherwise a neighbour of the visitor could try passwords against it without being slowed.
    this.#remembered.delete(key);
    const counted: readonly Attempt[] = [{ kind: "link", value: String(link.linkId) }, ...addressAttempts(ip)];
    await pace.take(ip === undefined ? key : anonymousClient(ip), () => attempts.admit(counted, scope.signal));
    if (!(await hasher.verify(password, link.passwordHash, linkClient(link.sharerId, link.linkId, ip))))
      throw new HoldfastError("unauthenticated", "This is not the link's password.");
    const value = create(ForgetAttemptsSchema, { keys: keysOf(counted) });
    const options = { signal: scope.signal, requestId: toHex(random.bytes(16)), actor: "sign-in" };
    await masters.execute({ case: "forgetAttempts", value }, options);
    this.#remembered.set(key, { hash, untilMs: clock.monotonicMs() + rememberedMs });
    const [oldest = ""] = this.#remembered.keys();
    if (this.#remembered.size > rememberedMax) this.#remembered.delete(oldest);
  }
}

function passPurpose(token: string): string {
  return `visit ${token}`;
}

/** A number from 1 to 2^48. */
function idOf(bytes: Uint8Array): number {
  return bytes.subarray(0, 6).reduce((id, byte) => id * 0x100 + byte, 0) + 1;
}

function callerOf(
  link: ResolveLinkResponse,
  { visitorId, senderName, passwordRevision }: Pass,
  ip: string | undefined,
): Caller {
  const { linkId, isUploadOnly, uploadBytesLeft } = link;
  const { entryId } = must(link.entry, "a link has an entry");
  const client = linkClient(link.sharerId, linkId, ip);
  return {
    userId: linkId,
    email: "",
    isAdmin: false,
    rootEntryId: entryId,
    access: { isApp: true, isReadOnly: !isUploadOnly, mayDeletePermanently: false, folderId: entryId },
    visitor: { visitorId: BigInt(visitorId), client, senderName, passwordRevision, isUploadOnly, uploadBytesLeft },
    confirmedAtMs: 0,
    lastUse: { atMs: 0, address: "" },
    tokenSha256: new Uint8Array(0),
    expiresAtMs: Infinity,
    idleMs: 0,
  };
}
