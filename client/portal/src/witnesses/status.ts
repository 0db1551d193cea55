// SPDX-License-Identifier: Apache-2.0
/** The response of /api/v1/witnesses. */

export interface Witness {
  name: string;
  /** Its verifier key. */
  key: string;
  state: "waiting" | "cosigned" | "unreachable" | "unknown_log" | "unknown_key" | "invalid" | "ahead" | "fork";
  /** Of its last cosignature. */
  time: string | null;
  /** It has not cosigned for a day. */
  is_silent: boolean;
}

/** A restore lost entries, so the department began a new history at the witnesses. */
export interface Restart {
  from_entry: number;
  time: string | null;
  /** The time of the last entry that the restore kept. */
  kept_time: string | null;
}

export interface WitnessStatus {
  origin: string | null;
  witnesses: Witness[];
  restart: Restart | null;
}
