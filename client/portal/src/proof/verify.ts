// SPDX-License-Identifier: Apache-2.0
/** Checks proofs with what this device remembers: the nodes' keys, and the last checkpoint that was right. */
import { check, network } from "words";

import { ask, Problem } from "../data/ask";
import { type Config, mayBeDemo } from "../data/config";
import { keep, recall } from "../data/store";
import { checkContent, checkGrowth, type Finding, newest, type Proof, readProof, type Seen } from "./check";
import { type Checkpoint, readCheckpoint } from "./checkpoint";
import { checkVoters, type Cluster, continues, isLost, isSignedByPresent, keptBy, keysOf, signersOf } from "./signers";
import { hasBrokenLink } from "./witnessLink";

export interface Report {
  /** Of the first text. */
  proof: Proof;
  findings: Finding[];
  right: boolean;
  /** The proof is right, but the present nodes did not sign it. */
  hasFormerKeys: boolean;
}

/** The cluster was restored from a backup, and lost entries that this device saw or that a proof covers. */
export class Loss extends Error {
  constructor(
    /** If this device saw them: when it did, and how its owner accepts the restored ledger. */
    readonly seen?: { date: string; accept: () => void },
  ) {
    super("entries were lost in a restore");
  }
}

interface Trust {
  /** The cluster file that this device remembers, and the last checkpoint that was right. */
  known?: Cluster;
  seen?: Seen;
  /** The file to check with: the gateway's if it follows from the known one, and otherwise the known one. */
  file?: Cluster;
  isAnswered: boolean;
  /** FILE is of a restored cluster. Nobody has signed its keys, so they count only for a ledger that extends SEEN. */
  isRestored: boolean;
}

/** A demonstration is founded anew at each start, and nobody else can give it this address. */
const isDemo = async () => mayBeDemo() && (await ask<Config>("config").catch(() => undefined))?.demo === true;

/** Compares the gateway's cluster file with what this device remembers. Throws a Loss if entries that it saw are gone. */
export async function findTrust(): Promise<Trust> {
  const now = await ask<Cluster>("cluster", { isAgain: true }).catch(() => undefined);
  const [known, seen] = [recall<Cluster>("cluster"), recall<Seen>("checkpoint")];
  if (!now) return { known, seen, file: known, isAnswered: false, isRestored: false };
  const accept = () => {
    keep("cluster", now);
    keep("checkpoint");
  };
  const isSame = !known || continues(known, now);
  const kept = isSame ? 0 : keptBy(now, known);
  if (!isSame && !kept) {
    if (!(await isDemo())) return { known, seen, file: known, isAnswered: true, isRestored: false };
    accept();
    return { file: now, isAnswered: true, isRestored: false };
  }
  if (seen && (isLost(now, seen) || (kept > 0 && seen.size > kept))) throw new Loss({ date: seen.date, accept });
  if (!known) keep("cluster", now);
  return { known, seen, file: now, isAnswered: true, isRestored: kept > 0 };
}

async function fetchBytes(path: string, cache: RequestCache) {
  const response = await fetch(path, { cache });
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  return new Uint8Array(await response.arrayBuffer());
}

/** Returns the gateway's newest checkpoint, or nothing if it does not answer. */
const fetchNewest = () =>
  fetchBytes("/checkpoint", "no-cache")
    .then((bytes) => readCheckpoint(new TextDecoder().decode(bytes)))
    .catch(() => undefined);

/** Whether one of the two is the beginning of the other; undefined if the gateway does not answer. */
async function agree(checkpoint: Checkpoint, seen: Seen): Promise<boolean | undefined> {
  const compare = async (cache: RequestCache) => (await checkGrowth(checkpoint, seen, (path) => fetchBytes(path, cache))).right;
  try {
    // The browser keeps tiles for ever, so it may still have those of entries that a restore lost.
    return (await compare("default")) || (await compare("reload"));
  } catch {
    return undefined;
  }
}

/** Checks that CHECKPOINT, the one that this device saw last, and HEAD, the newest one, are all of one ledger. */
async function compareAll({ file, seen, isRestored }: Trust, checkpoint: Checkpoint, head?: Checkpoint): Promise<Finding[]> {
  const results: (boolean | undefined)[] = [];
  if (seen) results.push(keysOf(file!, seen.cluster).length > 0 && (await agree(checkpoint, seen)));
  if (seen && isRestored && head?.cluster === file!.cluster && head.size <= seen.size) results.push(false);
  if (head !== checkpoint) {
    const isSigned = head && (await checkVoters(file!, head)).right;
    if (isSigned) results.push(await agree(head!, newest(checkpoint, seen ?? null, "")));
    // A head that is newer than the file says nothing against a proof of the same cluster.
    else results.push(checkpoint.cluster === file!.cluster ? undefined : isSigned);
  }
  if (results.length === 0) return [];
  const right = !results.includes(false) && (results.includes(undefined) ? undefined : true);
  return [{ what: "grown", right, since: seen?.date }];
}

/** For entries that this device has seen, only the keys that it knew count, whichever others the gateway names. */
async function checkSigners({ known, seen, file }: Trust, checkpoint: Checkpoint): Promise<Finding> {
  const named = signersOf(file!, checkpoint);
  const keys = known && seen && checkpoint.size <= seen.size ? keysOf(known, checkpoint.cluster) : [];
  const hasStranger = keys.length > 0 && named.some(({ key }) => !keys.includes(key));
  const trusted = hasStranger ? known! : file!;
  if (signersOf(trusted, checkpoint).length > 0) return checkVoters(trusted, checkpoint);
  return { what: "signed", right: false, signed: 0, of: file!.nodes.filter(({ until }) => !until).length };
}

/** Whether PROOF is about this application: its number, its call, or its own entry. */
function isAbout(proof: Proof, application: number): boolean {
  return (proof.kind === "position" ? proof.application : proof.called || proof.index) === application;
}

/** Checks the proofs TEXTS, which have to be about APPLICATION if that was asked for. Throws: a SyntaxError if one is none, a
 * Problem without the nodes' keys or with new ones that cannot be checked now, a Loss. */
export async function verify(texts: string[], today: string, application?: number): Promise<Report> {
  const proofs = texts.map(readProof);
  const { checkpoint } = proofs[0];
  const contents = await Promise.all(proofs.map(checkContent));
  const isAsked = (proof: Proof) => application === undefined || isAbout(proof, application);
  const trust = await findTrust();
  const { file, seen } = trust;
  const isNamed = file !== undefined && keysOf(file, checkpoint.cluster).length > 0;
  if (!file || (!isNamed && !trust.isAnswered)) throw new Problem("offline", check.no_signers);

  const signatures = await Promise.all(proofs.map((proof) => checkSigners(trust, proof.checkpoint)));
  const findings: Finding[] = [
    ...contents.map((content, i) => ({ ...content, right: content.right === true && isAsked(proofs[i]) }) as Finding),
    signatures.find((finding) => !finding.right) ?? signatures[0],
  ];
  if (isLost(file, checkpoint) && findings.every((finding) => finding.right)) throw new Loss();

  const isEarlier = isNamed && checkpoint.cluster !== file.cluster;
  const arePresent = await Promise.all(proofs.map((proof) => isSignedByPresent(file, proof.checkpoint)));
  const isFormer = findings.every((finding) => finding.right) && arePresent.includes(false);
  const head = isEarlier || isFormer ? await fetchNewest() : checkpoint;
  findings.push(...(await compareAll(trust, checkpoint, head)));
  const brokenLinks = await Promise.all(proofs.map((proof) => hasBrokenLink(proof.checkpoint)));
  if (brokenLinks.includes(true)) findings.push({ what: "link", right: false });
  const right = findings.every((finding) => finding.right !== false);
  const isCompared = findings.every((finding) => finding.right);
  if (right && !isCompared && trust.isRestored) throw new Problem("offline", network.offline);
  if (isCompared && (isEarlier || trust.isRestored)) findings.push({ what: "restored", right: true });
  if (right && (!trust.isRestored || head?.cluster === file.cluster)) keep("cluster", file);
  if (isCompared) keep("checkpoint", newest(checkpoint, seen ?? null, today));
  return { proof: proofs[0], findings, right, hasFormerKeys: right && isFormer };
}
