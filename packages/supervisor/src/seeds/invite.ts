import { readFile } from "node:fs/promises";
import path from "node:path";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { dataFolderNames, ignoreMissingFile, isHoldfastError } from "@holdfast/base";
import type { Invitation, SeedResponseSchema } from "@holdfast/proto/seeds/v1/seeds";
import { fingerprintOf } from "@holdfast/trust";
import { openLeaderLink } from "../leader-link.ts";
import { readMachineState } from "../machine/machine-file.ts";

/**
 * Has the leader issue a join token for a machine that has proved that it knows the secret of the seeds. Returns the
 * fields of the response that describe the outcome. The new machine gets no keys here: it receives those that its roles
 * need from the leader, once it appears in the list of machines.
 */
export async function invite(
  dataPath: string,
  masterAddresses: readonly string[],
  { tokenSha256, name }: Invitation,
): Promise<Pick<MessageInitShape<typeof SeedResponseSchema>, "authorityFingerprint" | "refusal" | "isLeaderMissing">> {
  const read = (file: string) => readFile(path.join(dataPath, file), "utf8").catch(ignoreMissingFile);
  const [state, authority, joinSecret] = [
    await readMachineState(dataPath),
    await read(dataFolderNames.authorityCertificate),
    await read(dataFolderNames.joinSecret),
  ];
  if (state === undefined || authority === undefined || joinSecret === undefined || masterAddresses.length === 0)
    return { refusal: "It is still starting, or has neither the master nor the gateway role." };
  const link = openLeaderLink(authority, state.secret, () => masterAddresses);
  try {
    await link.invite({ credential: joinSecret.trim(), tokenSha256, name });
    return { authorityFingerprint: fingerprintOf(authority) };
  } catch (error) {
    if (!isHoldfastError(error)) throw error;
    const isLeaderMissing = ["unavailable", "notLeader", "deadline"].includes(error.kind);
    return { isLeaderMissing, refusal: isLeaderMissing ? "The cluster has no leader at the moment." : error.message };
  } finally {
    await link.close();
  }
}
