// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";

import { useWrite, type Write } from "../data/write";
import { useLeaveWarning } from "../parts/leaving";
import type { Command } from "../record/record";
import type { Actor } from "./answers";
import { type Session, write } from "./session";

export interface Writing extends Write {
  /** It is busy, or an act is half written. The page must not turn to another child. */
  isPending: boolean;
  setUnfinished: (isUnfinished: boolean) => void;
  /** Signs and writes a command. Call it within `run`. Throws: a Problem. */
  send: <T>(path: string, command: Command, besides?: object, request?: string) => Promise<T>;
  /** As `send`, for a device that has several actors on one page. */
  sendAs: <T>(signer: Actor, path: string, command: Command, besides?: object, request?: string) => Promise<T>;
}

/** The writes of a staff member's form. */
export function useWriting(session: Session, actor: Actor): Writing {
  const state = useWrite();
  const [isUnfinished, setUnfinished] = useState(false);
  const isPending = state.isBusy || isUnfinished;
  useLeaveWarning(isPending);
  return {
    ...state,
    isPending,
    setUnfinished,
    send: (...command) => write(session, actor, ...command),
    sendAs: (...command) => write(session, ...command),
  };
}
