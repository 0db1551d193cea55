// SPDX-License-Identifier: Apache-2.0
/** The button that downloads the ledger, and the download's progress and outcome. */
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { download as words, download_failure } from "words/download";

import { save } from "../data/files";
import { Button } from "../parts/button";
import type { Session } from "../staff/session";
import { count, t } from "../words/say";
import { type Downloaded, downloadLedger } from "./download";
import { DownloadFailure } from "./failure";
import { PortalClient } from "./portalClient";

const STALL_MS = 20_000;
const RETRY_MS = 120_000;
const REDRAW_MS = 250;

interface Progress {
  done?: number;
  total?: number;
  isRetrying?: boolean;
}

interface State {
  progress?: Progress;
  result?: Downloaded;
  failure?: string;
}

const nameOf = ({ entryCount }: Downloaded): string => `kezek-${entryCount}.ledger`;

export function DownloadPanel({ session: { key } }: { session: Session }): JSX.Element {
  const [{ progress, result, failure }, setState] = useState<State>({});
  const running = useRef<AbortController>(null);
  useEffect(() => () => running.current?.abort(), []);

  async function start(): Promise<void> {
    const { signal } = (running.current = new AbortController());
    let latest: Progress = {};
    const timer = setInterval(() => signal.aborted || setState({ progress: latest }), REDRAW_MS);
    const client = new PortalClient({ key, signal, stallMs: STALL_MS, retryMs: RETRY_MS, onRetry: () => (latest.isRetrying = true) });
    setState({ progress: latest });
    try {
      const downloaded = await downloadLedger(client, (done, total) => (latest = { done, total }));
      if (signal.aborted) return;
      save(downloaded.file, nameOf(downloaded));
      setState({ result: downloaded });
    } catch (error) {
      if (!signal.aborted) setState({ failure: error instanceof DownloadFailure ? error.message : download_failure.unexpected });
    } finally {
      clearInterval(timer);
    }
  }
  function cancel(): void {
    running.current?.abort();
    setState({});
  }
  // The progress comes before the button, which keeps the focus but moves away from a double click.
  return (
    <div class="card">
      {!result && <p>{words.about}</p>}
      {progress && <ProgressBar {...progress} />}
      <div role="status">
        {progress && <p class="quiet note">{progress.isRetrying ? words.retrying : words.keep_open}</p>}
        {result && <Result {...result} />}
      </div>
      {failure && (
        <p class="error note" role="alert">
          {failure}
        </p>
      )}
      {progress ? (
        <Button onClick={cancel}>{button.cancel}</Button>
      ) : result ? (
        <Button icon="save" onClick={() => save(result.file, nameOf(result))}>
          {words.save_again}
        </Button>
      ) : (
        <Button filled icon="save" onClick={() => void start()}>
          {failure ? words.again : words.start}
        </Button>
      )}
    </div>
  );
}

function ProgressBar({ done = 0, total }: Progress): JSX.Element {
  return (
    <div class="note">
      <progress max={total} value={done} aria-labelledby="received" />
      <p class="bold" id="received">
        {total ? t(words.progress, { done: count(done), total: count(total) }) : words.preparing}
      </p>
    </div>
  );
}

function Result(result: Downloaded): JSX.Element {
  return (
    <>
      <h2>{words.done}</h2>
      <p>
        {t(words.file, { name: nameOf(result), total: count(result.entryCount) })} {result.hasNote ? words.with_note : words.without_note}
      </p>
      {result.witnessedCount > result.entryCount && (
        <p class="error note">{t(words.short, { total: count(result.witnessedCount) })}</p>
      )}
      <p class="quiet note">{words.not_saved}</p>
    </>
  );
}
