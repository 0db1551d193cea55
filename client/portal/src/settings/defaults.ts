// SPDX-License-Identifier: Apache-2.0
/** A territory's default settings. */
import type { Settings } from "../data/answers";

/** The settings of a territory without any policy (R11). */
export const DEFAULTS: Required<Settings> = {
  evening: "18:00",
  morning: "07:00",
  first_priority: 1,
  general: 3,
  access_days: 3,
  access_unit: "working",
  referral_days: 5,
  stop_list_days: 0,
  unused_limit: 3,
  register_closed: false,
  by_wishes: false,
  halted: false,
  transfers: false,
  protect_deadlines: true,
};

export const hasDefaults = (now: Settings): boolean =>
  Object.entries(DEFAULTS).every(([key, value]) => now[key as keyof Settings] === value);
