import { hourMs } from "@holdfast/base";
import type { CreateJoinTokenResponse } from "@holdfast/proto/drive/v1/drive";
import { Copy } from "lucide-react";
import { useState, type ReactNode } from "react";
import { copyText } from "../../../lib/copy-text.ts";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { nowMs } from "../../../lib/time.ts";
import { Button } from "../../../ui/button.tsx";
import { Switch } from "../../../ui/switch.tsx";
import { showToast } from "../../../ui/toast-store.ts";
import form from "../actions/form.module.css";
import { DurationField, TextField } from "../actions/fields.tsx";
import { tokenLifetimes } from "../actions/join-command.tsx";
import { Problem } from "../actions/problem.tsx";
import { admin } from "../admin-client.ts";
import { guessOwnAddress, isUnreachable } from "../model/reach.ts";
import { momentText } from "../model/state-words.ts";
import { AdminSheet, Section } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import parts from "../parts/parts.module.css";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import styles from "./add-machine.module.css";
import { JoinProgress } from "./join-progress.tsx";
import { JoinTokens } from "./join-tokens.tsx";
import { Needs, Room } from "./needs.tsx";

const zonesShownMax = 8;
const ways = (["Shell", "Docker", "Compose"] as const).map((value) => ({ value, label: value }));

/** `/admin/add`: creates the join command for a new machine, and shows that machine's progress. */
export function AddMachinePage(): ReactNode {
  const { cluster } = useAdmin();
  const [isHereOnly, setHereOnly] = useState(false);
  const [issued, setIssued] = useState<CreateJoinTokenResponse>();
  return (
    <AdminSheet title="Add a machine">
      <div className={styles["page"]} data-main-action>
        <div>
          <p className={pages["muted"]}>
            Any computer with a disk and Node.js. It takes over what the cluster lacks by itself.
          </p>
          {isUnreachable(cluster) && !isHereOnly ? (
            <Obstacle onSkip={() => setHereOnly(true)} />
          ) : (
            <Invitation issued={issued} onIssued={setIssued} />
          )}
          <Room />
          <JoinTokens />
        </div>
        <div className={styles["side"]}>
          {issued !== undefined && <JoinProgress key={issued.joinTokenId} joinTokenId={issued.joinTokenId} />}
          <Needs />
        </div>
      </div>
    </AdminSheet>
  );
}

/**
 * Explains how to make the cluster reachable. After a plain `npm start` it listens on loopback only, so a join command
 * would not work on another machine.
 */
function Obstacle({ onSkip }: { readonly onSkip: () => void }): ReactNode {
  const guessed = guessOwnAddress(useAdmin().cluster);
  const [typed, setTyped] = useState<string>();
  const text = typed ?? guessed ?? "";
  const address = text.trim();
  const isValid = /^\w[\w.:-]*$/.test(address);
  return (
    <section className={styles["obstacle"]} aria-labelledby="obstacle">
      <h2 id="obstacle">
        <Shape tone="warn" size={16} />
        Other machines can’t reach this one yet
      </h2>
      <p className={pages["small"]}>
        Holdfast only talks to itself so far. One restart changes that; files and accounts stay.
      </p>
      <TextField
        label="The address at which the others reach this machine"
        value={text}
        spellCheck={false}
        onChange={setTyped}
      />
      <ol>
        <li>Stop Holdfast with Ctrl+C.</li>
        <li>
          Start it with this line, and any flags that you used before.
          {isValid ? (
            <CommandLine
              text={`npm start -- --advertise-host ${address}`}
              testId="restart-line"
              note="Later starts remember the address."
            />
          ) : (
            <Problem text="Type this machine’s address above, such as 192.168.1.10." />
          )}
        </li>
        <li>Leave this page open. It goes on by itself.</li>
      </ol>
      <button type="button" className={parts["textButton"]} onClick={onSkip}>
        Only try it out on this machine
      </button>
    </section>
  );
}

interface InvitationProps {
  readonly issued: CreateJoinTokenResponse | undefined;
  readonly onIssued: (issued: CreateJoinTokenResponse | undefined) => void;
}

function Invitation({ issued, onIssued }: InvitationProps): ReactNode {
  const { isStale } = useAdmin();
  const [zone, setZone] = useState("");
  const [isNodeOnly, setNodeOnly] = useState(false);
  const [lifetimeMs, setLifetimeMs] = useState(hourMs);
  const isZoneValid = /^[\w.-]*$/.test(zone);
  const { mutate, error, isPending } = useMutation({
    mutationFn: async () =>
      onIssued(await admin.createJoinToken({ givesKeys: !isNodeOnly, lifetimeMs: BigInt(lifetimeMs) })),
  });
  return (
    <>
      <Section title="Where does it stand?" note="Replicas are spread over zones first. This may stay empty.">
        <ZoneField zone={zone} onChange={setZone} />
        <Problem
          text={isZoneValid ? "" : "A zone’s name has letters from a to z, digits, dots, dashes and underscores."}
        />
      </Section>
      <Section title="Type this line on it">
        {issued === undefined ? (
          <div className={form["inline"]}>
            <label className={form["choice"]}>
              <input type="checkbox" checked={isNodeOnly} onChange={(event) => setNodeOnly(event.target.checked)} />
              <span>
                Only store replicas.{" "}
                <span>It does not get the cluster’s keys, and becomes neither master nor gateway.</span>
              </span>
            </label>
            <div className={styles["make"]}>
              <DurationField label="Works for" choices={tokenLifetimes} value={lifetimeMs} onChange={setLifetimeMs} />
              <Button look="primary" disabled={isPending || isStale || !isZoneValid} onClick={() => mutate()}>
                Make the line
              </Button>
            </div>
            <Problem text={problemOf(error)} />
          </div>
        ) : (
          <>
            <JoinLine issued={issued} zone={isZoneValid ? zone : ""} />
            <button type="button" className={parts["textButton"]} onClick={() => onIssued(undefined)}>
              Another machine
            </button>
          </>
        )}
      </Section>
    </>
  );
}

function ZoneField({ zone, onChange }: { zone: string; onChange: (zone: string) => void }): ReactNode {
  const { machines, capacity } = useAdmin().overview;
  const zones = [...new Set(machines.map((machine) => machine.zone))]
    .filter((name) => name !== "")
    .slice(0, zonesShownMax);
  return (
    <div className={styles["zones"]}>
      {zones.map((name) => (
        <Button key={name} aria-pressed={name === zone} onClick={() => onChange(name === zone ? "" : name)}>
          {name}
          {name === capacity?.firstFullZone && <small>fills first</small>}
        </Button>
      ))}
      <input
        className={form["input"]}
        aria-label="Zone"
        maxLength={63}
        placeholder={zones.length === 0 ? "house, office, …" : "A new zone"}
        value={zone}
        onChange={(event) => onChange(event.target.value.trim())}
      />
    </div>
  );
}

function JoinLine({ issued, zone }: { readonly issued: CreateJoinTokenResponse; readonly zone: string }): ReactNode {
  const { cluster, fleet } = useAdmin();
  const [way, setWay] = useState<(typeof ways)[number]["value"]>("Shell");
  const { joinToken, joinTokenId, expiresAtMs } = issued;
  const variables = [`HOLDFAST_JOIN=${joinToken}`, ...(zone === "" ? [] : [`HOLDFAST_ZONE=${zone}`])];
  const lines = {
    Shell: `npx holdfast join ${joinToken}${zone === "" ? "" : ` --zone ${zone}`}`,
    Docker: `docker build -t holdfast:local . && docker run -d --restart unless-stopped --stop-timeout 90 --network host -v holdfast:/data -e ${variables.join(" -e ")} holdfast:local`,
    Compose: `${variables.join(" ")} docker compose -f compose/machine.yaml up -d`,
  };
  const isUsed =
    fleet?.joinTokens.some((token) => token.joinTokenId === joinTokenId && token.usedByNodeId > 0) === true;
  const note = `Works once, until ${momentText(Number(expiresAtMs), nowMs())}. Whoever has it can join.`;
  return (
    <>
      <CommandLine text={lines[way]} testId="join-line" note={isUsed ? "It was used, and works no more." : note}>
        <Switch label="How it runs" value={way} options={ways} onChange={setWay} />
      </CommandLine>
      {isUnreachable(cluster) && (
        <p className={pages["small"]}>
          It only works on this machine. Add <code>--data ANOTHER-FOLDER</code> there.
        </p>
      )}
    </>
  );
}

interface CommandLineProps {
  readonly text: string;
  readonly testId: string;
  readonly note: string;
  readonly children?: ReactNode;
}

/** Shows a shell command with a button that copies it. */
function CommandLine({ text, testId, note, children }: CommandLineProps): ReactNode {
  const copy = async (button: Element) =>
    showToast((await copyText(text, button)) ? "Copied" : "Click the line and press Ctrl+C");
  return (
    <div className={styles["line"]}>
      {children}
      <code data-testid={testId}>{text}</code>
      <div className={form["row"]}>
        <Button look="primary" onClick={(event) => void copy(event.currentTarget)}>
          <Copy size={16} aria-hidden />
          Copy the line
        </Button>
        <span className={pages["small"]}>{note}</span>
      </div>
    </div>
  );
}
