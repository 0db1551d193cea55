// SPDX-License-Identifier: Apache-2.0
import { useAsk } from "./ask";

export interface Config {
  demo: boolean;
  /** How fast the town's time runs. */
  clock_rate: number;
  /** The version of the rules that holds. */
  rules: number;
  /** It is set if the gateway checks children in a population register. */
  population_check?: { parent: boolean } | null;
  /** Whether the gateway has a notifier. */
  notifications: boolean;
}

/** A demonstration is served on its own machine only. */
export const mayBeDemo = (): boolean =>
  typeof location !== "undefined" && /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/.test(location.hostname);

/** What a demonstration has of its own; elsewhere nothing is asked. */
export const useConfig = () => useAsk<Config>(mayBeDemo() ? "config" : null).value;

/** The version of the rules that holds: an act that a later one has is not offered. */
export const useRules = (): number => useAsk<Config>("config").value?.rules ?? 0;

/** Whether to ask for notification addresses. If the configuration cannot be read, that request shows what is wrong. */
export function useNotifications(): boolean {
  const { value, problem } = useAsk<Config>("config");
  return value ? value.notifications : problem !== undefined;
}
