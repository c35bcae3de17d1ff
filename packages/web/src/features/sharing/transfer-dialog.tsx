import { formatBytes, isHoldfastError, listWords, roles } from "@holdfast/base";
import type { TransferOffer } from "@holdfast/proto/master/v1/teams";
import type { Role } from "@holdfast/proto/model/v1/model";
import { useId, useRef, useState, type ReactNode } from "react";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { formatCount, formatDay, formatItems } from "../../lib/format.ts";
import { formatRole, nameFor, nameOf } from "../../lib/profile-words.ts";
import { problemOf, queryClient, useMutation, useQuery } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { shares } from "../../lib/share-client.ts";
import { Button } from "../../ui/button.tsx";
import { useChrome } from "../../ui/chrome-store.ts";
import { FormButtons, Modal } from "../../ui/modal.tsx";
import { closeDialog } from "../../ui/overlay-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import { useThrottled } from "../../ui/use-throttled.ts";
import { entriesOf } from "../files/drive-store.ts";
import { noRole } from "./model/access.ts";
import { teams, useOffers, useTeamFolders } from "./team-client.ts";
import styles from "./teams.module.css";
import { useAccess } from "./use-access.ts";

const typingMs = 150;
const namedMax = 5;
const keptRoles = [roles.manager, roles.editor, roles.viewer];

/** Offers a file or folder to another owner. */
export function TransferDialog({ entryId }: { readonly entryId: number }): ReactNode {
  const [name] = useState(() => entriesOf([entryId])[0]?.name ?? "");
  const [receiverName, setReceiverName] = useState("");
  const [formId, listId] = [useId(), useId()];
  const input = useRef<HTMLInputElement>(null);
  const waiting = useOffers().data?.find((offer) => Number(offer.entryId) === entryId);
  const losing = (useAccess(entryId).data?.others ?? []).filter(({ ownRole }) => !ownRole);
  const { mutate, error, isPending } = useMutation({
    mutationFn: (keptRole: Role) =>
      teams.offerTransfer({ requestId: randomHex(), entryId: BigInt(entryId), receiverName, keptRole }),
    onSuccess: (answer) => {
      closeDialog();
      // The response has a name only if the transfer took effect immediately.
      const isOffered = answer.name === "";
      const detail = isOffered ? "They find the offer under “Shared with me”, and have 14 days." : "";
      showToast(`“${name}” ${isOffered ? "is offered" : "belongs"} to ${receiverName} now`, { detail });
    },
  });
  const submit = submitHandler((form) =>
    mutate(keptRoles.find((role) => String(role) === formText(form, "role")) ?? noRole),
  );
  const names = losing.slice(0, namedMax).map(({ grantee }) => nameOf(grantee));
  if (losing.length > namedMax) names.push(`${formatCount(losing.length - namedMax)} more`);
  return (
    <Modal
      title={`Transfer “${name}”`}
      text="It moves to the new owner once they accept, with its versions, shares and links. Only they can give it back."
      onClose={closeDialog}
      initialFocus={input}
      footer={<FormButtons formId={formId} verb="Transfer" isDisabled={isPending} onCancel={closeDialog} />}
    >
      <form id={formId} className={styles["form"]} onSubmit={submit}>
        {waiting !== undefined && <OfferRow offer={waiting} onEnded={() => input.current?.focus()} />}
        <label className={styles["field"]}>
          New owner
          <input
            ref={input}
            value={receiverName}
            list={listId}
            placeholder="E-mail address or team folder"
            autoComplete="off"
            autoCapitalize="none"
            required
            onChange={({ target }) => setReceiverName(target.value)}
          />
          <span className={styles["note"]}>A team folder that you manage gets it at once.</span>
        </label>
        <Receivers id={listId} typed={receiverName} />
        <label className={styles["field"]}>
          Afterwards you
          <select name="role" defaultValue={roles.editor}>
            {keptRoles.map((role) => (
              <option key={role} value={role}>
                {formatRole(role)}
              </option>
            ))}
            <option value={noRole}>keep no share of it</option>
          </select>
          <span className={styles["note"]}>
            Unless you can manage it, your links stop until the new owner takes them over.
          </span>
        </label>
        {names.length > 0 && (
          <p className={styles["note"]}>Access through a folder above it ends for {listWords(names)}.</p>
        )}
        <Problem error={error} />
      </form>
    </Modal>
  );
}

function Receivers({ id, typed }: { readonly id: string; readonly typed: string }): ReactNode {
  const text = useThrottled(typed.trim(), typingMs);
  const { data: teamFolders = [] } = useTeamFolders();
  const { data: grantees = [] } = useQuery({
    queryKey: ["grantees", text],
    queryFn: async ({ signal }) => (text === "" ? [] : (await shares.findGrantees({ text }, { signal })).grantees),
    placeholderData: (previous) => previous,
  });
  return (
    <datalist id={id}>
      {teamFolders.map(({ teamId, name }) => (
        <option key={teamId} value={name} label="Team folder" />
      ))}
      {grantees.map(({ id: key, name, email }) => email !== "" && <option key={key} value={email} label={name} />)}
    </datalist>
  );
}

/**
 * Shows an error. The standard advice for some kinds is about uploads and files, so they get only the server's message.
 */
function Problem({ error }: { readonly error: Error | null }): ReactNode {
  const isPlain = isHoldfastError(error, "notFound", "quotaExceeded", "denied");
  return (
    <p role="alert" className={styles["problem"]}>
      {isPlain ? error.message : problemOf(error)}
    </p>
  );
}

/** The button on "Shared with me" that lists the pending ownership transfers. It is hidden if there are none. */
export function OffersButton(): ReactNode {
  const { data: offers = [] } = useOffers();
  const [isOpen, setOpen] = useState(false);
  const close = useRef<HTMLButtonElement>(null);
  if (offers.length === 0 && !isOpen) return null;
  return (
    <>
      <Button {...(offers.some(({ isIncoming }) => isIncoming) && { look: "primary" })} onClick={() => setOpen(true)}>
        Offers ({formatCount(offers.length)})
      </Button>
      {isOpen && (
        <Modal
          isWide
          title="Offers of ownership"
          text={offers.length === 0 ? "No more offers wait." : "What is accepted counts for its new owner's space."}
          onClose={() => setOpen(false)}
          initialFocus={close}
          footer={
            <Button ref={close} onClick={() => setOpen(false)}>
              Done
            </Button>
          }
        >
          {offers.map((offer) => (
            <OfferRow key={offer.entryId} offer={offer} onEnded={() => close.current?.focus()} />
          ))}
        </Modal>
      )}
    </>
  );
}

/** An offer with its buttons. `onEnded` is called before the row disappears, so that the parent can move the focus. */
function OfferRow({ offer, onEnded }: { readonly offer: TransferOffer; readonly onEnded: () => void }): ReactNode {
  const { entryId, name, isIncoming, offeredBy, receiver, keptRole } = offer;
  const email = useChrome((chrome) => chrome.email);
  const { mutate, error, isPending } = useMutation({
    async mutationFn(isAccepted: boolean) {
      const request = { requestId: randomHex(), entryId };
      if (isAccepted) {
        const accepted = await teams.acceptTransfer(request);
        showToast(`“${accepted.name}” belongs to ${nameFor(receiver, email)} now`);
      } else await teams.endTransferOffer(request);
    },
    onSuccess: () => {
      onEnded();
      return queryClient.invalidateQueries({ queryKey: ["offers"] });
    },
  });
  const kept = keptRole ? `; afterwards ${nameFor(offeredBy, email)} ${formatRole(keptRole)}` : "";
  const ending = isIncoming ? "Decline" : "Withdraw";
  return (
    <div className={styles["row"]}>
      <div className={styles["words"]}>
        {name}
        <small>{`From ${nameFor(offeredBy, email)} to ${nameFor(receiver, email)}${kept}`}</small>
        <small>
          {formatItems(Number(offer.fileCount), "file")} · {formatBytes(Number(offer.sizeBytes))} · until{" "}
          {formatDay(Number(offer.expiresAtMs))}
        </small>
        <Problem error={error} />
      </div>
      <div className={styles["buttons"]}>
        <Button aria-label={`${ending} ${name}`} disabled={isPending} onClick={() => mutate(false)}>
          {ending}
        </Button>
        {isIncoming && (
          <Button look="primary" aria-label={`Accept ${name}`} disabled={isPending} onClick={() => mutate(true)}>
            Accept
          </Button>
        )}
      </div>
    </div>
  );
}
