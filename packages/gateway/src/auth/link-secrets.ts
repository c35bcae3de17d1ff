import { create } from "@bufbuild/protobuf";
import {
  encodeUtf8,
  HoldfastError,
  ignoringPrecondition,
  linkPasswordCharacters,
  phrase,
  taskActors,
  type ClientId,
} from "@holdfast/base";
import { ListAllLinksRequestSchema, ResealLinkSchema, type SealedLink } from "@holdfast/proto/master/v1/links";
import { newRequestId } from "../fs/request-id.ts";
import { newLinkToken, tokenSha256 } from "./secrets/token.ts";
import type { SessionsDeps } from "./session-deps.ts";

const purpose = "link token";

type LinkSecretsDeps = Pick<SessionsDeps, "masters" | "encryptor" | "hasher" | "random">;

/** Converts the tokens and passwords of links to and from the forms in which the masters store them. */
export class LinkSecrets {
  readonly #deps: LinkSecretsDeps;

  constructor(deps: LinkSecretsDeps) {
    this.#deps = deps;
  }

  /**
   * Creates a token, and returns its hash for lookups and its ciphertext. Errors: precondition (the cluster has no
   * secret).
   */
  async newToken(
    signal: AbortSignal,
  ): Promise<{ readonly tokenSha256: Uint8Array; readonly encryptedToken: Uint8Array }> {
    const token = newLinkToken(this.#deps.random);
    const encryptedToken = await this.#deps.encryptor.encrypt(purpose, encodeUtf8(token), signal);
    return { tokenSha256: tokenSha256(token), encryptedToken };
  }

  /** Decrypts a link's token. Returns undefined if the cluster no longer has the key that encrypted it. */
  async tokenOf({ encryptedToken }: SealedLink, signal: AbortSignal): Promise<string | undefined> {
    const clear = await this.#deps.encryptor
      .decryptStored(purpose, encryptedToken, signal)
      .catch(ignoringPrecondition("NoUsableKey"));
    return clear && Buffer.from(clear).toString("utf8");
  }

  /**
   * Hashes a link's password. An empty string means that the link has no password, and produces an empty hash. Errors:
   * invalidArgument, tooBusy.
   */
  async hashPassword(password: string, client: ClientId): Promise<string> {
    if (password === "") return "";
    const { min, max } = linkPasswordCharacters;
    const { length } = Array.from(password);
    if (length >= min && length <= max) return this.#deps.hasher.hash(password, client);
    const message = phrase("The link password must have between {min} and {max} characters.", { min, max });
    throw new HoldfastError("invalidArgument", message);
  }

  /** Re-encrypts the tokens of all links with the newest encryption key. Errors: unavailable, cancelled. */
  async reencrypt(signal: AbortSignal): Promise<void> {
    const { masters, encryptor, random } = this.#deps;
    let cursor: Uint8Array = new Uint8Array(0);
    do {
      const page = await masters.queries.listAllLinks(create(ListAllLinksRequestSchema, { cursor }), { signal });
      for (const stored of page.links) {
        if (stored.link?.bucket !== undefined || (await encryptor.isCurrent(stored.encryptedToken, signal))) continue;
        const token = await this.tokenOf(stored, signal);
        if (token === undefined) continue;
        const encryptedToken = await encryptor.encrypt(purpose, encodeUtf8(token), signal);
        const value = create(ResealLinkSchema, { linkId: stored.link?.linkId ?? 0n, encryptedToken });
        const options = { requestId: newRequestId(random), signal, actor: taskActors.reencryption };
        await masters.execute({ case: "resealLink", value }, options);
      }
      ({ cursor } = page);
    } while (cursor.length > 0);
  }
}
