import { Building2 } from "lucide-react";
import type { ReactNode } from "react";
import { security } from "../../lib/security-client.ts";
import { Button } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { SecurityItem } from "./security-list.tsx";
import { followChange, useSecurityQuery } from "./security-queries.ts";

/**
 * The row that connects the account to the identity provider or disconnects it. It is hidden if there is no provider.
 */
export function ProviderConnection(): ReactNode {
  const { data } = useSecurityQuery("provider", () => security.getProviderConnection({}));
  if (data === undefined || data.providerName === "") return null;
  const { providerName, isConnected } = data;
  const connect = () => void security.connectProvider({}).then(({ address }) => location.assign(address), showFailure);
  const disconnect = () =>
    followChange(security.disconnectProvider({}), `${providerName} does not open this account any more`);
  return (
    <SecurityItem
      icon={Building2}
      title={providerName}
      detail={isConnected ? "Opens this account" : "Not connected"}
      action={
        <Button
          onClick={isConnected ? disconnect : connect}
          aria-label={`${isConnected ? "Disconnect" : "Connect"} ${providerName}`}
        >
          {isConnected ? "Disconnect" : "Connect"}
        </Button>
      }
    />
  );
}
