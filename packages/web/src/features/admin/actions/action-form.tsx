import type { ReactNode } from "react";
import { useAdminDialog, type AdminDialog } from "../admin-store.ts";
import { ClusterClassForm, ConversionForm, FolderClassForm } from "../storage/class-forms.tsx";
import { AddNodeForm } from "./add-node-form.tsx";
import { HousekeepingForm, ScrubForm, TransferForm } from "./cluster-forms.tsx";
import { RemoveMachineForm, RoleForm } from "./machine-form.tsx";
import {
  ActivateForm,
  DrainForm,
  FailForm,
  LabelForm,
  MaintenanceForm,
  RemoveForm,
  StartLocalForm,
  StopLocalForm,
} from "./node-forms.tsx";
import { ReplaceForm } from "./replace-form.tsx";
import { TestFailureForm } from "./test-failure-form.tsx";

/** Shows the open dialog. This module is loaded lazily, after the page. */
export function AdminDialogs(): ReactNode {
  const dialog = useAdminDialog((state) => state.dialog);
  return dialog && <ActionForm request={dialog} />;
}

/** Shows the form for an action, as a dialog or, inside `InlineForm`, as part of the page. */
export function ActionForm({ request }: { readonly request: AdminDialog }): ReactNode {
  switch (request.kind) {
    case "drain":
      return <DrainForm node={request.node} />;
    case "activate":
      return <ActivateForm node={request.node} />;
    case "maintenance":
      return <MaintenanceForm node={request.node} />;
    case "fail":
      return <FailForm node={request.node} />;
    case "replace":
      return <ReplaceForm node={request.node} />;
    case "remove":
      return <RemoveForm node={request.node} />;
    case "label":
      return <LabelForm node={request.node} />;
    case "startLocal":
      return <StartLocalForm node={request.node} processName={request.processName} />;
    case "stopLocal":
      return <StopLocalForm node={request.node} processName={request.processName} />;
    case "housekeeping":
      return <HousekeepingForm change={request.change} />;
    case "scrub":
      return <ScrubForm nodes={request.nodes} />;
    case "transfer":
      return <TransferForm master={request.master} />;
    case "addNode":
      return <AddNodeForm />;
    case "clusterClass":
      return <ClusterClassForm request={request} />;
    case "folderClass":
      return <FolderClassForm request={request} />;
    case "conversion":
      return <ConversionForm isPaused={request.isPaused} />;
    case "testFailure":
      return <TestFailureForm startWith={request} />;
    case "machine":
      return request.change === "remove" ? (
        <RemoveMachineForm machine={request.machine} />
      ) : (
        <RoleForm machine={request.machine} change={request.change} />
      );
  }
}
