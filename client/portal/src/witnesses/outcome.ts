// SPDX-License-Identifier: Apache-2.0
/** Finds out which of the gateway's witnesses saw the checkpoint of a proof. */
import { type Checkpoint, isLinkLine } from "../proof/checkpoint";
import { findSightings, hasBrokenLink, readLink, type Sighting } from "../proof/witnessLink";
import type { WitnessStatus } from "./status";

export interface Outcome {
  /** It is empty if no witness has seen the checkpoint yet, and null if the link is broken. */
  sightings: Sighting[] | null;
  /** A link that the gateway sent because the proof's own was missing or outdated. It belongs at the proof's end. */
  addedLink?: string;
}

const withoutRestarts = (origin: string): string => origin.replace(/(\/restart-\d+)+$/, "");

async function verifyLink(checkpoint: Checkpoint, { origin, witnesses, restart }: WitnessStatus): Promise<Sighting[] | null> {
  if (await hasBrokenLink(checkpoint)) return null;
  const link = readLink(checkpoint.linkLines);
  if (!link) return [];
  if (link.origin === origin) return findSightings(link, witnesses.map(({ key }) => key));
  // A link from before a restart is not wrong, but it says nothing about the present history.
  return restart && origin && withoutRestarts(link.origin) === withoutRestarts(origin) ? [] : null;
}

/** Returns the gateway's link from the first SIZE entries, or "" if it has none yet. Throws if it does not say which. */
async function fetchLink(size: number): Promise<string> {
  const response = await fetch(`/witnessed/link/${size}`, { cache: "no-cache" });
  if (response.status === 503) return "";
  const text = await response.text();
  if (!response.ok || !isLinkLine(text)) throw new Error(`no witness link for ${size} entries: status ${response.status}`);
  return text;
}

/** Returns nothing if the gateway has no witnesses. Throws if a link is needed and the request for it fails. */
export async function findOutcome(checkpoint: Checkpoint, status: WitnessStatus): Promise<Outcome | undefined> {
  if (status.witnesses.length === 0) return undefined;
  const sightings = await verifyLink(checkpoint, status);
  if (sightings?.length !== 0) return { sightings };
  const addedLink = await fetchLink(checkpoint.size);
  const linkLines = addedLink.split("\n").filter((line) => line !== "");
  return { sightings: await verifyLink({ ...checkpoint, linkLines }, status), addedLink };
}
