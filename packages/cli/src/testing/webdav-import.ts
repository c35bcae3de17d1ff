import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { systemClient } from "@holdfast/base";
import { afterAll, beforeAll, beforeEach, onTestFinished, vi } from "vitest";
import { Requester } from "../../../gateway/src/fs/requester.ts";
import { ada, startHttpGateway, type HttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import { importWebdav } from "../commands/import/webdav/command.ts";
import { exitCodeOf } from "../exit-code.ts";
import { entryAt, isFolder, walk } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { recordedContext } from "./recorded-context.ts";
import { ScriptedNextcloud, sourceAccount } from "./scripted-nextcloud.ts";

interface ReportLine {
  readonly messageType: string;
  readonly path: string;
  readonly reason?: string;
}

/** A cluster that the tests of one file import into. Each test gets its own folder, and paths are relative to it. */
export class ImportTarget {
  cluster!: HttpGateway;
  folder = "";

  /** Registers the hooks that start and stop the cluster. */
  constructor() {
    let profile: string;
    let testCount = 0;
    beforeAll(async () => {
      this.cluster = await startHttpGateway();
      profile = await mkdtemp(path.join(tmpdir(), "holdfast-import-"));
      vi.stubEnv("HOLDFAST_SERVER", this.cluster.origin);
      vi.stubEnv("XDG_CONFIG_HOME", profile);
    });
    beforeEach(() => {
      this.folder = `/import-${++testCount}`;
      vi.stubEnv("HOLDFAST_TOKEN", this.cluster.bearer.Authorization.slice("Bearer ".length));
      vi.stubEnv("HOLDFAST_WEBDAV_PASSWORD", sourceAccount.password);
    });
    afterAll(async () => {
      vi.unstubAllEnvs();
      await this.cluster.stop();
      await rm(profile, { recursive: true });
    });
  }

  /** Runs the command. Returns its exit code, the copied paths, and the report as "reason path" without its general lines. */
  async run({ url }: { readonly url: string }, words: readonly string[] = [], signal = new AbortController().signal) {
    const context = { ...recordedContext(), signal };
    const user = words.includes("--user") ? [] : ["--user", sourceAccount.login];
    const outcome = await importWebdav.run([url, this.folder, ...user, ...words], context).then(
      () => ({ code: 0, message: "" }),
      (thrown: unknown) => ({ code: exitCodeOf(thrown), message: String(thrown) }),
    );
    const lines = context.documents as readonly ReportLine[];
    const copied = lines.filter(({ messageType }) => messageType === "file").map((line) => line.path);
    const left = lines.filter(
      (line) => line.messageType === "notImported" && !["trash", "otherData"].includes(line.reason ?? ""),
    );
    const text = context.lines.join("\n");
    return { ...outcome, text, copied: copied.sort(), left: left.map((line) => `${line.reason} ${line.path}`).sort() };
  }

  /** Makes the rest of the test use a new account. */
  async useAccountWithQuota(quotaBytes: bigint): Promise<void> {
    const { cluster } = this;
    const email = `${this.folder.slice(1)}@example.org`;
    const admin = () => new Requester(cluster.masters, cluster.caller, cluster.scope());
    const passwordHash = await cluster.gateway.passwordHasher.hash(ada.password, systemClient);
    await admin().execute("createUser", { email, passwordHash });
    const { caller, token } = await cluster.signIn({ ...ada, email });
    await admin().execute("changeUser", { userId: caller.userId, quotaBytes });
    vi.stubEnv("HOLDFAST_TOKEN", token);
  }

  async entry(relativePath: string) {
    return entryAt(await openSession(), this.folder + relativePath);
  }

  /** Returns the text of every file, and null for every folder. */
  async contents(): Promise<Record<string, string | null>> {
    const found: Record<string, string | null> = {};
    for await (const item of walk(await openSession(), (await this.entry("")).entryId))
      found[`/${item.path}`] = isFolder(item.entry)
        ? null
        : await (await this.cluster.get(String(item.entry.entryId))).text();
    return found;
  }

  /** Returns the versions of a file, oldest first, as "SECOND" or "SECOND pinned NAME". */
  async history(relativePath: string): Promise<readonly string[]> {
    const { versions } = await (
      await openSession()
    ).drive.listVersions({ entryId: (await this.entry(relativePath)).entryId });
    return versions
      .map(({ modifiedAtMs, isKept, name }) => `${modifiedAtMs / 1000n} ${isKept ? "pinned" : ""} ${name}`.trim())
      .toReversed();
  }

  /** Stores a file directly in the test's folder, as a user would. */
  async edit(name: string, text: string): Promise<void> {
    await this.cluster.put(name, Buffer.from(text), {
      parent: String((await this.entry("")).entryId),
      conflict: "replace",
    });
  }
}

/** Starts a source that stops when the test ends. */
export async function startSource(
  ...script: ConstructorParameters<typeof ScriptedNextcloud>
): Promise<ScriptedNextcloud> {
  const source = await new ScriptedNextcloud(...script).start();
  onTestFinished(() => source.stop());
  return source;
}
