import type { ReactNode } from "react";
import type { KeptMessage } from "@holdfast/proto/drive/v1/drive";
import { formatDuration, formatMoment, formatWhen } from "../../../lib/format.ts";
import { useMutation } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { showFailure } from "../../../ui/failure-toast.ts";
import { useNow } from "../../../ui/use-now.ts";
import { admin } from "../admin-client.ts";
import { Section } from "../parts/admin-sheet.tsx";
import styles from "./outbox-section.module.css";
import { usePolled } from "../use-fleet.ts";

const readEveryMs = 5000;

/**
 * Lists the messages with codes and links that could not be sent, if there are any. Their texts are loaded only on
 * request, because the server may ask for the password first.
 */
export function OutboxSection(): ReactNode {
  const messages = usePolled("outbox", readEveryMs, (signal) => admin.listOutbox({}, { signal }))?.messages ?? [];
  const reveal = useMutation({ mutationFn: () => admin.listOutbox({ withTexts: true }), onError: showFailure });
  const texts = new Map(reveal.data?.messages.map((message) => [keyOf(message), message.text.trim()]));
  const nowMs = useNow();
  if (messages.length === 0) return null;
  return (
    <Section
      title="Outbox"
      note="These could not be sent: no mail server or SMS provider is set, or it refused them. Pass them on yourself."
    >
      <ol className={styles["messages"]}>
        {messages.map((message) => (
          <li key={keyOf(message)}>
            <time title={formatMoment(Number(message.atMs))}>{formatWhen(Number(message.atMs), nowMs)}</time>
            <span>
              <b>{message.to}</b> <small>works for another {formatDuration(Number(message.expiresAtMs) - nowMs)}</small>
            </span>
            {texts.has(keyOf(message)) && <p>{texts.get(keyOf(message))}</p>}
          </li>
        ))}
      </ol>
      {messages.some((message) => !texts.has(keyOf(message))) && (
        <div className={styles["more"]}>
          <Button onClick={() => reveal.mutate()}>Show what they say</Button>
        </div>
      )}
    </Section>
  );
}

const keyOf = ({ atMs, to }: KeptMessage): string => `${atMs} ${to}`;
