// SPDX-License-Identifier: Apache-2.0
/** Sends the signed requests of a download, with limits on each response and on the retries. */
import { type Bytes, join } from "../bytes";
import { authorization, type Key } from "../staff/key";
import { DownloadFailure } from "./failure";

/** The size of the largest bundle: 256 records of 4,096 bytes, each with its size. */
const BODY_SIZE_MAX = 256 * (2 + 4096);
const PAUSE_FIRST_MS = 100;
const PAUSE_MAX_MS = 6400;

export interface ClientOptions {
  key: Key;
  signal: AbortSignal;
  /** An attempt is abandoned when no byte has arrived for this long. */
  stallMs: number;
  /** A failing step is retried for this long. */
  retryMs: number;
  onRetry: () => void;
}

export interface Reply {
  /** False for the status 404. */
  isFound: boolean;
  body: Bytes;
  /** The last entry that the gateway has applied, or 0 if the response does not name it. */
  index: number;
}

/** Retry-After is a number of seconds or a date. */
function retryAfterMs({ headers }: Response): number {
  const value = headers.get("Retry-After") ?? "0";
  const delayMs = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - Date.parse(headers.get("Date") ?? "");
  return delayMs > 0 ? delayMs : 0;
}

async function readBody(response: Response, onChunk: () => void): Promise<Bytes> {
  const reader = response.body?.getReader();
  const chunks: Uint8Array[] = [];
  for (let size = 0; size <= BODY_SIZE_MAX; ) {
    const chunk = (await reader?.read())?.value;
    if (!chunk) return join(...chunks);
    chunks.push(chunk);
    size += chunk.length;
    onChunk();
  }
  throw new DownloadFailure("unexpected");
}

export class PortalClient {
  /** The portal's clock minus this device's. */
  private clockOffsetMs = 0;

  constructor(private readonly options: ClientOptions) {}

  /** Requests PATH, without retries. Throws: a DownloadFailure, unless the status is 200 or 404. */
  async get(path: string): Promise<Reply> {
    let [response, body] = await this.send(path);
    if (response.status === 401) {
      // A signature is valid only within 5 minutes of the portal's clock.
      this.clockOffsetMs = Date.parse(response.headers.get("Date") ?? "") - Date.now() || 0;
      [response, body] = await this.send(path);
    }
    const { status } = response;
    if (status === 408 || status === 429 || status >= 500) throw new DownloadFailure("unavailable", retryAfterMs(response));
    if (status !== 200 && status !== 404) throw new DownloadFailure(status === 403 ? "not_allowed" : "unexpected");
    return { isFound: status === 200, body, index: Number(response.headers.get("Kezek-Index")) || 0 };
  }

  /** Repeats STEP while it fails for a temporary reason. Throws: its last failure. */
  async retry<T>(step: () => Promise<T>): Promise<T> {
    const { signal, retryMs, onRetry } = this.options;
    let deadline: number | undefined;
    for (let pauseMs = PAUSE_FIRST_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS)) {
      try {
        return await step();
      } catch (failure) {
        const askedMs = failure instanceof DownloadFailure ? failure.retryAfterMs : undefined;
        deadline ??= performance.now() + retryMs;
        if (signal.aborted || askedMs === undefined || askedMs > retryMs || performance.now() >= deadline) throw failure;
        onRetry();
        await new Promise((resolve) => setTimeout(resolve, pauseMs + askedMs));
      }
    }
  }

  private async send(path: string): Promise<[Response, Bytes]> {
    const { key, signal, stallMs } = this.options;
    const headers = { Authorization: await authorization(key, "GET", path, Date.now() + this.clockOffsetMs) };
    const attempt = new AbortController();
    const abort = (): void => attempt.abort();
    let timer = setTimeout(abort, stallMs);
    function restartTimer(): void {
      clearTimeout(timer);
      timer = setTimeout(abort, stallMs);
    }
    signal.addEventListener("abort", abort);
    if (signal.aborted) abort();
    try {
      // A cache may have bundles from before a restore, and must not keep the ledger on a shared computer.
      const response = await fetch(path, { headers, cache: "no-store", redirect: "manual", signal: attempt.signal });
      return [response, await readBody(response, restartTimer)];
    } catch (error) {
      abort();
      throw error instanceof DownloadFailure ? error : new DownloadFailure("unavailable", 0);
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", abort);
    }
  }
}
