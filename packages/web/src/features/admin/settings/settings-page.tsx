import { formatBytes, listFewWords } from "@holdfast/base";
import type { ReactNode } from "react";
import { formatDuration, formatItems } from "../../../lib/format.ts";
import { HelpLink } from "../../../ui/help-link.tsx";
import { scrubOf } from "../model/scrub.ts";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import { notKnown, Properties } from "../parts/properties.tsx";
import { useAdmin } from "../use-admin.ts";
import { AlertSetting } from "./alert-setting.tsx";
import { AuditSetting } from "./audit-setting.tsx";
import { BrandingSetting } from "./branding-setting.tsx";
import { ByMachine } from "./by-machine.tsx";
import { TrashSetting, TuningSetting, RetentionLimitSetting } from "./changeable.tsx";
import { DirectorySetting } from "./directory-setting.tsx";
import { MailSetting } from "./mail-setting.tsx";
import { OfficeSetting } from "./office-setting.tsx";
import { OfflineSetting } from "./offline-setting.tsx";
import { Setting } from "./setting.tsx";
import { TwoFactorSetting } from "./two-factor-setting.tsx";

/** `/admin/settings`: shows the settings that most organisations change. */
export function GeneralSettings(): ReactNode {
  const { fleet } = useAdmin();
  return (
    <AdminSheet title="Settings">
      <MailSetting />
      <AlertSetting />
      <TwoFactorSetting />
      <OfflineSetting />
      <AuditSetting />
      <BrandingSetting />
      <OfficeSetting />
      <DirectorySetting />
      {fleet?.trashDays !== undefined && <TrashSetting days={fleet.trashDays} />}
    </AdminSheet>
  );
}

/** `/admin/settings?tab=advanced`: shows the settings whose defaults usually fit, and those that are set at startup. */
export function AdvancedSettings(): ReactNode {
  const { fleet, overview } = useAdmin();
  const supervised = overview.machines.filter(({ machineId }) => machineId !== 0);
  return (
    <AdminSheet title="Advanced settings">
      {fleet?.tuning !== undefined && fleet.presetTuning !== undefined && (
        <TuningSetting tuning={fleet.tuning} preset={fleet.presetTuning} />
      )}
      {fleet !== undefined && <RetentionLimitSetting days={fleet.retentionLimitDays} />}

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
      {version} <span className={pages.muted}>on {listFewWords(machines.map(({ name }) => name))}</span>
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
