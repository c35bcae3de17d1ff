import type { ReactNode } from "react";
import type { KeptMessage } from "@holdfast/proto/drive/v1/drive";
import { formatClock, formatMoment } from "../../lib/format.ts";
import { useMutation } from "../../lib/query.ts";
import { Button } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { admin } from "./admin-client.ts";
import styles from "./outbox-section.module.css";
import { usePolled } from "./use-fleet.ts";

const readEveryMs = 5000;

/**
 * Messages with codes and links that could not be sent. Nothing if there are none. What they say is shown when asked for,
 * because it may need the password.
 */
export function OutboxSection(): ReactNode {
  const messages = usePolled("outbox", readEveryMs, (signal) => admin.listOutbox({}, { signal }))?.messages ?? [];
  const reveal = useMutation({ mutationFn: () => admin.listOutbox({ withTexts: true }), onError: showFailure });
  const texts = new Map(reveal.data?.messages.map((message) => [keyOf(message), message.text.trim()]));
  if (messages.length === 0) return null;
  return (
    <section aria-labelledby="outbox">
      <h2 id="outbox">Outbox</h2>
      <p className={styles["lead"]}>
        These messages could not be sent, because no mail server or SMS provider is set or it refused them. Pass them on
        yourself.
      </p>
      <ol className={styles["messages"]}>
        {messages.map((message) => (
          <li key={keyOf(message)}>
            <time title={formatMoment(Number(message.atMs))}>{formatClock(Number(message.atMs))}</time>
            <b>{message.to}</b>
            {texts.has(keyOf(message)) && <p>{texts.get(keyOf(message))}</p>}
          </li>
        ))}
      </ol>
      {messages.some((message) => !texts.has(keyOf(message))) && (
        <div className={styles["more"]}>
          <Button onClick={() => reveal.mutate()}>Show what they say</Button>
        </div>
      )}
    </section>
  );
}

const keyOf = ({ atMs, to }: KeptMessage): string => `${atMs} ${to}`;
