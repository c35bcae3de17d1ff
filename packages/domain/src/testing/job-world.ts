import { must } from "@holdfast/base";
import { ReportJobRequestSchema, type ReportPurpose } from "@holdfast/proto/master/v1/jobs";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { decideClaim, decideJobReport } from "../cluster/jobs/decide.ts";
import { parseJobId, readJobs } from "../cluster/jobs/state.ts";
import { controllerRules, decideStep } from "../features.ts";
import { jobKinds } from "../job-kinds.ts";
import { DomainWorld } from "./domain-world.ts";

/** A claim. The kind's name and the subject are empty if the machine got no job. */
export type TestLease = ReturnType<typeof parseJobId> & { readonly leaseId: string };

/** A world in which a test acts as the gateways that run jobs. */
export class JobWorld extends DomainWorld {
  #idCount = 0;

  newId(): string {
    return (++this.#idCount).toString(16).padStart(32, "0");
  }

  /** Lets these controllers do all their work, one after the other. */
  runControllers(...names: readonly string[]): void {
    for (const name of names) {
      const rules = must(controllerRules.get(name), "the controller is declared");
      while (this.apply(decideStep(this.tables, rules, { atMs: this.atMs, isDiskLow: false })) > 0);
    }
  }

  /** Claims the first job that a machine may run. */
  claim(machine = "attic"): TestLease {
    this.runControllers("jobs");
    const leaseId = this.newId();
    const claimed = readJobs(this.tables).find(({ jobId }) => {
      const result = decideClaim(this.tables, jobKinds, { jobId, machine, leaseId });
      return result.ok && this.apply(result.value) > 0;
    });
    return { ...parseJobId(claimed?.jobId ?? ""), leaseId };
  }

  /** Sends a report, and returns the number of events or the kind of the refusal. */
  report({ name, leaseId }: TestLease, purpose: ReportPurpose, value: object = {}, failure = ""): number | string {
    const request = messageOf(ReportJobRequestSchema, {
      leaseId,
      purpose,
      failure,
      report: { of: { case: name, value } },
    });
    const result = decideJobReport(this.tables, jobKinds, plainOf(ReportJobRequestSchema, request), this.atMs);
    return result.ok ? this.apply(result.value) : result.error.kind;
  }
}
