import type { SessionInfo } from "@holdfast/proto/drive/v1/drive";
import { Laptop, Smartphone, SquareTerminal } from "lucide-react";
import type { ReactNode } from "react";
import { capitalized, formatWhen } from "../../lib/format.ts";
import { problemOf } from "../../lib/query.ts";
import { sessions } from "../../lib/rpc.ts";
import { security } from "../../lib/security-client.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { clientWords, isHandheld } from "../../lib/client-words.ts";
import { SecurityItem, SecuritySection } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { followChange, useSecurityQuery } from "./security-queries.ts";

/** Lists the account's sessions, the current one first, with buttons that sign out the others. */
export function Devices(): ReactNode {
  const { data, error } = useSecurityQuery("sessions", () => sessions.listSessions({}));
  const all = data?.sessions ?? [];
  const others = all.filter(({ isCurrent }) => !isCurrent);
  const own = all.filter(({ isCurrent }) => isCurrent);
  return (
    <SecuritySection
      title="Signed in on"
      action={
        others.length > 0 && (
          <Button onClick={() => followChange(security.revokeOtherSessions({}), "The others are signed out")}>
            {others.length === 1 ? "Sign out the other one" : `Sign out the other ${others.length}`}
          </Button>
        )
      }
    >
      {error !== null && <p role="alert">{problemOf(error)}</p>}
      <ul>
        {[...own, ...others].map((session) => (
          <Device
            key={session.sessionId}
            session={session}
            onEnd={() => followChange(sessions.revokeSession({ sessionId: session.sessionId }), "Signed out there")}
          />
        ))}
      </ul>
    </SecuritySection>
  );
}

function Device({ session, onEnd }: { readonly session: SessionInfo; readonly onEnd: () => void }): ReactNode {
  const isTerminal = session.channel === "cli";
  const title = capitalized(isTerminal ? "the command line" : clientWords(session.client));
  return (
    <SecurityItem
      icon={isTerminal ? SquareTerminal : isHandheld(session.client) ? Smartphone : Laptop}
      title={title}
      detail={describeUse(session)}
      isHighlighted={session.isCurrent}
      action={
        session.isCurrent ? (
          <span className={styles["here"]}>This device</span>
        ) : (
          <Button onClick={onEnd} aria-label={`Sign out ${title}`}>
            Sign out
          </Button>
        )
      }
    />
  );
}

/** For example "192.0.2.14 · used 14:02 · signed in 3 Dec from 198.51.100.7". */
function describeUse({ address, startedAtMs, lastAddress, lastUsedAtMs }: SessionInfo): string {
  const used = lastUsedAtMs === startedAtMs ? "" : `used ${formatWhen(Number(lastUsedAtMs), nowMs())}`;
  const from = address === "" || address === lastAddress ? "" : ` from ${address}`;
  const parts = [used, `signed in ${formatWhen(Number(startedAtMs), nowMs())}${from}`].filter((part) => part !== "");
  return lastAddress === "" ? capitalized(parts.join(" · ")) : [lastAddress, ...parts].join(" · ");
}
