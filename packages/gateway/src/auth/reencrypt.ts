import { create } from "@bufbuild/protobuf";
import { isFailedPrecondition, isHoldfastError, taskActors } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { GetAuthenticatorRequestSchema, ResealAuthenticatorSchema } from "@holdfast/proto/master/v1/sign_in";
import { ListUsersRequestSchema } from "@holdfast/proto/master/v1/users";
import { newRequestId } from "../fs/request-id.ts";
import { seedPurpose } from "./secrets/authenticator-code.ts";
import type { SessionsDeps } from "./session-deps.ts";

type ReencryptDeps = Pick<SessionsDeps, "masters" | "encryptor" | "random"> & { readonly logger: Logger };

/**
 * Re-encrypts all authenticator app seeds with the newest encryption key, so that older keys can be retired. The
 * operation can safely be interrupted, repeated, or run on several gateways at once. Errors: unavailable, cancelled.
 */
export async function reencryptSeeds(deps: ReencryptDeps, signal: AbortSignal): Promise<void> {
  const { users } = await deps.masters.queries.listUsers(create(ListUsersRequestSchema), { signal });
  const counts = { resealedCount: 0, unreadableCount: 0 };
  for (const { userId } of users.filter(({ hasAuthenticator }) => hasAuthenticator)) {
    try {
      if (await reencryptSeed(deps, userId, signal)) counts.resealedCount++;
    } catch (thrown) {
      if (isFailedPrecondition(thrown, "NoUsableKey")) counts.unreadableCount++;
      else if (!isHoldfastError(thrown, "notFound")) throw thrown;
    }
  }
  deps.logger[counts.unreadableCount > 0 ? "warn" : "info"]("gateway.seeds_checked", counts);
}

/** Re-encrypts one seed. Returns false if it was already encrypted with the newest key. */
async function reencryptSeed(
  { masters, encryptor, random }: ReencryptDeps,
  userId: bigint,
  signal: AbortSignal,
): Promise<boolean> {
  const request = create(GetAuthenticatorRequestSchema, { userId });
  const { encryptedSeed: formerEncryptedSeed } = await masters.queries.getAuthenticator(request, { signal });
  if (await encryptor.isCurrent(formerEncryptedSeed, signal)) return false;
  const seed = await encryptor.decryptStored(seedPurpose, formerEncryptedSeed, signal);
  const encryptedSeed = await encryptor.encrypt(seedPurpose, seed, signal);
  const value = create(ResealAuthenticatorSchema, { userId, formerEncryptedSeed, encryptedSeed });
  const requestId = newRequestId(random);
  await masters.execute({ case: "resealAuthenticator", value }, { requestId, signal, actor: taskActors.reencryption });
  return true;
}
