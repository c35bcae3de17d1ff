import { Link } from "@tanstack/react-router";
import {
  AppWindow,
  Bot,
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
import { t, tRich } from "../../lib/i18n.ts";
import { problemOf, useQuery } from "../../lib/query.ts";
import { pageTitle } from "../../ui/brand.tsx";
import { Button } from "../../ui/button.tsx";
import { HelpLink } from "../../ui/help-link.tsx";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { AssistantSteps } from "./assistant-steps.tsx";
import { devices } from "./device-client.ts";
import { DeviceSteps, type CreatedPassword } from "./device-steps.tsx";
import styles from "./devices.module.css";
import { deviceKinds, isWaitingFor, type DeviceKindId } from "./model/device-kinds.ts";
import { S3Steps, type CreatedS3Key } from "./s3-steps.tsx";
import { useArrivals, type Arrivals } from "./use-arrivals.ts";

const icons: Readonly<Record<DeviceKindId, LucideIcon>> = {
  phone: Smartphone,
  sync: FolderSync,
  finder: Laptop,
  explorer: AppWindow,
  linux: FolderOpen,
  other: Terminal,
  s3: Database,
  assistant: Bot,
};

const bold = (text: ReactNode) => <b>{text}</b>;

/** `/connect`: shows the setup steps for a kind of device, and reports when the device has connected. */
export function ConnectPage(): ReactNode {
  const { data: settings, error } = useQuery({
    queryKey: ["deviceSettings"],
    queryFn: () => devices.getDeviceSettings({}),
  });
  const [kindId, setKindId] = useState<DeviceKindId>("phone");
  // The server returns a new app password only once, so it is kept here while the user looks at another kind of device.
  const [created, setCreated] = useState<Partial<Record<DeviceKindId, CreatedPassword>>>({});
  const keepCreated = (password: CreatedPassword) => setCreated((known) => ({ ...known, [kindId]: password }));
  const [s3Key, setS3Key] = useState<CreatedS3Key | undefined>(undefined);
  const arrivals = useArrivals();
  const isWaiting = isWaitingFor(kindId, { ...created, ...(s3Key && { s3: s3Key }) }, arrivals.arrived);
  const status = <ArrivalStatus {...arrivals} isWaiting={isWaiting} />;
  return (
    <Sheet title={pageTitle(t("Connect a device"))} lead={<SheetTitle>{t("Connect a device")}</SheetTitle>}>
      <div className={styles.page}>
        <fieldset className={styles.kinds}>
          <legend>{t("What do you want to connect?")}</legend>
          {(Object.keys(deviceKinds) as DeviceKindId[]).map((id) => {
            const Icon = icons[id];
            return (
              <label key={id} className={styles.kind}>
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
          <S3Steps endpoint={settings.s3Endpoint} created={s3Key} onCreated={setS3Key}>
            {status}
          </S3Steps>
        )}
        {settings !== undefined && kindId === "assistant" && (
          <AssistantSteps url={settings.mcpUrl} created={created.assistant} onCreated={keepCreated}>
            {status}
          </AssistantSteps>
        )}
        {settings !== undefined && kindId !== "s3" && kindId !== "assistant" && (
          <DeviceSteps
            key={kindId}
            kindId={kindId}
            settings={settings}
            created={created[kindId]}
            onCreated={keepCreated}
          >
            {status}
          </DeviceSteps>
        )}
        <p className={styles.note}>
          {tRich(
            "Each device has its own app password or S3 key. To disconnect a device, revoke its password or key on the <security>Security page</security>. For more help, see <help>how to connect devices</help>.",
            {
              security: (text) => <Link to="/security">{text}</Link>,
              help: (text) => <HelpLink page="how-to/connect-devices">{text}</HelpLink>,
            },
          )}
        </p>
      </div>
    </Sheet>
  );
}

function ArrivalStatus({ arrived, error, retry, isWaiting }: Arrivals & { readonly isWaiting: boolean }): ReactNode {
  return (
    <div role="status" className={styles.arrivals}>
      {error !== null && (
        <p role="alert">
          {problemOf(error)} <Button onClick={retry}>{t("Try again")}</Button>
        </p>
      )}
      {error === null && isWaiting && <p className={styles.waiting}>{t("Waiting for the device…")}</p>}
      {arrived.map(({ appPasswordId, name, lastAddress }) => (
        <p key={appPasswordId} className={styles.arrived}>
          <CircleCheck size={18} aria-hidden />
          <span>
            {lastAddress === ""
              ? tRich("<b>{name}</b> is connected", { name, b: bold })
              : tRich("<b>{name}</b> is connected from {ip}", { name, ip: lastAddress, b: bold })}
          </span>
        </p>
      ))}
    </div>
  );
}
