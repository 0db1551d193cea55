// SPDX-License-Identifier: Apache-2.0
/** Lets a family that declines a referral shorten its list to its twin's kindergarten in the same step. */
import type { VNode } from "preact";
import { giving_up as words } from "words/losses";

import type { Application, Settings } from "../data/answers";
import { twinKindergartenOf } from "../data/application";
import { Checkbox } from "../parts/checkbox";
import { t } from "../words/say";
import { listAfter } from "./losses";

interface WaitingOnlyProps {
  application: Application;
  /** The twins that could be read with their private details. */
  twins: Application[];
  settings?: Settings;
  labelOf: (kindergarten: number) => string;
  isClosed: (kindergarten: number) => boolean;
  list?: number[];
  onChange: (list?: number[]) => void;
}

export function WaitingOnly({ application, twins, settings, list, onChange, ...names }: WaitingOnlyProps): VNode {
  const parted = settings?.by_wishes ? (application.family?.parted_twins ?? []) : [];
  const left = listAfter({ type: "decline" }, application);
  // Without a twin's code, only the family knows where that child is.
  const choices = parted.flatMap((number) => {
    const twin = twins.find((one) => one.application === number);
    return twin ? (twinKindergartenOf(twin) ?? []) : left;
  });
  return (
    <>
      {[...new Set(choices)]
        .filter((one) => !names.isClosed(one) && left.join() !== String(one))
        .map((one) => (
          <Checkbox
            key={one}
            id={`only-${one}`}
            label={t(words.only, { name: names.labelOf(one) })}
            isChecked={list?.[0] === one}
            onChange={(isChecked) => onChange(isChecked ? [one] : undefined)}
          />
        ))}
    </>
  );
}
