import { create } from "@bufbuild/protobuf";
import { ToleranceSchema, type Machine, type Tolerance } from "@holdfast/proto/machines/v1/machines";
import type { OverviewInput } from "./input.ts";
import { namesOf } from "./machines.ts";
import { chooseNextStep } from "./next-step.ts";
import { areUploadsStopped, canLoseAnyZone, type Outage } from "./outages.ts";
import { isOffline } from "./states.ts";

/** Each text completes the sentence "If this machine failed, …". */
export const outageTexts: Readonly<Record<Outage, string>> = {
  filesUnreadable: "some files would become unreadable",
  majorityLost: "the masters would lose their majority",
  noGateway: "no gateway would be left",
  uploadsBlocked: "too few nodes would be left to accept uploads",
};

/**
 * Describes which machines can fail without causing an outage, and what the administrator can do to make the cluster
 * more resilient.
 */
export function describeTolerance(view: OverviewInput, singlePoints: ReadonlyMap<Machine, Outage>): Tolerance {
  const online = view.machines.filter((machine) => !isOffline(machine));
  const cutOff = online.filter(({ host }) => view.reachability?.reasonOf("host", host) !== undefined);
  if (cutOff.length > 0)
    return create(ToleranceSchema, {
      sentence: "It is unknown whether the cluster can survive the loss of a machine.",
      detail: `Connections from ${namesOf(cutOff)} to other machines fail.`,
      nextStep: "Check the firewalls between the machines.",
      isUrgent: true,
    });
  // An outage that has already begun makes no machine a single point of failure.
  const isUnreadable = (view.status.chunks?.missing ?? 0n) > 0n;
  if (singlePoints.size === 0 && (isUnreadable || areUploadsStopped(view)))
    return create(ToleranceSchema, {
      sentence: isUnreadable ? "Some files are already unreadable." : "Uploads have already stopped.",
      detail: "The loss of one more machine would not affect any other file.",
    });
  if (singlePoints.size === 0) {
    const detail = `Files would stay readable and writable${canLoseAnyZone(view) ? ", even if a whole zone failed" : ""}.`;
    return create(ToleranceSchema, {
      canLoseAny: true,
      sentence: "The cluster can survive the loss of any one machine.",
      detail,
    });
  }
  const nextStep = chooseNextStep(view, online);
  if (online.length === 1)
    return create(ToleranceSchema, { sentence: `Everything depends on one machine, ${namesOf(online)}.`, ...nextStep });
  const byOutage = Map.groupBy(singlePoints, ([, outage]) => outage);
  const reasons = [...byOutage].map(([outage, entries]) => {
    const machines = entries.map(([machine]) => machine);
    const subject =
      machines.length === 1 ? namesOf(machines) : `one of ${byOutage.size === 1 ? "them" : namesOf(machines)}`;
    return `If ${subject} failed, ${outageTexts[outage]}.`;
  });
  if (singlePoints.size >= online.length) {
    const sentence = "Every online machine is a single point of failure.";
    return create(ToleranceSchema, { sentence, detail: reasons.join(" "), ...nextStep });
  }
  const predicate = singlePoints.size === 1 ? "is a single point of failure" : "are single points of failure";
  return create(ToleranceSchema, {
    sentence: `${namesOf([...singlePoints.keys()])} ${predicate}.`,
    detail: [...reasons, "The cluster can survive the loss of any other machine."].join(" "),
    ...nextStep,
  });
}
