import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { Link } from "@tanstack/react-router";
import {
  AppWindow,
  CircleCheck,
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

const icons: Readonly<Record<DeviceKindId, LucideIcon>> = {
  phone: Smartphone,
  sync: FolderSync,
  finder: Laptop,
  explorer: AppWindow,
  linux: FolderOpen,
  other: Terminal,
};

/** `/connect`: choose a device, get what it needs, and see it arrive. */
export function ConnectPage(): ReactNode {
  const { data: settings, error } = useQuery({
    queryKey: ["deviceSettings"],
    queryFn: () => devices.getDeviceSettings({}),
  });
  const [kindId, setKindId] = useState<DeviceKindId>("phone");
  // A password can't be shown again, so it stays while another kind is looked at.
  const [made, setMade] = useState<Partial<Record<DeviceKindId, MadePassword>>>({});
  const arrived = useArrivals();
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
        {settings !== undefined && (
          <DeviceSteps
            key={kindId}
            kindId={kindId}
            settings={settings}
            made={made[kindId]}
            onMade={(password) => setMade((known) => ({ ...known, [kindId]: password }))}
          >
            <div role="status" className={styles["arrivals"]}>
              {isWaitingFor(kindId, made, arrived) && <p className={styles["waiting"]}>Waiting for the device…</p>}
              {arrived.map(({ appPasswordId, name, lastAddress }) => (
                <p key={appPasswordId} className={styles["arrived"]}>
                  <CircleCheck size={18} aria-hidden />
                  <span>
                    <b>{name}</b> is connected{lastAddress === "" ? "" : `, from ${lastAddress}`}
                  </span>
                </p>
              ))}
            </div>
          </DeviceSteps>
        )}
        <p className={styles["note"]}>
          Each device has an app password of its own. To disconnect one, end its password under{" "}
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
