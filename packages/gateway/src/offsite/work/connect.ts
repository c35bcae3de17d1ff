import { fromBinary } from "@bufbuild/protobuf";
import { equalBytes, HoldfastError } from "@holdfast/base";
import {
  createRepository,
  hasRepository,
  openRepository,
  type Repository,
  type RepositoryOptions,
} from "@holdfast/offsite";
import { ConnectInputSchema } from "@holdfast/proto/offsite/v1/model";
import type { JobOrder } from "../job-order.ts";

/** An open repository, and whether the cluster may write to it. */
export interface Connection {
  readonly repository: Repository;
  readonly isReadOnly: boolean;
}

/**
 * Opens the repository of a new or changed target, or creates it if the job allows that and the location is empty.
 * Throws `precondition` if the location contains a repository for which the job has no key, `denied` if the backup key
 * is wrong, and the errors of the target.
 */
export async function connect(order: JobOrder, options: RepositoryOptions): Promise<Connection> {
  const { repositoryKey, backupKey, recipient, isReadOnly } = order;
  const { mayCreate, hasBackupKey } = fromBinary(ConnectInputSchema, order.job.input);
  if (!mayCreate) return { repository: await openRepository(options, { repositoryKey }), isReadOnly };
  if (hasBackupKey && backupKey === "")
    throw new HoldfastError("unavailable", "The leader changed while the target was being added. Try again.");
  if (hasBackupKey && (await hasRepository(options.target, options.signal))) {
    const repository = await openRepository(options, { backupKey });
    // Whoever knows another backup key can read the repository. An administrator's stolen session could otherwise have
    // all files sent to a repository that the thief has created.
    const isOwn = equalBytes(repository.key, repositoryKey) || (await containsKey(backupKey, recipient));
    return { repository, isReadOnly: !isOwn };
  }
  return {
    repository: await createRepository(options, { repositoryKey, backupRecipient: recipient }),
    isReadOnly: false,
  };
}

/** Lets the current backup key open a repository that is already open. It writes nothing if that key already does. */
export async function shareKey(options: RepositoryOptions, { key }: Repository, recipient: string): Promise<void> {
  await createRepository(options, { repositoryKey: key, backupRecipient: recipient });
}

/** Whether a key file, whose keys are well formed, contains the private half of a public key. */
async function containsKey(keyFile: string, recipient: string): Promise<boolean> {
  const { identityToRecipient } = await import("age-encryption");
  for (const identity of keyFile.match(/\bAGE-SECRET-KEY-[\w-]+/g) ?? [])
    if ((await identityToRecipient(identity)) === recipient) return true;
  return false;
}
