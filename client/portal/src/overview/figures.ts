// SPDX-License-Identifier: Apache-2.0
/** The schemas `Overview` and `AreaOverview` of client/gateway/openapi.json, as far as the page reads them. */
import type { Category, Kind } from "../data/answers";

export interface QueueName {
  birth_year: number;
  kind: Kind;
}

export interface Waiting extends Record<Category, number> {
  count: number;
  without_wishes: number;
  median_days: number | null;
  /** The number of children in each range of `wait_months`. */
  waits: number[];
}

export interface Supply {
  first: number;
  any: number;
  free: number;
  open: number;
  reported: number;
  capacity: number | null;
  attending: number | null;
}

export interface Referrals {
  made: number;
  enrolled: number;
  declined: number;
  lapsed: number;
  revoked: number;
  withdrawn: number;
}

export interface Month extends Record<Category, number> {
  /** "2026-01" */
  month: string;
  waiting: number;
  applied: number;
  imported: number;
  reinstated: number;
  enrolled: number;
  placed_outside: number;
  withdrawn: number;
  reported: number;
  referrals: Referrals;
}

export interface QueueSupply extends QueueName {
  supply: Supply;
}

export interface District {
  /** It is null in the last row, which has the children and kindergartens without a district. */
  district: string | null;
  kindergartens: number;
  waiting: Waiting;
  supply: Supply;
  months: number[];
  queues: (QueueSupply & { waiting: number })[];
}

export interface Kindergarten {
  kindergarten: number;
  name: string;
  open: boolean;
  district: string | null;
  last_report: string | null;
  supply: Supply;
  referrals: Referrals;
  queues: (QueueSupply & { free_since: string | null })[];
}

/** The figures that both a territory and an area have. */
export interface Totals {
  date: string;
  /** The lower bounds of the ranges of waiting time. */
  wait_months: number[];
  states: Record<"waiting" | "called" | "referred" | "resting" | "paused", number>;
  waiting: Waiting;
  supply: Supply;
  referrals: Referrals;
  waiting_before: number;
  months: Month[];
  categories: { category: Category; waiting: Waiting }[];
  /** Only an area has `missing`, which is the sum over its territories. */
  queues: (QueueSupply & { waiting: Waiting; months: number[]; missing?: number })[];
}

export interface Figures extends Totals {
  districts: District[];
  kindergartens: Kindergarten[];
}

export type AreaLevel = "district" | "region" | "country";
export type Level = "territory" | AreaLevel;

/** The open kindergartens, by the time since their last report. */
export interface LastReports {
  count: number;
  weeks: number[];
  never: number;
}

export interface Part {
  /** The lowest number among its territories. */
  territory: number;
  /** It is null for the territories without a region or without a district. */
  name: string | null;
  territories: number;
  waiting: Waiting;
  supply: Supply;
  missing: number;
  referrals: Referrals;
  last_reports: LastReports;
  queues: (QueueSupply & { waiting: number; missing: number })[];
}

export interface AreaFigures extends Totals {
  area: AreaLevel;
  territory: number;
  region: string | null;
  district: string | null;
  territories: number;
  /** The lower bounds of the ranges in `last_reports`. */
  report_weeks: number[];
  last_reports: LastReports;
  part_level: Exclude<Level, "country">;
  part_count: number;
  first: number;
  next: number | null;
  /** One page of the parts, those with the most waiting children first. */
  parts: Part[];
}
