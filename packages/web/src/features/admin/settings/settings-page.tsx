import { formatBytes, listFewWords } from "@holdfast/base";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { formatDuration, formatItems } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { HelpLink } from "../../../ui/help-link.tsx";
import { scrubOf } from "../model/scrub.ts";
import { backupText } from "../model/state-words.ts";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import { notKnown, Properties, type Property } from "../parts/properties.tsx";
import { useAdmin } from "../use-admin.ts";
import { AlertSetting } from "./alert-setting.tsx";
import { BrandingSetting } from "./branding-setting.tsx";
import { StorageSetting, TrashSetting, TuningSetting, RetentionLimitSetting } from "./changeable.tsx";
import { MailSetting } from "./mail-setting.tsx";
import { Setting } from "./setting.tsx";

const machinesShownMax = 12;

/** `/admin/settings`: shows the settings that can be changed at any time, and those that are set at startup. */
export function SettingsPage(): ReactNode {
  const { fleet, overview } = useAdmin();
  const supervised = overview.machines.filter(({ machineId }) => machineId !== 0);
  return (
    <AdminSheet title="Settings">
      <StorageSetting />
      {fleet?.tuning !== undefined && fleet.presetTuning !== undefined && (
        <TuningSetting tuning={fleet.tuning} preset={fleet.presetTuning} />
      )}
      {fleet?.trashDays !== undefined && <TrashSetting days={fleet.trashDays} />}
      {fleet !== undefined && <RetentionLimitSetting days={fleet.retentionLimitDays} />}
      <Setting
        title="Metadata backups"
        text={
          <>
            Each machine keeps encrypted backups of the metadata. To change how often they are created, start the
            machine with <code>--backup-interval-seconds</code>. To protect the contents of files too, set up an{" "}
            <Link to="/admin/offsite">off-site backup</Link>.{" "}
            <HelpLink page="administration/back-up-and-restore">Learn more</HelpLink>
          </>
        }
      >
        <ByMachine machines={supervised} textOf={(condition) => backupText(condition, nowMs())} />
      </Setting>
      <BrandingSetting />
      <MailSetting />
      <AlertSetting />
      <Setting
        title="Gateway startup flags"
        text={
          <>
            Each gateway reads these settings at startup. Learn how to set up{" "}
            <HelpLink page="administration/set-up-email">e-mail</HelpLink> and{" "}
            <HelpLink page="administration/set-up-single-sign-on">single sign-on</HelpLink>.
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
  if (machines.length === 0)
    return <p className={pages["small"]}>Not available, because the processes were started individually.</p>;
  const lines = machines
    .slice(0, machinesShownMax)
    .map(({ name, liveness, condition }): Property => [
      name,
      liveness === "live" && condition !== undefined ? textOf(condition) : notKnown,
    ]);
  const moreCount = machines.length - lines.length;
  return (
    <Properties
      lines={[
        ...lines,
        moreCount > 0 && [`${formatItems(moreCount, "more machine")}`, "Open each machine for details."],
      ]}
    />
  );
}

function StartSettings(): ReactNode {
  const { cluster, fleet } = useAdmin();
  const time = (durationMs: number | undefined, words: (text: string) => string) =>
    durationMs === undefined || durationMs === 0 ? notKnown : words(formatDuration(durationMs));
  const chosen =
    fleet?.isPresetChosen === true
      ? "set explicitly"
      : "chosen automatically: demo for one machine, production for several";
  return (
    <Setting
      title="Startup settings"
      text={
        <>
          For longer timeouts and slower background copying, start the machines with <code>--preset production</code>.{" "}
          <HelpLink page="reference/settings">See all settings</HelpLink>
        </>
      }
    >
      <Properties
        lines={[
          ["Preset", fleet === undefined ? notKnown : `${fleet.preset} (${chosen})`],
          ["Node not responding", time(fleet?.suspectAfterMs, (text) => `after ${text} without a heartbeat`)],
          ["Node offline", time(fleet?.deadAfterMs, (text) => `after ${text} without a heartbeat`)],
          ["Deleted replicas", time(fleet?.trashRetentionMs, (text) => `stay on disk for ${text}`)],
          ["Scrub", time(scrubOf(cluster.nodes)?.periodMs, (text) => `verifies each replica every ${text}`)],
          ["Uploads", `succeed once ${formatItems(cluster.writeCopiesMin, "replica is", "replicas are")} on disk`],
          ["Chunk size", `up to ${formatBytes(cluster.chunkSizeBytes)}, fixed when the cluster was created`],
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
      text={
        <>
          After an upgrade, new features are enabled once every master and gateway runs the new version. The feature
          level shows which set of features is enabled. <HelpLink page="administration/upgrade">Learn more</HelpLink>
        </>
      }
    >
      <Properties
        lines={[
          ["Holdfast", versions],
          ["Features", overview.featureLevel?.sentence ?? notKnown],
          ["Cluster ID", cluster.clusterId],
        ]}
      />
    </Setting>
  );
}
