import { dayMs, minuteMs, spanText, splitAddress } from "@holdfast/base";
import type { Duplicate } from "@holdfast/proto/model/v1/model";
import type { Finding } from "./finding.ts";
import type { OverviewInput } from "./input.ts";

/** A refused copy stops within seconds. Its warning lasts long enough to cause an alert, and then becomes a notice. */
const warningMs = 5 * minuteMs;

/** Reports the processes that any master has refused in the last day because their identity was in use. */
export function* checkDuplicates({ status }: Pick<OverviewInput, "status">): Generator<Finding> {
  const recent = status.masters
    .flatMap(({ duplicates }) => duplicates)
    .filter(({ ageMs }) => ageMs < dayMs)
    .toSorted((left, right) => Number(left.ageMs - right.ageMs));
  // A copy of a machine is reported once, although its master and nodes are refused too.
  for (const [, group] of Map.groupBy(recent, ({ refusedAddress }) => hostOf(refusedAddress))) {
    const machines = group.filter(({ role }) => role === "machine");
    const shown = machines.length > 0 ? machines : group;
    for (const [, [latest]] of Map.groupBy(shown, ({ name }) => name)) if (latest) yield describe(latest);
  }
}

function hostOf(address: string): string {
  return /^(\[.*\]|[^:]*):\d+$/.test(address) ? splitAddress(address).host : address;
}

function describe({ role, name, address, refusedAddress, ageMs }: Duplicate): Finding {
  return {
    kind: "duplicate_refused",
    severity: ageMs < warningMs ? "warning" : "notice",
    subject: name,
    title: `A second copy of the ${role} ${name} was started at ${refusedAddress}`,
    cause: `It was refused ${ageMs < minuteMs ? "a moment" : spanText(Number(ageMs))} ago, because ${name} was already running at ${address}.`,
    action:
      role === "gateway"
        ? "Give each gateway its own `--name`."
        : `Switch off the copy, or move it to a separate network. If the original is the one at ${refusedAddress}, stop the other one and then start the original again.`,
    helpPage: "administration/move-or-copy-a-server",
  };
}
