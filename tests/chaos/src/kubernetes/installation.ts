import { existsSync, readFileSync } from "node:fs";
import { glob, mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { runCommand, testUser } from "@holdfast/tests-harness";

export const repository = path.resolve(import.meta.dirname, "../../../..");
export const imageRepository = "localhost/holdfast-soak";
/** The commit that the image with the tag "new" reports. */
export const newBuild = "0123abcd";

const commandTimeoutSeconds = 600;

/** Replaces the numbers of pods, volumes and masters, because the guides show only one example of each. */
const withoutNumbers = (line: string): string => line.trim().replaceAll(/(holdfast|master)-\d+/g, "$1-N");

const documentedLines = ["run-on-kubernetes", "maintain-on-kubernetes"].flatMap((page) =>
  readFileSync(path.join(repository, `docs/administration/${page}.md`), "utf8")
    .split(/(?: &&)?\n/)
    .map(withoutNumbers),
);

/** The fields of a pod that the test reads. */
export interface Pod {
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly status: {
    readonly podIP: string;
    readonly containerStatuses?: readonly { readonly restartCount: number }[];
  };
}

/** An administrator's shell, with a `values.yaml`, in the test cluster whose folder is given. */
export class Installation {
  readonly #clusterFolder: string;
  readonly #workFolder: string;
  #values: Readonly<Record<string, unknown>> = {};

  constructor(clusterFolder: string) {
    this.#clusterFolder = clusterFolder;
    this.#workFolder = path.join(clusterFolder, "administrator");
  }

  /** Changes top-level values in `values.yaml`, without applying them. */
  async setValues(changes: Readonly<Record<string, unknown>>): Promise<void> {
    if (!existsSync(this.#workFolder)) {
      await mkdir(this.#workFolder);
      await symlink(path.join(repository, "deploy"), path.join(this.#workFolder, "deploy"));
    }
    this.#values = { ...this.#values, ...changes };
    await writeFile(path.join(this.#workFolder, "values.yaml"), JSON.stringify(this.#values));
  }

  /** Runs a shell command and returns its output. Throws if it fails or takes more than ten minutes. */
  run(line: string, input?: string): Promise<string> {
    const shell = ["timeout", "--foreground", String(commandTimeoutSeconds), "bash", "-o", "pipefail", "-c", line];
    return runCommand(["env", "--chdir", this.#workFolder, ...shell], input);
  }

  /** Runs commands from the Kubernetes guides, and returns the output of the last. Throws if the guides lack one. */
  async follow(...lines: readonly string[]): Promise<string> {
    let output = "";
    for (const line of lines) {
      if (!documentedLines.includes(withoutNumbers(line))) throw new Error(`The guides do not contain: ${line}`);
      output = await this.run(line);
    }
    return output;
  }

  /** Changes values and applies them. Returns when all pods are ready. */
  async upgrade(changes: Readonly<Record<string, unknown>>): Promise<void> {
    await this.setValues(changes);
    await this.follow("helm upgrade holdfast deploy/helm/holdfast --values values.yaml --wait --timeout 30m");
  }

  /** Signs in the command line of the first pod. */
  async signInInPod(): Promise<void> {
    const login = `holdfast login --email ${testUser.email} --password-stdin`;
    await this.run(`kubectl exec -i holdfast-0 -- ${login}`, testUser.password);
  }

  async pods(): Promise<readonly Pod[]> {
    const list = await this.run("kubectl get pods --selector app.kubernetes.io/component=machine --output json");
    return (JSON.parse(list) as { readonly items: readonly Pod[] }).items;
  }

  async serviceOrigin(): Promise<string> {
    return `http://${await this.run("kubectl get service holdfast --output jsonpath={.spec.clusterIP}")}:8080`;
  }

  /** Returns the ids of all clusters that any pod has ever belonged to. The volumes of deleted claims are kept. */
  async clusterIds(): Promise<ReadonlySet<string>> {
    const ids = new Set<string>();
    for await (const file of glob(path.join(this.#clusterFolder, "volumes/*/holdfast.json")))
      ids.add((JSON.parse(await readFile(file, "utf8")) as { readonly clusterId: string }).clusterId);
    return ids;
  }

  /** Returns the state and the last log lines of all pods, to explain a failure. */
  describe(): Promise<string> {
    const logs = "kubectl logs --selector app.kubernetes.io/instance=holdfast --prefix --tail 25 --ignore-errors";
    return this.run(`kubectl get pods,pvc --output wide; kubectl events --types Warning | tail -n 15; ${logs} || true`);
  }
}
