// SPDX-License-Identifier: Apache-2.0
/** Shows a family what its action ends, before the action is sent. */
import type { VNode } from "preact";
import { network } from "words";
import { losing } from "words/losses";

import type { Application, Settings } from "../data/answers";
import { useKindergartens } from "../data/kindergartens";
import { labelOf } from "../parts/teaching";
import type { Action } from "./losses";
import { describeLosses } from "./sentences";

interface LossesProps {
  action: Action;
  application: Application;
  /** Only a decline depends on them. */
  settings?: Settings;
  /** While this is unknown, the family is warned about its addresses. */
  hasNotifier?: boolean;
}

export function Losses({ action, application, settings, hasNotifier = true }: LossesProps): VNode | null {
  const kindergartens = useKindergartens(application.territory, application.kind);
  if (!application.family) return <p>{network.loading}</p>;
  const label = (kindergarten: number): string => labelOf(kindergartens, kindergarten, application);
  const sentences = describeLosses(action, { application, settings, hasNotifier }, losing, label);
  if (sentences.length === 0) return null;
  return (
    <div class="losses">
      {sentences.map((sentence) => (
        <p key={sentence}>{sentence}</p>
      ))}
    </div>
  );
}
