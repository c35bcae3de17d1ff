import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { Link } from "@tanstack/react-router";
import {
  AppWindow,
  CircleCheck,
  Database,
  FolderOpen,
  FolderSync,
  Laptop,
  Smartphone,
  Terminal,
  type LucideIcon,
} from "lucide-react";
import { useState, type ReactNode } from "react";
import { problemOf, useQuery } from "../../lib/query.ts";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { useAppPasswords } from "../security/security-queries.ts";
import { devices } from "./device-client.ts";
import { DeviceSteps, type MadePassword } from "./device-steps.tsx";
import styles from "./devices.module.css";
import { deviceKinds, isWaitingFor, type DeviceKindId } from "./model/device-kinds.ts";
import { S3Steps, type MadeS3Key } from "./s3-steps.tsx";

const icons: Readonly<Record<DeviceKindId, LucideIcon>> = {
  phone: Smartphone,
  sync: FolderSync,
  finder: Laptop,
  explorer: AppWindow,
  linux: FolderOpen,
  other: Terminal,
  s3: Database,
};

/** `/connect`: shows the setup steps for a kind of device, and reports when the device has connected. */
export function ConnectPage(): ReactNode {
  const { data: settings, error } = useQuery({
    queryKey: ["deviceSettings"],
    queryFn: () => devices.getDeviceSettings({}),
  });
  const [kindId, setKindId] = useState<DeviceKindId>("phone");
  // A password cannot be shown again, so it is kept while the user looks at another kind of device.
  const [made, setMade] = useState<Partial<Record<DeviceKindId, MadePassword>>>({});
  const [s3Key, setS3Key] = useState<MadeS3Key | undefined>(undefined);
  const arrived = useArrivals();
  const arrivals = (
    <div role="status" className={styles["arrivals"]}>
      {isWaitingFor(kindId, { ...made, ...(s3Key && { s3: s3Key }) }, arrived) && (
        <p className={styles["waiting"]}>Waiting for the device…</p>
      )}
      {arrived.map(({ appPasswordId, name, lastAddress }) => (
        <p key={appPasswordId} className={styles["arrived"]}>
          <CircleCheck size={18} aria-hidden />
          <span>
            <b>{name}</b> is connected{lastAddress === "" ? "" : `, from ${lastAddress}`}
          </span>
        </p>
      ))}
    </div>
  );
  return (
    <Sheet title="Connect a device · Holdfast" lead={<SheetTitle>Connect a device</SheetTitle>}>
      <div className={styles["page"]}>
        <fieldset className={styles["kinds"]}>
          <legend>What do you want to connect?</legend>
          {(Object.keys(deviceKinds) as DeviceKindId[]).map((id) => {
            const Icon = icons[id];
            return (
              <label key={id} className={styles["kind"]}>
                <input type="radio" name="kind" checked={id === kindId} onChange={() => setKindId(id)} />
                <Icon size={22} strokeWidth={1.5} aria-hidden />
                <b>{deviceKinds[id].label}</b>
                <small>{deviceKinds[id].detail}</small>
              </label>
            );
          })}
        </fieldset>
        {error !== null && <p role="alert">{problemOf(error)}</p>}
        {settings !== undefined && kindId === "s3" && (
          <S3Steps endpoint={settings.s3Endpoint} made={s3Key} onMade={setS3Key}>
            {arrivals}
          </S3Steps>
        )}
        {settings !== undefined && kindId !== "s3" && (
          <DeviceSteps
            key={kindId}
            kindId={kindId}
            settings={settings}
            made={made[kindId]}
            onMade={(password) => setMade((known) => ({ ...known, [kindId]: password }))}
          >
            {arrivals}
          </DeviceSteps>
        )}
        <p className={styles["note"]}>
          Each device has an app password or a key of its own. To disconnect one, end that under{" "}
          <Link to="/security">Security</Link>.
        </p>
      </div>
    </Sheet>
  );
}

/** The app passwords that were used for the first time since this page was opened. */
function useArrivals(): readonly AppPasswordInfo[] {
  const used = useAppPasswords().data?.appPasswords.filter(({ lastUsedAtMs }) => lastUsedAtMs !== 0n);
  const [earlierIds, setEarlierIds] = useState<readonly string[] | undefined>(undefined);
  if (earlierIds === undefined && used !== undefined) setEarlierIds(used.map(({ appPasswordId }) => appPasswordId));
  return used?.filter(({ appPasswordId }) => earlierIds?.includes(appPasswordId) === false) ?? [];
}
