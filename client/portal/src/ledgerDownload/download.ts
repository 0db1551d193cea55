// SPDX-License-Identifier: Apache-2.0
/** Assembles a ledger file from the gateway's routes. client/audit/fetch/download.c explains the order of the requests. */
import { areEqual, type Bytes } from "../bytes";
import type { Schemas } from "../data/schemas";
import { tilePath, WIDTH } from "../proof/tiles";
import type { Staff } from "../staff/answers";
import { DownloadFailure } from "./failure";
import { LedgerFileWriter } from "./ledgerFile";
import type { PortalClient, Reply } from "./portalClient";

const NOTE_SIZE_MAX = 16384;

export interface Downloaded {
  file: Blob;
  entryCount: number;
  hasNote: boolean;
  /** The size in the note, which can exceed `entryCount`. */
  witnessedCount: number;
}

/** The ledger that a gateway has. */
interface Head {
  cluster: string;
  entryCount: number;
}

interface Note {
  bytes: Bytes;
  entryCount: number;
}

function parseJson<T>({ body }: Reply): Partial<T> {
  try {
    return { ...(JSON.parse(new TextDecoder().decode(body)) as T) };
  } catch {
    throw new DownloadFailure("unexpected");
  }
}

/** Reads the gateway's head, which must be of the same cluster as KNOWN and have at least as many entries. */
async function readHead(client: PortalClient, known?: Head): Promise<Head> {
  const reply = await client.get("/api/v1/staff");
  const { cluster } = parseJson<Staff>(reply);
  if (!cluster || !Number.isSafeInteger(reply.index) || reply.index < 1) throw new DownloadFailure("unexpected");
  if (known && cluster !== known.cluster) throw new DownloadFailure("replaced");
  if (known && reply.index < known.entryCount) throw new DownloadFailure("behind", 0);
  return { cluster, entryCount: reply.index };
}

/** Returns an empty note only if the portal has no witnesses. */
async function readNote(client: PortalClient): Promise<Note> {
  const witnesses = await client.get("/api/v1/witnesses");
  if (!witnesses.isFound || parseJson<Schemas["Witnesses"]>(witnesses).origin === null) return { bytes: new Uint8Array(), entryCount: 0 };

  const { isFound, body } = await client.get("/witnessed/checkpoint").catch((failure: DownloadFailure) => {
    throw new DownloadFailure("no_note", failure.retryAfterMs);
  });
  const size = /^\S+\n(\d+)\n\S{44}\n\n(— .+\n)+$/.exec(new TextDecoder().decode(body))?.[1];
  if (!isFound || !size || body.length > NOTE_SIZE_MAX) throw new DownloadFailure("no_note");
  return { bytes: body, entryCount: Number(size) };
}

/** Whether BYTES are exactly COUNT records, each after its size as a big-endian u16. */
function isBundle(bytes: Bytes, count: number): boolean {
  let offset = 0;
  for (; count > 0 && offset + 2 < bytes.length; count--) offset += 2 + (bytes[offset] << 8) + bytes[offset + 1];
  return count === 0 && offset === bytes.length;
}

async function readBundle(client: PortalClient, head: Head, number: number): Promise<Bytes> {
  const count = Math.min(WIDTH, head.entryCount - number * WIDTH);
  const { isFound, body } = await client.get(tilePath("entries", number, count));
  if (!isFound) {
    await readHead(client, head);
    throw new DownloadFailure("behind", 0);
  }
  if (!isBundle(body, count)) throw new DownloadFailure("unexpected");
  return body;
}

/** Throws: a DownloadFailure. */
export async function downloadLedger(client: PortalClient, onProgress: (done: number, total: number) => void): Promise<Downloaded> {
  const { cluster } = await client.retry(() => readHead(client));
  const note = await client.retry(() => readNote(client));
  const awaitHead = (entryCount: number): Promise<Head> => client.retry(() => readHead(client, { cluster, entryCount }));
  const head = await awaitHead(note.entryCount).catch((failure: DownloadFailure) => {
    if (failure.reason !== "behind") throw failure;
    return awaitHead(0);
  });
  const last = Math.ceil(head.entryCount / WIDTH) - 1;
  const lastBundle = await client.retry(() => readBundle(client, head, last));
  const writer = new LedgerFileWriter();

  await writer.writeHeader(note.bytes, head.entryCount);
  for (let number = 0; number <= last; number++) {
    onProgress(number * WIDTH, head.entryCount);
    const bundle = await client.retry(() => readBundle(client, head, number));
    if (number === last && !areEqual(bundle, lastBundle)) throw new DownloadFailure("replaced");
    await writer.writeBundle(bundle);
  }
  await client.retry(() => readHead(client, head));
  return { file: await writer.finish(), entryCount: head.entryCount, hasNote: note.bytes.length > 0, witnessedCount: note.entryCount };
}
