// SPDX-License-Identifier: Apache-2.0
import { useRef, useState } from "preact/hooks";
import { staff } from "words/staff";

import { Problem } from "../data/ask";
import { useLeaveWarning } from "../parts/leaving";
import type { Command } from "../record/record";
import type { Actor } from "./answers";
import { type Session, write } from "./session";

export interface Writing {
  isBusy: boolean;
  /** It is busy, or an act is half written. The page must not turn to another child. */
  isPending: boolean;
  setUnfinished: (isUnfinished: boolean) => void;
  /** Why the last command was refused; or that nobody knows what became of it. */
  problem?: Problem;
  /** Returns: nothing if it was refused. */
  send: <T>(path: string, command: Command, besides?: object, request?: string) => Promise<T | undefined>;
  /** As `send`, for a device that has several actors on one page. */
  sendAs: <T>(signer: Actor, path: string, command: Command, besides?: object, request?: string) => Promise<T | undefined>;
  /** Does ACT, in which commands are made and sent. Whoever presses twice does it once. */
  once: (act: () => Promise<void>) => Promise<void>;
  /** What is not answered yet stays. */
  forget: () => void;
}

/** Writes commands of a staff member, one at a time. */
export function useWriting(session: Session, actor: Actor): Writing {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const [isUnfinished, setUnfinished] = useState(false);
  const isActing = useRef(false);
  const isPending = isBusy || isUnfinished;
  useLeaveWarning(isPending);

  const waitForAgain = () =>
    new Promise<void>((resolve) => {
      const again = () => {
        removeEventListener("online", again);
        setProblem(undefined);
        resolve();
      };
      addEventListener("online", again);
      setProblem(new Problem("unsure", staff.unsure, 0, { again }));
    });

  async function sendAs<T>(signer: Actor, path: string, command: Command, besides: object = {}, request?: string): Promise<T | undefined> {
    setBusy(true);
    setProblem(undefined);
    try {
      const onSilence = () => setProblem(new Problem("unsure", staff.repeating));
      const answer = await write<T>(session, signer, path, command, besides, waitForAgain, request, onSilence);
      setProblem(undefined);
      return answer;
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      setProblem(error);
      return undefined;
    } finally {
      setBusy(isActing.current);
    }
  }
  async function once(act: () => Promise<void>) {
    if (isActing.current) return;
    isActing.current = true;
    setBusy(true);
    try {
      await act();
    } finally {
      isActing.current = false;
      setBusy(false);
    }
  }
  const forget = () => setProblem((last) => (last?.type === "unsure" ? last : undefined));
  return { isBusy, isPending, setUnfinished, problem, send: (...rest) => sendAs(actor, ...rest), sendAs, once, forget };
}
