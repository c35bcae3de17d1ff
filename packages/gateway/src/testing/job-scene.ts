import { create } from "@bufbuild/protobuf";
import { HoldfastError, minuteMs, must, roles } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { ExtractionState } from "@holdfast/proto/extraction/v1/model";
import { JobKind, JobState } from "@holdfast/proto/offsite/v1/model";
import { SubscriptionSchema } from "@holdfast/proto/webhooks/v1/model";
import { followRealTime } from "@holdfast/runtime/sim";
import { tarOf } from "../../../previews/src/testing/tar-archives.ts";
import { once } from "../fs/limits/incoming-bytes.ts";
import type { Message } from "../messages/messages.ts";
import { readAuditLog } from "./audit-log.ts";
import { apiOf, storeFile } from "./calls.ts";
import type { MemoryDirectory } from "./memory-directory.ts";
import type { MemoryProvider } from "./memory-provider.ts";
import { startSimulatedGateway } from "./simulated-gateway.ts";
import { createBackupKey, SimulatedOffsite } from "./simulated-offsite.ts";
// A gateway loads this module on first use, and simulated time does not wait for the disk.
import "../extraction/run-extraction.ts";

/** Makes the first caller of `pass` wait until `open` is called. */
class Gate {
  readonly #opened = Promise.withResolvers<void>();
  readonly open = this.#opened.resolve;
  isReached = false;

  async pass(): Promise<void> {
    if (this.isReached) return;
    this.isReached = true;
    await this.#opened.promise;
  }
}

/** Starts a cluster with two gateways. Only the second, `runner`, claims jobs until `allowTakeover` is called. */
export async function startJobScene(directory?: MemoryDirectory, provider?: MemoryProvider) {
  const [offsite, gate, sent] = [new SimulatedOffsite(), new Gate(), [] as string[]];
  const send = (text: string) => gate.pass().then(() => void sent.push(text));
  const edge = await startSimulatedGateway(
    {},
    {
      createOffsiteWorker: offsite.createOffsiteWorker,
      directory,
      ...(provider && { signInProvider: provider.settings }),
      postWebhookOf:
        () =>
        ({ body }) =>
          send((JSON.parse(body) as { Key: string }).Key).then(() => 200),
      messageTransports: { email: { send: ({ subject }: Message) => send(subject), close: () => undefined } },
    },
  );
  const { jobs } = edge.masters;
  edge.masters.jobs = { ...jobs, claimJob: () => Promise.reject(new HoldfastError("precondition", "It is taken.")) };
  let { caller } = await edge.signIn();
  const files = () => edge.gateway.files(caller, edge.scope());
  return {
    ...edge,
    offsite,
    gate,
    directory,
    provider,
    /** The keys of the webhook events and the subjects of the e-mails that have arrived. */
    sent,
    files,
    runner: edge.addGateway(),
    api: () => apiOf(edge.gateway, caller, edge.scope()),
    allowTakeover: () => void (edge.masters.jobs = jobs),
    signInAgain: async () => void ({ caller } = await edge.signIn()),
    store(name: string, content: Uint8Array) {
      const file = { parentId: 0n, name, conflict: ConflictPolicy.REPLACE, lengthBytes: content.length };
      return edge.settle(storeFile(files(), { ...file, source: once(content) }));
    },
  };
}

export type JobScene = Awaited<ReturnType<typeof startJobScene>>;

/** What a job has left behind. */
type Outcome = readonly string[] | "cancelled" | "failed";

/** A job of one kind, which reaches the scene's gate in the middle of its work. */
export interface SampleJob {
  readonly kind: string;
  /** Causes the job, and returns a function that reads its outcome. */
  readonly start: (scene: JobScene) => Promise<() => Promise<Outcome>>;
  readonly done: readonly unknown[];
  /** What is sent twice if the job loses its lease at the gate. */
  readonly repeated?: readonly string[];
  /** The outcome after a restore, for a kind whose work can be given up. */
  readonly afterRestore?: Outcome;
  /** For a job that recurs, and is therefore always listed: whether it waits for its next regular run. */
  readonly isIdle?: (scene: JobScene) => Promise<boolean>;
}

const location = "s3://backups/holdfast";

async function startBackup(scene: JobScene) {
  const { api, settle, offsite, gate } = scene;
  const backupKey = await createBackupKey(scene);
  // Creating the repository uses the thread pool, for which simulated time does not wait.
  const realTime = followRealTime(scene.world);
  const credentials = { accessKeyId: "id", secretAccessKey: "secret" };
  await api().addTarget({ settings: { name: "cloud", location, keepDaily: 1 }, credentials });
  await realTime.stop();
  await scene.store("private", new Uint8Array(70_000));
  offsite.targetAt(location).before = ({ name }) => (name.startsWith("parts/") ? gate.pass() : undefined);
  const { jobId } = await settle(api().startJob({ targetName: "cloud", kind: JobKind.BACKUP }));
  return async (): Promise<Outcome> => {
    const state = (await settle(api().getJob({ jobId }))).job?.state;
    if (state !== JobState.SUCCEEDED) return state === JobState.CANCELLED ? "cancelled" : "failed";
    return [...(await offsite.readNewest(location, backupKey)).keys()];
  };
}

async function startExtraction({ api, settle, store, files, gate, runner }: JobScene) {
  await store("private.tar", await tarOf({ a: "a", b: "b" }));
  const { groups } = runner.bytes;
  const execute = groups.execute.bind(groups);
  groups.execute = (...call) => gate.pass().then(() => execute(...call));
  const { entryId } = must((await settle(api().getEntry({ path: "/private.tar" }))).entry, "the archive exists");
  const { extractionId } = await settle(api().startExtraction({ entryIds: [entryId], subfolderPath: "private" }));
  return async (): Promise<Outcome> => {
    const state = (await settle(api().getExtraction({ extractionId }))).extraction?.state;
    if (state !== ExtractionState.DONE) return state === ExtractionState.CANCELLED ? "cancelled" : "failed";
    return (await settle(files().listPage({ path: "/private" }))).entries.map(({ name }) => name);
  };
}

async function startWebhooks({ api, settle, files, sent }: JobScene) {
  const bucket = () => files().bucket("private");
  await settle(api().setDestination({ name: "app", url: "http://app.example.org", isNew: true }));
  await settle(bucket().create());
  const rule = { arn: "arn:minio:sqs::app:webhook", eventTypes: ["s3:ObjectCreated:*"] };
  await settle(bucket().subscribe([create(SubscriptionSchema, rule)]));
  const parentId = BigInt((await settle(bucket().stat())).entryId);
  for (const name of ["a", "b"]) await settle(api().createFolder({ parentId, name }));
  return async () => sent;
}

async function startAlert({ cluster, world, gate, sent }: JobScene) {
  must(cluster.nodes[0], "the cluster has a node").kill();
  await world.runUntil(() => gate.isReached, 3 * minuteMs);
  return async () => sent.filter((subject) => subject.includes("offline"));
}

async function startEmail({ api, settle, advanceDate, gate, runner, sent }: JobScene) {
  // An e-mail counts as sent once it is claimed, so the gate comes before that.
  const { queries } = runner.masters;
  runner.masters.queries = {
    ...queries,
    listDueEmails: (...call) => queries.listDueEmails(...call).finally(() => gate.pass()),
  };
  await settle(api().createUser({ email: "bo@example.org", password: "a long and rare password" }));
  const { entryId } = must((await settle(api().createFolder({ name: "private" }))).entry, "the folder exists");
  await settle(api().setShares({ entryId, granteeNames: ["bo@example.org"], role: roles.viewer }));
  await advanceDate(10 * minuteMs);
  return async () => sent.map(() => "e-mail");
}

async function isDirectoryIdle({ api, settle }: JobScene): Promise<boolean> {
  const { status } = await settle(api().getDirectoryStatus({}));
  return status !== undefined && status.answeredNumber === status.requestNumber;
}

async function startDirectorySync(scene: JobScene) {
  const { api, settle, gate, world } = scene;
  const directory = must(scene.directory, "the scene has a directory");
  directory.add("bo");
  await settle(api().syncDirectory({}));
  while (!(await isDirectoryIdle(scene))) await world.runFor(200);
  directory.change("bo", { isActive: false });
  directory.beforeRead = () => gate.pass();
  await settle(api().syncDirectory({}));
  return async () => (await settle(api().listUsers({}))).users.flatMap((user) => (user.isDisabled ? user.email : []));
}

async function isProviderIdle({ api, settle }: JobScene): Promise<boolean> {
  const { status } = await settle(api().getProviderStatus({}));
  return status !== undefined && status.answeredNumber === status.requestNumber;
}

async function startProviderSync(scene: JobScene) {
  const { api, settle, gate, world } = scene;
  const provider = must(scene.provider, "the scene has a provider");
  while (!(await isProviderIdle(scene))) await world.runFor(200);
  await provider.signIn(scene, "bo");
  provider.set("bo", { disabled: true });
  provider.beforeRefresh = () => gate.pass();
  await settle(api().syncProvider({}));
  return async () => (await settle(api().listUsers({}))).users.flatMap((user) => (user.isDisabled ? user.email : []));
}

async function startAuditLog({ api, settle, files, scope, gate, runner }: JobScene) {
  const { queries } = runner.masters;
  runner.masters.queries = {
    ...queries,
    listAuditLines: (...call) => queries.listAuditLines(...call).finally(() => gate.pass()),
  };
  await settle(api().createFolder({ name: "private" }));
  // The lines are written immediately when the log is turned off.
  for (const path of ["/private", ""]) await settle(api().setAuditLog({ path }));
  return async () => (await settle(readAuditLog(files(), "/private", scope()))).map(({ action }) => action);
}

const alert = "[Holdfast] Warning: node-1 is offline";

/** One sample of each kind. All of the user's files and folders are named "private". */
export const sampleJobs: readonly SampleJob[] = [
  { kind: "offsite", start: startBackup, done: ["private"], afterRestore: "cancelled" },
  { kind: "extraction", start: startExtraction, done: ["a", "b"], afterRestore: "failed" },
  { kind: "webhook", start: startWebhooks, done: ["private/a/", "private/b/"], repeated: ["private/a/"] },
  { kind: "alerts", start: startAlert, done: [alert], repeated: [alert] },
  { kind: "emails", start: startEmail, done: ["e-mail"] },
  { kind: "directory", start: startDirectorySync, done: ["bo@example.org"], isIdle: isDirectoryIdle },
  { kind: "provider", start: startProviderSync, done: ["bo@example.org"], isIdle: isProviderIdle },
  { kind: "audit", start: startAuditLog, done: ["audit.enabled", "audit.disabled"] },
];
