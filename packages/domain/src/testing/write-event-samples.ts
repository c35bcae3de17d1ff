import { existsSync, writeFileSync } from "node:fs";
import { toBinary } from "@bufbuild/protobuf";
import { EventSchema } from "@holdfast/proto/events/v1/events";
import { eventToWire } from "../event-codec/event-codec.ts";
import { sampleEvents } from "./events/sample-events.ts";
import { sampleFileName } from "./events/sample-file-name.ts";

// Run this file after adding events to sample-events.ts. It writes the missing encoded samples and changes no others.
for (const [position, event] of sampleEvents.entries()) {
  const file = new URL(`../../testdata/events/v1/${sampleFileName(position, event)}`, import.meta.url);
  if (!existsSync(file)) writeFileSync(file, toBinary(EventSchema, eventToWire(event)));
}
