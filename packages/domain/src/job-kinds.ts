import { alertJobs } from "./accounts/alerts/feature.ts";
import { directoryJobs } from "./accounts/directory/feature.ts";
import { providerJobs } from "./accounts/provider/feature.ts";
import { emailJobs } from "./activity/notifications/emails.ts";
import { auditJobs } from "./audit/delivery.ts";
import { offsiteJobs } from "./cluster/offsite/decide-jobs.ts";
import { extractionJobs } from "./files/extractions/decide.ts";
import { webhookJobs } from "./s3/webhooks/delivery.ts";

/** The kinds of job that gateways run. Each kind also has a `JobWorker` in the gateway. */
export const jobKinds = [
  offsiteJobs,
  extractionJobs,
  webhookJobs,
  alertJobs,
  emailJobs,
  directoryJobs,
  providerJobs,
  auditJobs,
];
