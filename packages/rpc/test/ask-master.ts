// Queries the cluster's status with the standard gRPC library. Usage: ask-master.ts HOST:PORT CERTIFICATE.pem (see
// docs/reference/grpc.md).
import { readFileSync } from "node:fs";
import { create, fromBinary, toBinary, toJsonString } from "@bufbuild/protobuf";
import { Client, credentials } from "@grpc/grpc-js";
import { GetClusterStatusRequestSchema, GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";

const [address = "", certificateFile = ""] = process.argv.slice(2);
const pem = readFileSync(certificateFile);
// Certificates name processes, not hosts.
const security = credentials.createSsl(pem, pem, pem, { checkServerIdentity: () => undefined });
const client = new Client(address, security, { "grpc.ssl_target_name_override": "holdfast" });
client.makeUnaryRequest(
  "/holdfast.master.v1.QueryService/GetClusterStatus",
  (request) => Buffer.from(toBinary(GetClusterStatusRequestSchema, request)),
  (answer) => fromBinary(GetClusterStatusResponseSchema, answer),
  create(GetClusterStatusRequestSchema),
  (error, status) => {
    process.stdout.write(status === undefined ? String(error) : toJsonString(GetClusterStatusResponseSchema, status));
    client.close();
  },
);
