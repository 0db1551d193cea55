// SPDX-License-Identifier: Apache-2.0
/** Classifies the kindergartens on the page of invitations. */
import type { Invitation, InvitedDevice, Row } from "./answers";

export const STAGES = ["none", "invited", "waiting", "expired", "registered"] as const;
export type Stage = (typeof STAGES)[number];

/** A kindergarten whose link was used. */
export type UsedRow = Row & { invitation: Invitation & { device: InvitedDevice } };

/** A device that lacks a section of its kindergarten, because its approval or its removal is unfinished. */
export type Unfinished = Pick<Row, "kindergarten" | "name"> & NonNullable<Row["incomplete"]>[number];

export const unfinishedOf = ({ kindergarten, name, incomplete = [] }: Row): Unfinished[] => incomplete.map((device) => ({ ...device, kindergarten, name }));

/** Whether the device that used ROW's link is a head of all sections. */
export function isApproved(row: Row): row is UsedRow {
  const { invitation } = row;
  return invitation?.state === "approved" && !unfinishedOf(row).some(({ key_hash }) => key_hash === invitation.device?.key_hash);
}

/** A pending invitation comes first, because a kindergarten that has a device can be invited for another one. */
export function stageOf({ devices, invitation }: Row): Stage {
  if (invitation?.state === "waiting") return "waiting";
  if (invitation?.state === "valid") return "invited";
  if (devices > 0) return "registered";
  return invitation ? "expired" : "none";
}

export const needsLink = (row: Row): boolean => ["none", "expired"].includes(stageOf(row));

/** Whether a new link or a cancellation would end something that a head relies on. */
export const isPending = (row: Row): boolean => ["invited", "waiting"].includes(stageOf(row));

export const isWaiting = (row: Row): row is UsedRow => row.invitation?.state === "waiting";

/** Whether a second device opened the link, and the first is approved already. */
export const needsReview = (row: Row): row is UsedRow => row.invitation?.state === "approved" && Boolean(row.invitation.device?.tried_again_at);

/** Whether the device may not be the head's. The administrator must then tick it deliberately. */
export function isDoubtful({ invitation: { device } }: UsedRow): boolean {
  return device.tried_again_at !== null || device.other_links > 0 || device.other_roles > 0 || device.was_removed;
}
