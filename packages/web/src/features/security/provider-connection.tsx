import type { GetProviderConnectionResponse } from "@holdfast/proto/drive/v1/drive";
import { Building2 } from "lucide-react";
import type { ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { security } from "../../lib/rpc.ts";
import { Button } from "../../ui/button.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { SecurityItem, type SecurityChanges } from "./security-list.tsx";
import { useLoaded } from "../../ui/use-loaded.ts";

const load = async (): Promise<GetProviderConnectionResponse> => security.getProviderConnection({});

/** The sign-in provider, if there is one. */
export function ProviderConnection({ changes, onChange }: SecurityChanges): ReactNode {
  const { value } = useLoaded(load, changes);
  if (value === undefined || value.providerName === "") return null;
  const { providerName, isConnected } = value;
  const change = async () => {
    try {
      if (!isConnected) return location.assign((await security.connectProvider({})).address);
      await security.disconnectProvider({});
      showToast(`${providerName} does not open this account any more`);
      onChange();
    } catch (thrown) {
      showToast(explainFailure(thrown).title, { isError: true });
    }
  };
  return (
    <SecurityItem
      icon={Building2}
      title={providerName}
      detail={isConnected ? "Opens this account" : "Not connected"}
      action={
        <Button onClick={() => void change()} aria-label={`${isConnected ? "Disconnect" : "Connect"} ${providerName}`}>
          {isConnected ? "Disconnect" : "Connect"}
        </Button>
      }
    />
  );
}
