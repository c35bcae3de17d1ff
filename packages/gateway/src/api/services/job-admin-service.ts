import { create } from "@bufbuild/protobuf";
import type { JobAdminService } from "@holdfast/proto/jobs/v1/jobs";
import { ListJobsRequestSchema } from "@holdfast/proto/master/v1/jobs";
import type { Handlers } from "../call.ts";

/** Lists and cancels the jobs of all gateways. The jobs' reports are left out, because they can name users' files. */
export const jobAdminHandlers: Handlers<typeof JobAdminService> = {
  listGatewayJobs: {
    requires: "administrator",
    async handle(_request, { gateway, scope }) {
      const { jobs } = await gateway.masters.jobs.listJobs(create(ListJobsRequestSchema), scope);
      return { jobs: jobs.flatMap(({ job }) => job ?? []) };
    },
  },
  cancelGatewayJob: { requires: "administrator", handle: (request, { execute }) => execute("cancelJob", request) },
};
