import { formatBytes, listFewWords } from "@holdfast/base";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { ReactNode } from "react";
import { formatDuration, formatItems } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { scrubOf } from "../model/scrub.ts";
import { backupText } from "../model/state-words.ts";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import { notKnown, Properties, type Property } from "../parts/properties.tsx";
import { useAdmin } from "../use-admin.ts";
import { ReplicationSetting, TrashSetting, TuningSetting, RetentionLimitSetting } from "./changeable.tsx";
import { MailSetting } from "./mail-setting.tsx";
import { Setting } from "./setting.tsx";

const machinesShownMax = 12;

/** `/admin/settings`: what can be changed while the cluster runs, and what its machines were started with. */
export function SettingsPage(): ReactNode {
  const { fleet, overview } = useAdmin();
  const supervised = overview.machines.filter(({ machineId }) => machineId !== 0);
  return (
    <AdminSheet title="Settings">
      <ReplicationSetting />
      {fleet?.tuning !== undefined && fleet.presetTuning !== undefined && (
        <TuningSetting tuning={fleet.tuning} preset={fleet.presetTuning} />
      )}
      {fleet?.trashDays !== undefined && <TrashSetting days={fleet.trashDays} />}
      {fleet !== undefined && <RetentionLimitSetting days={fleet.retentionLimitDays} />}
      <Setting
        title="Backups"
        text={
          <>
            Each machine keeps encrypted backups of the masters’ tables. Start it with{" "}
            <code>--backup-interval-seconds</code> to change how often.
          </>
        }
      >
        <ByMachine machines={supervised} textOf={(condition) => backupText(condition, nowMs())} />
      </Setting>
      <MailSetting />
      <Setting
        title="Gateway startup flags"
        text={
          <>
            Given to each gateway at its start, such as <code>--smtp-host</code>. See
            docs/administration/set-up-email.md and single-sign-on.md.
          </>
        }
      >
        <ByMachine
          machines={supervised.filter(({ hasGateway }) => hasGateway)}
          textOf={({ gatewayFeatures }) =>
            gatewayFeatures.length === 0 ? "None is set up." : `Set up: ${gatewayFeatures.join(", ")}.`
          }
        />
      </Setting>
      <StartSettings />
      <Version />
    </AdminSheet>
  );
}

interface ByMachineProps {
  readonly machines: readonly Machine[];
  readonly textOf: (condition: NonNullable<Machine["condition"]>) => string;
}

function ByMachine({ machines, textOf }: ByMachineProps): ReactNode {
  if (machines.length === 0) return <p className={pages["small"]}>Not known: the processes were started one by one.</p>;
  const lines = machines
    .slice(0, machinesShownMax)
    .map(({ name, liveness, condition }): Property => [
      name,
      liveness === "live" && condition !== undefined ? textOf(condition) : notKnown,
    ]);
  const moreCount = machines.length - lines.length;
  return (
    <Properties
      lines={[...lines, moreCount > 0 && [`${formatItems(moreCount, "more machine")}`, "See their pages."]]}
    />
  );
}

function StartSettings(): ReactNode {
  const { cluster, fleet } = useAdmin();
  const time = (durationMs: number | undefined, words: (text: string) => string) =>
    durationMs === undefined || durationMs === 0 ? notKnown : words(formatDuration(durationMs));
  const chosen = fleet?.isPresetChosen === true ? "as chosen" : "demo for one machine, production for more";
  return (
    <Setting
      title="Set at the start"
      text={
        <>
          Start the machines with <code>--preset production</code> for longer waits and quieter copying. See
          docs/reference/settings.md.
        </>
      }
    >
      <Properties
        lines={[
          ["Preset", fleet === undefined ? notKnown : `${fleet.preset} (${chosen})`],
          ["A node is suspect", time(fleet?.suspectAfterMs, (text) => `after ${text} without a heartbeat`)],
          ["A node is dead", time(fleet?.deadAfterMs, (text) => `after ${text} without a heartbeat`)],
          ["Trimmed replicas", time(fleet?.trashRetentionMs, (text) => `stay on their disk for ${text}`)],
          ["Scrub", time(scrubOf(cluster.nodes)?.periodMs, (text) => `every replica once in ${text}`)],
          ["An upload is safe", `with ${formatItems(cluster.writeCopiesMin, "replica")} on disk`],
          ["Chunks", `up to ${formatBytes(cluster.chunkSizeBytes)}, fixed by the first start`],
        ]}
      />
    </Setting>
  );
}

function Version(): ReactNode {
  const { cluster, overview } = useAdmin();
  const byVersion = Map.groupBy(overview.machines, ({ condition }) => condition?.version ?? "not known");
  const versions = [...byVersion].map(([version, machines]) => (
    <p key={version}>
      {version} <span className={pages["muted"]}>on {listFewWords(machines.map(({ name }) => name))}</span>
    </p>
  ));
  return (
    <Setting
      title="Version"
      text="New features begin once every machine knows them. See docs/administration/upgrade.md."
    >
      <Properties
        lines={[
          ["Holdfast", versions],
          ["Features", overview.featureLevel?.sentence ?? notKnown],
          ["Cluster id", cluster.clusterId],
        ]}
      />
    </Setting>
  );
}
