import { useRef, useState, type ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { Button } from "../../ui/button.tsx";
import { Modal } from "../../ui/modal.tsx";
import { OfferRow } from "./offer-row.tsx";
import { useOffers } from "./team-client.ts";
import { TransferProblem } from "./transfer-problem.tsx";

/** The button on "Shared with me" that lists the pending ownership transfers. It is hidden if there are none. */
export function OffersButton(): ReactNode {
  const { data: offers = [], error } = useOffers();
  const [isOpen, setOpen] = useState(false);
  const close = useRef<HTMLButtonElement>(null);
  if (offers.length === 0 && error === null && !isOpen) return null;
  return (
    <>
      <Button {...(offers.some(({ isIncoming }) => isIncoming) && { look: "primary" })} onClick={() => setOpen(true)}>
        {error === null ? t("Offers ({count, number})", { count: offers.length }) : t("Offers")}
      </Button>
      {isOpen && (
        <Modal
          isWide
          title={t("Ownership transfers")}
          text={
            offers.length === 0 && error === null
              ? t("There are no more pending offers.")
              : t("Accepted items count towards the new owner’s storage quota.")
          }
          onClose={() => setOpen(false)}
          initialFocus={close}
          footer={
            <Button ref={close} onClick={() => setOpen(false)}>
              {t("Done")}
            </Button>
          }
        >
          {error !== null && <TransferProblem error={error} />}
          {offers.map((offer) => (
            <OfferRow key={offer.entryId} offer={offer} onEnded={() => close.current?.focus()} />
          ))}
        </Modal>
      )}
    </>
  );
}
