import { defineEvent, unannounced } from "../../kernel/feature.ts";
import { evolveNameVacated } from "../changes/vacated-names.ts";
import { entryName } from "../tree/lookup.ts";

/** How a file keeps its identity when a program saves it in several steps (ADR 57). The commands are those of entries. */
export const savingFeature = [
  defineEvent("nameVacated", {
    ...unannounced,
    since: "first",
    evolve: evolveNameVacated,
    describe: (event, tables) => `${entryName(tables, event.entryId)} may be saved anew`,
  }),
];
