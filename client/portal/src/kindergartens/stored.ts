// SPDX-License-Identifier: Apache-2.0
/** Kindergartens and public details as the gateway returns them for editing. See docs/reference/details.md. */

/** The content of a `details` entry. It may have unknown keys and invalid values, which an editor keeps. */
export type Content = Record<string, unknown>;

export interface StoredDetails {
  territory: number;
  /** 0 for the territory itself. */
  kindergarten: number;
  source: "ledger" | "file" | "none";
  /** The index of the `details` entry, or 0. */
  entry: number;
  content: Content;
  problem: string | null;
}

export interface StoredKindergarten extends StoredDetails {
  name: string;
  open: boolean;
}

export interface StoredKindergartens {
  territory: number;
  next_number: number;
  /** Whether the rules have `details` entries, which they do from version 5. */
  has_details: boolean;
  kindergartens: StoredKindergarten[];
}

export const storedPath = (territory: number): string => `territories/${territory}/kindergartens/details`;
