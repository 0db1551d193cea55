// SPDX-License-Identifier: Apache-2.0
// Reads a cluster file: whose signatures count for a checkpoint, and what the file says about restores.
import type { Schemas } from "../data/schemas";
import type { Signer } from "./checkpoint";

/** A key that was a voter of CLUSTER for the entries FROM to UNTIL. */
type Period = NonNullable<Cluster["cluster nodes"]>[number];

/** A cluster file (docs/reference/ledger-format.md). Earlier releases stored it without the voter history. */
export type Cluster = Schemas["Cluster"];

/** The first SIZE entries of a cluster's ledger. */
interface Extent {
  cluster: string;
  size: number;
}

const periodsOf = (file: Cluster, cluster: string) =>
  (file["cluster nodes"] ?? []).filter((period) => period.cluster === cluster);

const endOf = (periods: Period[]) => Math.max(0, ...periods.map(({ until }) => until));

/** Returns every key that FILE names for CLUSTER, which may be an earlier one. */
export function keysOf(file: Cluster, cluster: string): string[] {
  return [...(file.cluster === cluster ? file.nodes : []), ...periodsOf(file, cluster)].map(({ key }) => key);
}

/** Whether FILE says that a restore lost some of these entries. */
export function isLost(file: Cluster, { cluster, size }: Extent): boolean {
  const kept = endOf(periodsOf(file, cluster));
  return cluster !== file.cluster && kept > 0 && size > kept;
}

/** Returns the nodes of which a majority must have signed CHECKPOINT. For lost entries, they are the last known ones. */
export function signersOf(file: Cluster, checkpoint: Extent): Signer[] {
  const periods = periodsOf(file, checkpoint.cluster);
  const at = isLost(file, checkpoint) ? endOf(periods) : checkpoint.size;
  const voters = periods.filter(({ from, until }) => from <= at && at <= until);
  if (voters.length > 0) return voters.map(({ id, key }) => ({ id, key }));
  return checkpoint.cluster === file.cluster ? file.nodes : [];
}

/**
 * A voter can be removed between a checkpoint's last entry and its signing, and a majority of the others then signs.
 * Returns those others if the first change of the voters after CHECKPOINT was a removal, and otherwise none.
 */
export function remainingSignersOf(file: Cluster, checkpoint: Extent): Signer[] {
  const periods = periodsOf(file, checkpoint.cluster);
  const later = periods.filter(({ until }) => until >= checkpoint.size);
  const next = Math.min(...later.map(({ from, until }) => (from > checkpoint.size ? from : until + 1)));
  const before = signersOf(file, checkpoint);
  const after = periods.filter(({ from, until }) => from <= next && next <= until);
  const remaining = before.filter(({ key }) => after.some((period) => period.key === key));
  return remaining.length === after.length && after.length + 1 === before.length ? remaining : [];
}

/** Whether NOW is a later file of the cluster that KNOWN describes. A key may retire, but it stays in the file. */
export function continues(known: Cluster, now: Cluster): boolean {
  const periods = periodsOf(known, known.cluster);
  const voters = periods.length > 0 ? periods.filter(({ until }) => until === endOf(periods)) : known.nodes;
  return now.cluster === known.cluster && voters.every(({ key }) => keysOf(now, now.cluster).includes(key));
}

/**
 * If NOW claims to be restored from a cluster that KNOWN names, returns the last entry that was kept, and otherwise 0.
 * The backup may be older than the cluster that KNOWN describes.
 */
export function keptBy(now: Cluster, known: Cluster): number {
  const earlier = (now["cluster nodes"] ?? []).filter(({ cluster }) => cluster !== now.cluster);
  const isOlder = now.cluster !== known.cluster && keysOf(known, now.cluster).length > 0;
  const shared = earlier.filter(({ cluster, key }) => keysOf(known, cluster).includes(key));
  return isOlder ? 0 : Math.max(0, ...shared.map(({ cluster }) => endOf(periodsOf(now, cluster))));
}
