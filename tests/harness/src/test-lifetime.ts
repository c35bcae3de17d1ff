import { inject, onTestFailed, onTestFinished } from "vitest";
import { signIn, signInAsNewUser, type EdgeClient } from "./edge-client.ts";
import type { Machine } from "./machine.ts";
import type { SharedClusterAddresses } from "./start-shared-cluster.ts";

/** Destroys a machine or a cluster when the current test ends, and prints its log if the test has failed. */
export function destroyAfterTest<Subject extends Pick<Machine, "log" | "destroy">>(subject: Subject): Subject {
  onTestFailed(() => void process.stdout.write(subject.log()));
  onTestFinished(() => subject.destroy());
  return subject;
}

/** The cluster that all process tests of a run can use. Tests must not stop it or change its settings. */
export interface SharedCluster extends SharedClusterAddresses {
  readonly admin: EdgeClient;
  /** A new, empty account. It has the password of `testUser`. */
  readonly user: EdgeClient;
}

/** Creates an account on the shared cluster, and signs in. It works only in the `process` project. */
export async function useSharedCluster(): Promise<SharedCluster> {
  const addresses = inject("sharedCluster");
  const admin = await signIn(addresses.origin);
  return { ...addresses, admin, user: await signInAsNewUser(admin) };
}
