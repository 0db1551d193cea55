// SPDX-License-Identifier: Apache-2.0
/** The forms of the acts. The desk loads them when it shows an application. */
import { Acting } from "./acting";
import type { Act } from "./acts";
import { ContactForm } from "./contact";
import type { FormProps } from "./form";
import { Parting } from "./parting";
import { Redating } from "./redating";
import { Revoking } from "./revoking";
import { Together } from "./together";
import { Wishing } from "./wishing";

export { Additions } from "./additions";
export { NewApplication } from "./new";

export function Form({ act, ...props }: FormProps & { act: Act }) {
  if (act === "wish") return <Wishing {...props} />;
  if (act === "contact") return <ContactForm {...props} />;
  if (act === "revoke") return <Revoking {...props} />;
  if (act === "twin") return <Together {...props} />;
  if (act === "part") return <Parting {...props} />;
  if (act === "redate") return <Redating {...props} />;
  return <Acting act={act} {...props} />;
}
