/** The tasks of the Kubernetes guides. Each function throws if the result is not what the guide promises. */
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { SessionService } from "@holdfast/proto/drive/v1/drive";
import { type GetOverviewResponse, OverviewService } from "@holdfast/proto/machines/v1/machines";
import { type EdgeClient, signIn, testUser, waitFor } from "@holdfast/tests-harness";
import { imageRepository, type Installation, newBuild, repository } from "./installation.ts";

const settleTimeoutMs = 300_000;
const helmInstall = "helm install holdfast deploy/helm/holdfast --values values.yaml --wait --timeout 30m";
/** The wait of kubectl 1.34.3 has hung in this test, so the next step waits instead. */
const deletePods = "kubectl delete pod --selector app.kubernetes.io/instance=holdfast --wait=false";
const rolloutStatus = "kubectl rollout status statefulset/holdfast";

/** Installs the chart in a namespace that enforces the restricted Pod Security Standard, and creates the first account. */
export async function install(site: Installation): Promise<void> {
  // Five pods must fit on the one node of a small machine.
  const resources = { requests: { cpu: "200m", memory: "256Mi" } };
  await site.setValues({ image: { repository: imageRepository, tag: "old" }, resources, podAntiAffinity: "preferred" });
  await site.follow("kubectl create namespace holdfast", "kubectl config set-context --current --namespace holdfast");
  await site.run("kubectl label namespace holdfast pod-security.kubernetes.io/enforce=restricted");
  const options = "--set ingress.enabled=true,ingress.host=a.test,ingress.s3Host=b.test";
  await site.run(
    `helm template other deploy/helm/holdfast --values values.yaml ${options} | kubectl create --dry-run=server -f -`,
  );
  await site.follow(helmInstall);
  await site.run("kubectl wait --for condition=complete job --all --timeout 5m");
  const link = new URL(await site.follow("kubectl exec holdfast-0 -- cat /data/run/setup-url"));
  const transport = createConnectTransport({ baseUrl: await site.serviceOrigin(), httpVersion: "1.1" });
  await createClient(SessionService, transport).setUp({ ...testUser, token: link.searchParams.get("token") ?? "" });
  assert.match(await site.follow("kubectl exec holdfast-0 -- cat /data/backup.key"), /AGE-SECRET-KEY/);
  await site.follow("kubectl exec holdfast-0 -- rm /data/backup.key");
}

/** Upgrades to the second image. The upgrade must not start a Job that could create another cluster. */
export async function upgrade(site: Installation): Promise<void> {
  await site.upgrade({ image: { repository: imageRepository, tag: "new" } });
  assert.equal(await site.run("kubectl get jobs --output name"), "");
  for (const { status } of await site.pods()) {
    const { origin, token } = await signIn(`http://${status.podIP}:8080`);
    const sessions = createClient(SessionService, createConnectTransport({ baseUrl: origin, httpVersion: "1.1" }));
    const { version } = await sessions.whoAmI({}, { headers: { Authorization: `Bearer ${token}` } });
    assert.ok(version.includes(newBuild), `${origin} still runs ${version}`);
  }
}

/** Evicts one pod as `kubectl drain` does, and checks that the disruption budget protects the next one. */
export async function evictTwo(site: Installation): Promise<void> {
  const evict = (name: string): Promise<string> =>
    site.run(
      `kubectl create --raw /api/v1/namespaces/holdfast/pods/${name}/eviction -f -`,
      JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name } }),
    );
  const uid = "kubectl get pod holdfast-0 --ignore-not-found --output jsonpath={.metadata.uid}";
  const before = await site.run(uid);
  await evict("holdfast-0");
  await assert.rejects(evict("holdfast-1"), /disruption budget/);
  await waitFor("a new holdfast-0", async () => ![before, ""].includes(await site.run(uid)), settleTimeoutMs);
  await site.follow(rolloutStatus);
}

/** Deletes all pods at once. They return with new IP addresses. */
export async function deleteAllPods(site: Installation): Promise<void> {
  const uids = async () => (await site.pods()).map(({ metadata }) => metadata.uid);
  const before = await uids();
  await site.follow(deletePods);
  const areReplaced = async () => (await uids()).filter((uid) => !before.includes(uid)).length === before.length;
  await waitFor("new pods", areReplaced, settleTimeoutMs);
  await site.follow(rolloutStatus);
}

/** Gives each pod an empty volume in turn. It waits only for readiness, as an operator or a script would. */
export async function emptyEachVolume(site: Installation): Promise<void> {
  for (const number of [0, 1, 2]) {
    await emptyVolume(site, number);
    await site.follow(rolloutStatus);
  }
}

async function emptyVolume(site: Installation, number: number): Promise<void> {
  await site.follow(`kubectl delete pvc data-holdfast-${number} --wait=false`, `kubectl delete pod holdfast-${number}`);
}

/** Removes the machine with the highest number. */
export async function removeMachine(site: Installation, number: number): Promise<void> {
  await site.signInInPod();
  await site.follow(`kubectl exec holdfast-0 -- holdfast admin node drain holdfast-${number} --wait`);
  await site.upgrade({ replicaCount: number });
  await site.follow(
    `kubectl wait --for delete pod/holdfast-${number} --timeout 2m`,
    `kubectl exec holdfast-0 -- holdfast admin machine rm holdfast-${number} --yes`,
    `kubectl delete pvc data-holdfast-${number}`,
  );
}

/** Checks that a change of the volumes is refused with advice, and follows that advice. */
export async function changeVolumeSize(site: Installation): Promise<void> {
  await assert.rejects(site.upgrade({ persistence: { size: "1Ti" } }), /Enlarge the volumes/);
  await site.follow("kubectl delete statefulset holdfast --cascade=orphan");
  await site.upgrade({});
}

/** Uninstalls the chart, and installs it again over the volumes and the secret that were kept. */
export async function reinstall(site: Installation): Promise<void> {
  const readSecret = "kubectl get secret holdfast-join --output jsonpath={.data}";
  const secret = await site.run(readSecret);
  await site.follow("helm uninstall holdfast --wait");
  await waitFor("the pods to end", async () => (await site.pods()).length === 0, settleTimeoutMs);
  await site.follow(helmInstall);
  assert.equal(await site.run(readSecret), secret);
}

/** Loses two of three volumes at once, and recovers the cluster in maintenance mode. */
export async function recoverFromOneMaster(site: Installation): Promise<void> {
  await Promise.all([emptyVolume(site, 1), emptyVolume(site, 2)]);
  const hasExplained = async () => /lost the majority/.test(await site.run("kubectl logs holdfast-0"));
  await waitFor("the explanation in the survivor's log", hasExplained, settleTimeoutMs);
  const helmUpgrade = "helm upgrade holdfast deploy/helm/holdfast --values values.yaml";
  await site.follow(`${helmUpgrade} --set maintenanceMode=true`, deletePods, rolloutStatus);
  const folder = /^master-\d+$/m.exec(await site.follow("kubectl exec holdfast-0 -- ls /data"))?.[0];
  await site.follow(`kubectl exec holdfast-0 -- holdfast master recover --data /data/${folder} --yes`);
  await site.follow(helmUpgrade, deletePods, rolloutStatus);
}

/** Checks that every pod serves a thumbnail and finds a word inside a file, with its own workers and index. */
export async function checkPreviewsAndSearch(site: Installation, label: string): Promise<void> {
  const picture = await readFile(path.join(repository, "packages/previews/testdata/layers.psd"));
  for (const [position, { metadata, status }] of (await site.pods()).entries()) {
    const client = await signIn(`http://${status.podIP}:8080`);
    const name = `${label}-${position}`;
    const stored = await client.put(`${name}.psd`, Buffer.concat([picture, Buffer.from(name)]));
    const { entryId } = (await stored.json()) as { readonly entryId: string };
    await waitFor(`a thumbnail from ${metadata.name}`, async () => {
      const headers = { Authorization: `Bearer ${client.token}` };
      const response = await fetch(`${client.origin}/api/v1/files/${entryId}/thumbnail`, { headers });
      return (await response.text()).includes("WEBP");
    });
    assert.equal((await client.put(`${name}.txt`, Buffer.from("The marmalade is in the pantry."))).status, 201);
    const isFound = async () =>
      (await client.drive.search({ text: "marmalade" })).entries.some(({ entry }) => entry?.name === `${name}.txt`);
    await waitFor(`a search result from ${metadata.name}`, isFound, settleTimeoutMs);
  }
}

/** Waits until the cluster consists of exactly the pods, has three masters, and has nothing to repair or warn about. */
export async function untilHealthy(site: Installation, { origin, token }: EdgeClient): Promise<void> {
  const names = (await site.pods()).map(({ metadata }) => metadata.name).sort();
  const overviews = createClient(OverviewService, createConnectTransport({ baseUrl: origin, httpVersion: "1.1" }));
  const options = { headers: { Authorization: `Bearer ${token}` }, timeoutMs: 10_000 };
  let faults: readonly string[] = [];
  const isHealthy = async (): Promise<boolean> => {
    faults = await overviews.getOverview({ withStatus: true }, options).then(
      (overview) => faultsOf(overview, names),
      (error: Error) => [error.message],
    );
    return faults.length === 0;
  };
  await waitFor("a healthy cluster", isHealthy, settleTimeoutMs).catch((cause: unknown) => {
    throw new Error(`The cluster did not become healthy: ${faults.join("; ")}`, { cause });
  });
}

function faultsOf({ machines, problems, tolerance, status }: GetOverviewResponse, podNames: readonly string[]) {
  const names = machines.map(({ name }) => name).sort();
  return [
    ...(names.join() === podNames.join() ? [] : [`the machines are ${names.join()}`]),
    ...(status?.masters.length === 3 ? [] : [`there are ${status?.masters.length} masters`]),
    ...(status?.chunks?.under === 0n && status.chunks.missing === 0n ? [] : ["chunks lack replicas"]),
    ...(tolerance?.canLoseAny === true ? [] : [tolerance?.sentence ?? "the tolerance is unknown"]),
    ...problems.filter(({ severity }) => severity !== "notice").map(({ title }) => title),
  ];
}
