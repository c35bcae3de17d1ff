import type { Failure } from "../../../lib/failure.ts";
import { failureOf, useQuery, useRefetchOnChange } from "../../../lib/query.ts";
import { useThrottled } from "../../../ui/hooks/use-throttled.ts";
import { fleetQueries, type FleetCommand, type FleetQuestion } from "../admin-client.ts";
import { predictionFromWire, type Prediction } from "../model/prediction.ts";
import { useAdmin } from "../use-admin.ts";

/** While the user types, a prediction is requested at most this often. */
const typingMs = 250;
/**
 * How often a prediction is refreshed. The interval can be long, because uploads change the figures only slowly and a
 * change in a node's state triggers a new request immediately.
 */
const renewEveryMs = 30_000;

/** The state of a request for a prediction. */
export interface Answer {
  /** The latest prediction. It may answer an earlier question (see `isCurrent`). */
  readonly prediction: Prediction | undefined;
  /** Whether the prediction or failure belongs to the current question. */
  readonly isCurrent: boolean;
  readonly failure: Failure | undefined;
  readonly askAgain: () => void;
}

/**
 * Requests a prediction, and repeats the request when the question or the cluster changes. No request is sent while
 * `question` is undefined.
 */
export function usePrediction(question: FleetQuestion | undefined): Answer {
  const { cluster, overview } = useAdmin();
  const asked = question === undefined ? "" : textOf(question);
  const isEnabled = useThrottled(asked, typingMs) === asked && question !== undefined;
  const query = useQuery<Prediction>({
    queryKey: ["admin", "prediction", asked],
    queryFn: async ({ signal }) =>
      predictionFromWire(await fleetQueries.predict(question === undefined ? {} : { question }, { signal })),
    enabled: isEnabled,
    placeholderData: (previous) => previous,
    refetchInterval: renewEveryMs,
  });
  const { data, error, isSuccess, isFetching, isFetchedAfterMount, isPlaceholderData, refetch } = query;
  useRefetchOnChange(
    { isFetching: isFetching || !isEnabled, refetch },
    [
      cluster.replication,
      cluster.storageClass,
      cluster.chunks.under > 0,
      cluster.nodes.map(({ liveness, intent }) => liveness + intent),
      overview.machines.map(({ masterRole, gatewayUrl }) => masterRole + gatewayUrl),
    ].join(),
  );
  return {
    prediction: error === null ? data : undefined,
    isCurrent: error !== null || (isSuccess && !isPlaceholderData && isFetchedAfterMount),
    failure: failureOf(error),
    askAgain: () => void refetch(),
  };
}

/**
 * Returns the question that asks for a command's predicted effect. The command's `reason` does not affect the
 * prediction, so it is cleared to avoid a request for every keystroke.
 */
export function questionOf(command: FleetCommand): FleetQuestion {
  const hasReason = command.value !== undefined && "reason" in command.value;
  const plain = hasReason ? ({ ...command, value: { ...command.value, reason: "" } } as FleetCommand) : command;
  return { case: "command", value: { command: plain } };
}

/** Serialises a question or command, for comparisons and query keys. */
export function textOf(message: FleetQuestion | FleetCommand): string {
  return JSON.stringify(message, (_name, value: unknown) => (typeof value === "bigint" ? String(value) : value));
}
