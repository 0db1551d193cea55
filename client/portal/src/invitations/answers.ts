// SPDX-License-Identifier: Apache-2.0
/** The responses of client/gateway/openapi.json about the invitations of heads. */

export interface InvitedDevice {
  key_hash: string;
  used_at: string;
  /** When another device first opened the used link. */
  tried_again_at: string | null;
  /** The number of other kindergartens whose links it has used too. */
  other_links: number;
  other_roles: number;
  /** Whether one of its roles was removed in the past. */
  was_removed: boolean;
}

export interface Invitation {
  state: "valid" | "expired" | "waiting" | "approved";
  /** It changes when the invitation is replaced or used, or gets a warning. */
  version: string;
  last_day: string;
  device: InvitedDevice | null;
}

/** An open kindergarten, as an administrator sees it. */
export interface Row {
  kindergarten: number;
  name: string;
  /** The number of its registered devices. */
  devices: number;
  invitation: Invitation | null;
}

export interface Invitations {
  kindergartens: Row[];
}

/** An invitation, as the holder of its link sees it. */
export interface LinkStatus {
  state: Invitation["state"] | "used" | "closed";
  territory: number;
  kindergarten: number;
  name: string;
  last_day: string;
}
