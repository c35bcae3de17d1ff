import { createClient } from "@connectrpc/connect";
import { must, safeInteger } from "@holdfast/base";
import { WarningService, type Warning } from "@holdfast/proto/rewind/v1/warnings";
import { Link, useLocation, useNavigate } from "@tanstack/react-router";
import { TriangleAlert, X } from "lucide-react";
import { useEffect, useState, type ReactNode } from "react";
import { createPortal } from "react-dom";
import { formatFolderPath, formatMoment } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { randomHex } from "../../lib/random.ts";
import { translated, transport } from "../../lib/rpc.ts";
import { Button, IconButton } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { HelpLink } from "../../ui/help-link.tsx";
import { Modal } from "../../ui/modal.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { AppDataExplanation, setAppData } from "../devices/app-data.tsx";
import { historyRoute } from "../files/history/history-address.ts";
import { lossText } from "../files/rewind/rewind-words.ts";
import { openShareDialog } from "./share-search.ts";
import styles from "./warning-notices.module.css";

const warningClient = translated(createClient(WarningService, transport));

/**
 * Shows the open warnings about mass changes below the top bar, on every page. The warnings are loaded again whenever
 * `revision` changes.
 */
export function WarningNotices({ revision }: { readonly revision: unknown }): ReactNode {
  const [warnings, setWarnings] = useState<readonly Warning[]>([]);
  const [answerCount, setAnswerCount] = useState(0);
  useEffect(() => {
    const outdated = new AbortController();
    const { signal } = outdated;
    warningClient.listWarnings({}, { signal }).then(
      (answer) => setWarnings(answer.warnings),
      (thrown: unknown) => signal.aborted || showFailure(thrown),
    );
    return () => outdated.abort();
  }, [revision, answerCount]);
  const isInHistory = useLocation({ select: ({ pathname }) => pathname.startsWith("/history/") });
  // Once the device is disconnected, the notice only leads to History, where it would take up the space for the files.
  const shown = warnings.filter((warning) => !(isInHistory && isDisconnected(warning)));
  const place = document.querySelector("#notices");
  if (place === null || shown.length === 0) return null;
  return createPortal(
    <section className={styles.notices} aria-label={t("Warnings")}>
      {shown.map((warning) => (
        <Notice key={warning.warningId} warning={warning} onAnswered={() => setAnswerCount((count) => count + 1)} />
      ))}
    </section>,
    place,
  );
}

function Notice({ warning, onAnswered }: { readonly warning: Warning; readonly onAnswered: () => void }): ReactNode {
  const { warningId, who, text, isOwn, canDisconnect, sharedEntryId } = warning;
  const navigate = useNavigate();
  const [isBusy, setBusy] = useState(false);
  const [isMarking, setMarking] = useState(false);
  const isLost = warning.lostCount >= warning.fileCount;
  const answer = (work: () => Promise<void>) => () => {
    if (isBusy) return;
    setBusy(true);
    void work()
      .catch(showFailure)
      .finally(() => {
        setBusy(false);
        onAnswered();
      });
  };
  const respond = answer(async () => {
    if (canDisconnect) {
      await warningClient.disconnectDevice({ requestId: randomHex(), warningId });
      showToast(t("“{name}” has been disconnected.", { name: warning.changer?.device ?? "" }));
    }
    if (isLost) return;
    const terms = must((await warningClient.getWarningTerms({ warningId })).terms, "the answer has terms");
    const [user, device] = [Number(terms.changer?.userId), Number(terms.changer?.deviceId)];
    await navigate(historyRoute(Number(terms.entryId), { at: Number(terms.fromMs), rewind: true, user, device }));
  });
  const dismiss = (mutes: boolean) =>
    answer(async () => {
      await warningClient.dismissWarning({ requestId: randomHex(), warningId, mutes });
      if (mutes && warning.changer?.isRewind !== true)
        showToast(t("You won’t be warned about this device for 30 days."));
      document.querySelector<HTMLElement>("#view")?.focus();
    });
  const mark = answer(async () => {
    setMarking(false);
    await setAppData(warning.appFolderId, true);
    await warningClient.dismissWarning({ requestId: randomHex(), warningId });
    document.querySelector<HTMLElement>("#view")?.focus();
  });
  return (
    <div className={styles.notice} aria-busy={isBusy}>
      <TriangleAlert size={20} aria-hidden />
      <div className={styles.body}>
        <p role="alert">
          <b>{`${who} ${text}.`}</b>
        </p>
        <p>
          {t("The changes started on {date}.", { date: formatMoment(safeInteger(warning.firstAtMs)) })}{" "}
          {warning.lostCount > 0 && `${lossText(warning.lostCount)} `}
          {isLost
            ? t("If you did not expect this, revoke the access and restore the files from a backup.")
            : adviceFor(warning)}{" "}
          <HelpLink page="how-to/recover-from-ransomware#respond-to-a-warning-about-mass-changes">
            {t("Learn more")}
          </HelpLink>
        </p>
        <div className={styles.actions}>
          {isLost ? (
            canDisconnect && <Button onClick={respond}>{t("Disconnect")}</Button>
          ) : (
            <Button look="primary" onClick={respond}>
              {canDisconnect ? t("Disconnect and rewind") : t("Review and rewind")}
            </Button>
          )}
          <Button onClick={dismiss(true)}>{isOwn ? t("That was me") : t("That was expected")}</Button>
          {warning.appFolderId !== 0n && (
            <Button onClick={() => setMarking(true)}>{t("Mark as application data")}</Button>
          )}
          {isOwn && isFromSession(warning) && <Link to="/security">{t("Review your sessions")}</Link>}
          {sharedEntryId !== 0n && (
            <Link to="/open/$entryId" params={{ entryId: String(sharedEntryId) }} search={openShareDialog}>
              {t("Change their access")}
            </Link>
          )}
        </div>
      </div>
      <IconButton label={t("Dismiss this warning")} onClick={dismiss(false)}>
        <X size={18} />
      </IconButton>
      {isMarking && <MarkDialog path={warning.appFolderPath} onConfirm={mark} onClose={() => setMarking(false)} />}
    </div>
  );
}

interface AppDataOfferProps {
  readonly folder: { readonly entryId: bigint; readonly path: string };
  readonly onClose: () => void;
}

/** Offers to mark a folder in which most of the space is used by what S3 clients have overwritten or deleted. */
export function AppDataOffer({ folder, onClose }: AppDataOfferProps): ReactNode {
  const mark = () => void setAppData(folder.entryId, true).then(onClose, showFailure);
  return <MarkDialog path={folder.path} onConfirm={mark} onClose={onClose} />;
}

interface MarkDialogProps {
  readonly path: string;
  readonly onConfirm: () => void;
  readonly onClose: () => void;
}

function MarkDialog({ path, onConfirm, onClose }: MarkDialogProps): ReactNode {
  return (
    <Modal
      title={t("Mark “{name}” as application data?", { name: formatFolderPath(path) })}
      text={t("Do this only if you expected these changes, and nobody keeps documents in this folder.")}
      onClose={onClose}
      footer={
        <>
          <Button onClick={onClose}>{t("Cancel")}</Button>
          <Button look="primary" onClick={onConfirm}>
            {t("Mark as application data")}
          </Button>
        </>
      }
    >
      <p>
        <AppDataExplanation />
      </p>
    </Modal>
  );
}

function isFromSession({ changer }: Warning): boolean {
  return changer?.changer?.deviceId === 0n || changer?.isRewind === true;
}

function isDisconnected(warning: Warning): boolean {
  return warning.isOwn && !warning.canDisconnect && !isFromSession(warning);
}

function adviceFor(warning: Warning): string {
  if (warning.canDisconnect) return t("If you did not expect this, the device may be infected with ransomware.");
  if (isDisconnected(warning)) return t("The device has been disconnected. You can now rewind its changes.");
  return warning.isOwn
    ? t("If this was not you, change your password first, and then rewind the changes.")
    : t("If you did not expect this, remove their access first, and then rewind their changes.");
}
