import { hourMs, labelLengthMax } from "@holdfast/base";
import type { CreateJoinTokenResponse } from "@holdfast/proto/drive/v1/drive";
import { useState, type ReactNode } from "react";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { nowMs } from "../../../lib/time.ts";
import { Button } from "../../../ui/button.tsx";
import { HelpLink } from "../../../ui/help-link.tsx";
import { Switch } from "../../../ui/switch.tsx";
import { DurationField, TextField } from "../actions/fields.tsx";
import form from "../actions/form.module.css";
import { tokenLifetimes } from "../actions/join-command.tsx";
import { Problem } from "../actions/problem.tsx";
import { admin } from "../admin-client.ts";
import { guessOwnAddress, isUnreachable } from "../model/reach.ts";
import { momentText } from "../model/state-words.ts";
import { AdminSheet, Section } from "../parts/admin-sheet.tsx";
import { CommandBlock } from "../parts/command-block.tsx";
import pages from "../parts/pages.module.css";
import parts from "../parts/parts.module.css";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin, useCommandNames } from "../use-admin.ts";
import styles from "./add-machine.module.css";
import { JoinProgress } from "./join-progress.tsx";
import { JoinTokens } from "./join-tokens.tsx";
import { FreeSpace, Requirements } from "./requirements.tsx";

const zonesShownMax = 8;
const ways = (["Shell", "Docker", "Compose"] as const).map((value) => ({ value, label: value }));

/** `/admin/add`: creates the join command for a new machine, and shows that machine's progress. */
export function AddMachinePage(): ReactNode {
  const { cluster } = useAdmin();
  const [isHereOnly, setHereOnly] = useState(false);
  const [issued, setIssued] = useState<CreateJoinTokenResponse>();
  return (
    <AdminSheet title="Add a machine">
      <div className={styles.page} data-main-action>
        <div>
          <p className={pages.muted}>
            You can add any computer that has a disk. It automatically takes on the roles that the cluster needs.{" "}
            <HelpLink page="administration/add-machines">Learn more</HelpLink>
          </p>
          {isUnreachable(cluster) && !isHereOnly ? (
            <UnreachableNotice onSkip={() => setHereOnly(true)} />
          ) : (
            <JoinForm issued={issued} onIssued={setIssued} />
          )}
          <FreeSpace />
          <JoinTokens />
        </div>
        <div className={styles.side}>
          {issued !== undefined && <JoinProgress key={issued.joinTokenId} joinTokenId={issued.joinTokenId} />}
          <Requirements />
        </div>
      </div>
    </AdminSheet>
  );
}

/**
 * Explains how to make the cluster reachable. A cluster that was started with a plain `npm start` listens only on
 * localhost, so a join command would not work on another machine.
 */
function UnreachableNotice({ onSkip }: { readonly onSkip: () => void }): ReactNode {
  const guessed = guessOwnAddress(useAdmin().cluster);
  const { start, build } = useCommandNames();
  const [typed, setTyped] = useState<string>();
  const text = typed ?? guessed ?? "";
  const address = text.trim();
  const isValid = /^\w[\w.:-]*$/.test(address);
  return (
    <section className={styles.obstacle} aria-labelledby="obstacle">
      <h2 id="obstacle">
        <Shape tone="warn" size={16} />
        Other machines can’t reach this one yet
      </h2>
      <p className={pages.small}>
        The masters and nodes are listening on localhost only. To change this, restart Holdfast once. Your files and
        accounts are kept.
      </p>
      <TextField
        label="Address that other machines use to reach this one"
        value={text}
        spellCheck={false}
        onChange={setTyped}
      />
      <ol>
        <li>Stop Holdfast with Ctrl+C.</li>
        <li>
          Start it again with this command, adding any flags that you used before. Holdfast remembers the address.
          {isValid ? (
            <CommandBlock command={`${start} --advertise-host ${address}`} />
          ) : (
            <Problem text="Enter this machine’s address above, for example 192.168.1.10." />
          )}
        </li>
        <li>Leave this page open. It continues automatically.</li>
      </ol>
      {build === undefined && (
        <p className={pages.small}>
          If Holdfast runs as a service, set <code>advertise-host = {isValid ? address : "ADDRESS"}</code> in{" "}
          <code>/etc/holdfast/holdfast.conf</code> instead, and run <code>sudo systemctl restart holdfast</code>.
        </p>
      )}
      <button type="button" className={parts.textButton} onClick={onSkip}>
        Continue with this machine only
      </button>
    </section>
  );
}

interface JoinFormProps {
  readonly issued: CreateJoinTokenResponse | undefined;
  readonly onIssued: (issued: CreateJoinTokenResponse | undefined) => void;
}

function JoinForm({ issued, onIssued }: JoinFormProps): ReactNode {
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
      <Section
        title="Choose a zone"
        note="Optional. A zone is a location, such as a building. Replicas are spread across zones."
      >
        <ZoneField zone={zone} onChange={setZone} />
        <Problem
          text={
            isZoneValid ? "" : "A zone name can contain only the letters a to z, digits, dots, hyphens and underscores."
          }
        />
      </Section>
      <Section title="Run the join command on the new machine">
        {issued === undefined ? (
          <div className={form.inline}>
            <label className={form.choice}>
              <input type="checkbox" checked={isNodeOnly} onChange={(event) => setNodeOnly(event.target.checked)} />
              <span>
                Storage only.{" "}
                <span>The machine does not receive the cluster’s keys, so it can’t become a master or a gateway.</span>
              </span>
            </label>
            <div className={styles.make}>
              <DurationField label="Valid for" choices={tokenLifetimes} value={lifetimeMs} onChange={setLifetimeMs} />
              <Button look="primary" disabled={isPending || isStale || !isZoneValid} onClick={() => mutate()}>
                Generate join command
              </Button>
            </div>
            <Problem text={problemOf(error)} />
          </div>
        ) : (
          <>
            <IssuedCommand issued={issued} zone={isZoneValid ? zone : ""} />
            <button type="button" className={parts.textButton} onClick={() => onIssued(undefined)}>
              Add another machine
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
    <div className={styles.zones}>
      {zones.map((name) => (
        <Button key={name} aria-pressed={name === zone} onClick={() => onChange(name === zone ? "" : name)}>
          {name}
          {name === capacity?.firstFullZone && <small>fills up first</small>}
        </Button>
      ))}
      <input
        className={form.input}
        aria-label="Zone"
        maxLength={labelLengthMax}
        placeholder={zones.length === 0 ? "house, office, …" : "New zone"}
        value={zone}
        onChange={(event) => onChange(event.target.value.trim())}
      />
    </div>
  );
}

function IssuedCommand({
  issued,
  zone,
}: {
  readonly issued: CreateJoinTokenResponse;
  readonly zone: string;
}): ReactNode {
  const { cluster, fleet } = useAdmin();
  const { holdfast, build } = useCommandNames();
  const isRelease = build === undefined;
  const [way, setWay] = useState<(typeof ways)[number]["value"]>("Shell");
  const { joinToken, joinTokenId, expiresAtMs } = issued;
  const variables = [`HOLDFAST_JOIN=${joinToken}`, ...(zone === "" ? [] : [`HOLDFAST_ZONE=${zone}`])];
  // The gateway knows its installation even if no machine has reported one. For a storage-only token it suggests a bare
  // node, whereas this page always adds a machine.
  const joinCommand = issued.command.endsWith(joinToken) ? issued.command : `${holdfast} join ${joinToken}`;
  const commands = {
    Shell: `${joinCommand}${zone === "" ? "" : ` --zone ${zone}`}`,
    Docker: `${isRelease ? "" : "docker build -t holdfast:local . && "}docker run -d --restart unless-stopped --stop-timeout 90 --network host -v holdfast:/data -e ${variables.join(" -e ")} holdfast:local`,
    Compose: `${variables.join(" ")} docker compose -f compose/machine.yaml up -d`,
  };
  const isUsed =
    fleet?.joinTokens.some((token) => token.joinTokenId === joinTokenId && token.usedByNodeId > 0) === true;
  const expiry = momentText(Number(expiresAtMs), nowMs());
  return (
    <>
      <Switch label="Installation method" value={way} options={ways} onChange={setWay} />
      <CommandBlock command={commands[way]} testId="join-line" />
      <p className={pages.small}>
        {isUsed
          ? "This command has been used."
          : `This command works once and expires at ${expiry}. Anyone who has it can join the cluster.`}
      </p>
      {isRelease && way === "Shell" && (
        <p className={pages.small}>
          With the Debian package, run it with <code>sudo</code>. When the machine has joined, press Ctrl+C and run{" "}
          <code>sudo systemctl enable --now holdfast</code>.
        </p>
      )}
      {isRelease && way !== "Shell" && (
        <p className={pages.small}>
          The new machine needs the <HelpLink page="administration/install">container image</HelpLink>
          {way === "Compose" && " and the folder “compose” from Holdfast’s source code"}.
        </p>
      )}
      {isUnreachable(cluster) && (
        <p className={pages.small}>
          The command works only on this machine. Add <code>--data ANOTHER-FOLDER</code> when you run it.
        </p>
      )}
    </>
  );
}
