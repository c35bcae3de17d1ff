import path from "node:path";
import { passedVariables } from "@holdfast/gateway/settings";
import { processRest, type EnvironmentSettings } from "@holdfast/runtime/node";
import type { DataDirectory } from "../data-directory.ts";
import type { PlannedProcess } from "../plan.ts";
import type { Crash } from "./crashes.ts";
import { EmbeddedProcess } from "./embedded-process.ts";
import { SupervisedProcess, type Supervised } from "./supervised-process.ts";

export interface ProcessMakerOptions {
  /** Path of the repository. */
  readonly root: string;
  readonly data: Pick<DataDirectory, "path" | "runPath">;
  /** Whether a process that dies is restarted. */
  readonly isRestarted: boolean;
  /** Whether the roles run inside the supervisor's process. */
  readonly isEmbedded: boolean;
  /** The environment variables of `npm start`. */
  readonly settings: EnvironmentSettings;
  /** Aborts when the whole cluster has to stop. */
  readonly ending: AbortSignal;
  /** Called with messages about deaths and restarts. */
  readonly report: (line: string) => void;
  readonly onCrash: (crash: Crash) => void;
}

/**
 * Prepares a process without starting it. `plan` is called again for each restart, because the set of masters may have
 * changed.
 */
export type ProcessMaker = (plan: () => PlannedProcess) => Supervised;

/** Returns a function that adds paths and settings to a planned process. */
export function createProcessMaker(options: ProcessMakerOptions): ProcessMaker {
  const { root, data, isRestarted, ending, report } = options;
  const onCrash = (crash: Crash): void => {
    options.onCrash(crash);
    // A resting supervisor would report the crash up to a minute late.
    processRest.noteWork();
  };
  const supervision = { runPath: data.runPath, nodePath: process.execPath, isRestarted, ending, report, onCrash };
  const Process = options.isEmbedded ? EmbeddedProcess : SupervisedProcess;
  return (plan) => {
    const planned = plan();
    return new Process(
      {
        name: planned.name,
        script: path.join(root, "packages", planned.package, "src/main.ts"),
        get parameters() {
          return plan().parameters;
        },
        settings: planned.package === "gateway" ? accountSettings(options) : {},
      },
      supervision,
    );
  };
}

/** Settings for initial accounts (DFS_DEFAULT_USER_EMAIL, DFS_USER_STORE and others). */
function accountSettings({ settings, data }: ProcessMakerOptions): EnvironmentSettings {
  return { DFS_USER_STORE: path.join(data.path, "user_store.json"), ...passedVariables(settings) };
}
