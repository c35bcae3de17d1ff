import type { Failure } from "../../../lib/failure.ts";
import { failureOf, useQuery } from "../../../lib/query.ts";
import { useThrottled } from "../../../ui/use-throttled.ts";
import { fleetQueries, type FleetCommand, type FleetQuestion } from "../admin-client.ts";
import { predictionFromWire, type Prediction } from "../model/prediction.ts";

const typingMs = 250;

export interface Answer {
  /** The latest prediction; it can belong to an earlier question, see `isCurrent`. */
  readonly prediction: Prediction | undefined;
  readonly isCurrent: boolean;
  readonly failure: Failure | undefined;
  readonly askAgain: () => void;
}

/** Requests a prediction, and a new one shortly after the question changes. Undefined requests nothing. */
export function usePrediction(question: FleetQuestion | undefined): Answer {
  const asked = question === undefined ? "" : textOf(question);
  const isSettled = useThrottled(asked, typingMs) === asked;
  const { data, error, isSuccess, isFetching, isPlaceholderData, refetch } = useQuery<Prediction>({
    queryKey: ["admin", "prediction", asked],
    queryFn: async ({ signal }) =>
      predictionFromWire(await fleetQueries.predict(question === undefined ? {} : { question }, { signal })),
    enabled: question !== undefined && isSettled,
    placeholderData: (previous) => previous,
  });
  return {
    prediction: error === null ? data : undefined,
    isCurrent: error !== null || (isSuccess && !isPlaceholderData && !isFetching),
    failure: failureOf(error),
    askAgain: () => void refetch(),
  };
}

/** Equal for equal questions or commands. */
export function textOf(message: FleetQuestion | FleetCommand): string {
  return JSON.stringify(message, (_name, value: unknown) => (typeof value === "bigint" ? String(value) : value));
}
