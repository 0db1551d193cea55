// SPDX-License-Identifier: Apache-2.0
/** The answers of client/gateway/openapi.json that only staff get. */
import type { Application, Delivery, Kind } from "../data/answers";

export type Role = "administrator" | "clerk" | "kindergarten" | "portal" | "auditor" | "operator" | "none";

export interface Actor {
  number: number;
  role: Role;
  /** 0: all. */
  territory: number;
  /** 0: none. */
  kindergarten: number;
  key_hash: string;
  kindergarten_name?: string;
}

export interface Staff {
  key_hash: string;
  cluster: string;
  /** The nodes' time, milliseconds since 1970 UTC. */
  clock: number;
  actors: Actor[];
}

export interface OwnPlaces {
  birth_year: number;
  kind: Kind;
  state: "reported" | "published" | "priority" | "open";
  free: number;
  last_day: string | null;
}

export interface Referred {
  application: number;
  birth_year: number;
  kind: Kind;
  referral: number;
  last_day: string;
}

export interface Ended {
  application: number;
  birth_year: number;
  kind: Kind;
  how: "lapsed" | "declined" | "revoked" | "withdrawn";
  date: string;
}

export interface Attending {
  application: number;
  birth_year: number;
  kind: Kind;
  /** It is set while the child is in a transfer to another kindergarten. */
  leaving: { last_day: string } | null;
}

/** A child that is in a transfer to this kindergarten. */
export interface Arriving {
  application: number;
  birth_year: number;
  kind: Kind;
  last_day: string;
  confirmed: boolean;
}

export interface OwnKindergarten {
  kindergarten: number;
  name: string;
  territory: number;
  open: boolean;
  index: number;
  now: string;
  next_evening: string;
  next_morning: string;
  places: OwnPlaces[];
  /** True if no places are published at `next_evening`. */
  halted?: boolean;
  referred: Referred[];
  /** The referrals that ended without enrolment in the last 31 days, newest first. */
  ended: Ended[];
  /** This list and the next two are present from version 5 of the rules. */
  attending?: Attending[];
  arriving?: Arriving[];
  wishing?: { birth_year: number; kind: Kind; count: number }[];
}

/** Whether a family can be reached. It has no personal data. */
export interface ReachStatus {
  has_contact: boolean;
  reminded_at: string | null;
  can_remind: boolean;
  addresses: Delivery[];
}

/** A page of the looks of one device at families' names and telephone numbers, newest first. */
export interface DeviceLooks {
  looks: { id: number; at: string; application: number }[];
  more: boolean;
}

export interface Found {
  /** The child's pseudonym, for a clerk's record. */
  child: string;
  applications: Application[];
}
