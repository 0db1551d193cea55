// SPDX-License-Identifier: Apache-2.0
import { useEffect, useMemo } from "preact/hooks";

import { type Asked, type Question, useAsk } from "./ask";
import { keepCopy, recallCopy } from "./store";

interface Kept<T> {
  path: string;
  value: T;
}

/** Asks, and keeps the answer on the phone: without a network the last one is there. Answers with the same NAME take each
 * other's place. It never returns the answer or the problem of an earlier path. */
export function useKept<T>(path: string | null, name = path, question?: Question): Asked<T> {
  const asked = useAsk<T>(path, question);
  const { kept, earlier } = useMemo(() => ({ kept: path === null ? undefined : recallCopy<Kept<T>>(`${name}`), earlier: asked }), [path]);
  const value = path === null || asked.value === earlier.value ? undefined : asked.value;
  useEffect(() => {
    if (value) keepCopy(`${name}`, { path, value });
  }, [value]);
  return {
    ...asked,
    value: value ?? (kept?.path === path ? kept.value : undefined),
    isAnswered: value !== undefined,
    problem: path === null || asked.problem === earlier.problem ? undefined : asked.problem,
  };
}
