// SPDX-License-Identifier: Apache-2.0
/** The forms of the acts, and the history. The desk loads them when it shows an application. */
import { Acting } from "./acting";
import type { Act } from "./acts";
import { Attending } from "./attending";
import { ContactForm } from "./contact";
import { Correcting } from "./correcting";
import type { FormProps } from "./form";
import { Identifying } from "./identifying";
import { Moving } from "./moving";
import { Parting } from "./parting";
import { Redating } from "./redating";
import { Resting } from "./resting";
import { BreakEnding, Declining } from "./returning";
import { Revoking } from "./revoking";
import { Together } from "./together";
import { TransferDeclining, TransferWishing } from "./transferring";
import { Unsuitable } from "./unsuitable";
import { Wishing } from "./wishing";

export { Additions } from "./additions";
export { History } from "./history";
export { NewApplication } from "./new";

export function Form({ act, ...props }: FormProps & { act: Act }) {
  if (act === "correct" || act === "reclassify") return <Correcting act={act} {...props} />;
  if (act === "rest" || act === "postpone") return <Resting {...props} />;
  if (act === "move") return <Moving {...props} />;
  if (act === "wish") return <Wishing {...props} />;
  if (act === "ready") return <BreakEnding {...props} />;
  if (act === "decline") return <Declining {...props} />;
  if (act === "contact") return <ContactForm {...props} />;
  if (act === "revoke") return <Revoking {...props} />;
  if (act === "unsuitable") return <Unsuitable {...props} />;
  if (act === "twin") return <Together {...props} />;
  if (act === "part") return <Parting {...props} />;
  if (act === "redate") return <Redating {...props} />;
  if (act === "attend") return <Attending {...props} />;
  if (act === "identify") return <Identifying {...props} />;
  if (act === "transfer_wish") return <TransferWishing {...props} />;
  if (act === "transfer_decline") return <TransferDeclining {...props} />;
  return <Acting act={act} {...props} />;
}
