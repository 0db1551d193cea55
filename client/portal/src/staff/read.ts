// SPDX-License-Identifier: Apache-2.0
/** Reads what takes more than one request, so that useAsk() cannot. */
import { useEffect, useState } from "preact/hooks";

import { type Asked, Problem } from "../data/ask";

export type Read<T> = Pick<Asked<T>, "value" | "problem" | "again">;

/** Calls READ at first, and whenever SUBJECT changes. After `again`, no value is returned until READ has ended, so that
 * nobody acts on old figures. */
export function useRead<T>(read: () => Promise<T>, subject?: unknown): Read<T> {
  const [turn, setTurn] = useState(0);
  const [result, setResult] = useState<{ turn: number; value?: T; problem?: Problem }>();
  useEffect(() => {
    let isCurrent = true;
    read().then(
      (value) => isCurrent && setResult({ turn, value }),
      (problem) => {
        if (!(problem instanceof Problem)) throw problem;
        if (isCurrent) setResult({ turn, problem });
      },
    );
    return () => void (isCurrent = false);
  }, [turn, subject]);
  return { ...(result?.turn === turn ? result : {}), again: () => setTurn((last) => last + 1) };
}
