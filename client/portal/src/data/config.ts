// SPDX-License-Identifier: Apache-2.0
import { type Problem, useAsk } from "./ask";
import type { ResponseOf, Schemas } from "./schemas";

export type Config = Schemas["Config"];

/** A demonstration is served on its own machine only. */
export const mayBeDemo = (): boolean =>
  typeof location !== "undefined" && /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/.test(location.hostname);

/** What a demonstration has of its own; elsewhere nothing is asked. */
export const useConfig = () => useAsk<Config>(mayBeDemo() ? "config" : null).value;

/** Whether the town has a notifier, or undefined until that is known. If the answer cannot be read, it is true, so that
 * the request for the addresses shows what is wrong. `outage` is set if the notifier's machine did not answer. */
export function useNotifier(isWanted = true): { exists?: boolean; outage?: Problem } {
  const { value, problem } = useAsk<Config>(isWanted ? "config" : null);
  const isAbsentHere = value?.notifications === false;
  // Of several gateways, only one has the notifier. The proxy routes this path to it, but not the configuration.
  const other = useAsk<ResponseOf<"areNotificationsOffered">>(isAbsentHere ? "applications/1/addresses/offered" : null);
  if (!isAbsentHere) return { exists: value ? !!value.notifications : problem && true };
  const outage = other.problem?.status === 404 ? undefined : other.problem;
  return { exists: other.value?.notifications ?? (other.problem && !!outage), outage };
}

/** Whether to ask for notification addresses. */
export const useNotifications = (): boolean => useNotifier().exists ?? false;
