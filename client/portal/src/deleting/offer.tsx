// SPDX-License-Identifier: Apache-2.0
/** The control that deletes a child, or all children, from this device after a confirmation. */
import { language } from "calendar";
import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";
import { deleting, views } from "words/families";

import { Way } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { t } from "../words/say";
import { forget, type Owner } from "./forget";

interface OfferProps {
  /** Without it, everything is deleted. */
  owner?: Owner;
  label?: string;
  /** The path of the page that is opened afterwards. */
  next?: string;
  /** Replaces the advice to save the receipt. */
  children?: ComponentChildren;
}

export function DeletionOffer({ owner, label = deleting.offer, next = `/${language}/`, children }: OfferProps): VNode {
  const [isAsking, setAsking] = useState(false);
  if (!isAsking) {
    return (
      <Way icon="phone" onClick={() => setAsking(true)}>
        {label}
      </Way>
    );
  }
  return (
    <Confirm
      question={owner ? deleting.question : deleting.question_all}
      act={owner?.code ? deleting.act_code : deleting.act}
      onYes={() => forget(owner).then(() => location.replace(next))}
      onNo={() => setAsking(false)}
    >
      {owner?.application && <p class="bold">{owner.name || t(views.application, { n: String(owner.application) })}</p>}
      {children ?? <p>{deleting.save_first}</p>}
      <p class="note">{deleting.what}</p>
      <p class="note">{deleting.history}</p>
    </Confirm>
  );
}
