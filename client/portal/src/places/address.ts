// SPDX-License-Identifier: Apache-2.0
/** The address of free places names a queue, and may name a child in it: /kk/places/1#2022-ordinary-97188. */
import { language } from "calendar";

import type { Application, Kind } from "../data/answers";

export interface Whose {
  birth_year: number;
  kind: Kind;
  /** Without it, the device's only child, if it is in that queue. */
  application?: number;
}

export const fragmentOf = ({ birth_year, kind, application }: Whose) => `#${birth_year}-${kind}${application ? `-${application}` : ""}`;

export const placesOf = (application: Application) => `/${language}/places/${application.territory}${fragmentOf(application)}`;

export function readFragment(): Whose | undefined {
  const [, year, kind, application] = /^#(\d{4})-(ordinary|correctional)(?:-(\d+))?$/.exec(location.hash) ?? [];
  return year ? { birth_year: Number(year), kind: kind as Kind, application: Number(application) || undefined } : undefined;
}
