import { isHoldfastError } from "@holdfast/base";
import { useNavigate, useParams } from "@tanstack/react-router";
import { TriangleAlert } from "lucide-react";
import { useEffect, useState, type ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { formatWhen } from "../../lib/format.ts";
import { useMutation, useQuery } from "../../lib/query.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { usePasswordQuestion } from "../../ui/password-question.ts";
import { AuthCard, AuthFailure } from "../auth/auth-card.tsx";
import auth from "../auth/auth.module.css";
import { loadSession, signOut } from "../auth/session.ts";
import { PasswordDialog } from "../security/password-dialog.tsx";
import { DeleteChoice } from "./delete-choice.tsx";
import { devices } from "./device-client.ts";
import styles from "./devices.module.css";

/**
 * `/approve/REQUEST`: an app opens this page to get an app password. It has no sidebar or header, to fit into a web
 * view.
 */
export function ApprovePage(): ReactNode {
  const params: { readonly request?: string } = useParams({ strict: false });
  // The request id is kept in state, because the URL changes while the sign-in page loads.
  const [request] = useState(params.request ?? "");
  const navigate = useNavigate();
  const [mayDeletePermanently, setMayDelete] = useState(false);
  const isAsked = usePasswordQuestion((state) => state.answer !== undefined);
  const { data, error, refetch } = useQuery({
    queryKey: ["deviceRequest", request],
    queryFn: async () => ({ account: await loadSession(), app: await devices.getDeviceRequest({ request }) }),
  });
  const approval = useMutation({ mutationFn: () => devices.approveDevice({ request, mayDeletePermanently }) });
  const declining = useMutation({ mutationFn: () => devices.declineDevice({ request }) });
  const leaving = useMutation({ mutationFn: signOut });
  const isSignedOut = leaving.isSuccess || isHoldfastError(error, "unauthenticated");
  useEffect(() => {
    if (isSignedOut) void navigate({ to: "/signin", search: { next: `/approve/${request}` }, replace: true });
  }, [isSignedOut, navigate, request]);

  if (isSignedOut) return null;
  if (approval.data !== undefined) {
    return (
      <Outcome title="Connected">
        Go back to the app. To disconnect it later, end the app password <b>{approval.data.name}</b> under Security.
      </Outcome>
    );
  }
  if (declining.isSuccess) {
    return <Outcome title="Not connected">The app got no access. If it is still waiting, cancel there.</Outcome>;
  }
  const notFound = [error, approval.error, declining.error].find((one) => isHoldfastError(one, "notFound"));
  if (notFound)
    return <Outcome title="Nothing to approve">{notFound.message} To connect an app, log in there again.</Outcome>;
  if (error !== null) {
    return (
      <AuthCard title="Connect this app?" lead="The request could not be loaded.">
        <div className={auth["form"]}>
          <AuthFailure failure={explainFailure(error)} />
          <Button size="large" onClick={() => void refetch()}>
            Try again
          </Button>
        </div>
      </AuthCard>
    );
  }
  if (data === undefined) return null;
  const { account, app } = data;
  const failed = approval.error ?? declining.error ?? leaving.error;
  return (
    <AuthCard
      title="Connect this app?"
      lead={
        <>
          It can then read, change and share all files of <b>{account.email}</b>.
        </>
      }
    >
      <div className={auth["form"]}>
        <p className={styles["app"]}>
          <b>{app.name}</b>
          <small>
            Asked {formatWhen(Number(app.startedAtMs), nowMs())}
            {app.ip === "" ? "" : ` from ${app.ip}`}
          </small>
        </p>
        <p className={styles["warning"]}>
          <TriangleAlert size={18} aria-hidden />
          <span>
            {app.isElsewhere && <b>The app is at another IP address than this browser. </b>}
            Go on only if you have just started this in an app yourself. If somebody sent you this link, they would get
            your files.
          </span>
        </p>
        <DeleteChoice isChecked={mayDeletePermanently} onChange={setMayDelete} />
        {failed !== null && <AuthFailure failure={explainFailure(failed)} />}
        <Button look="primary" size="large" onClick={() => approval.isPending || approval.mutate()}>
          Connect
        </Button>
        <Button size="large" onClick={() => declining.isPending || declining.mutate()}>
          Don’t connect
        </Button>
        <button type="button" className={auth["link"]} onClick={() => leaving.mutate()}>
          Use another account
        </button>
      </div>
      {isAsked && <PasswordDialog />}
    </AuthCard>
  );
}

function Outcome({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactNode {
  // The focused button has disappeared, so an alert announces the outcome to screen readers.
  return (
    <AuthCard title={title} lead={<span role="alert">{children}</span>}>
      {null}
    </AuthCard>
  );
}
