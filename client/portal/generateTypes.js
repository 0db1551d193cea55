// SPDX-License-Identifier: Apache-2.0
// @ts-check
/* Writes generated/openapi.d.ts, the types of the gateway's responses. Only the type checker reads it. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";

import openapiTS, { astToString } from "openapi-typescript";

const text = readFileSync(new URL("../services/gateway/openapi.json", import.meta.url), "utf8");
// The portal is released with its gateway, so it knows every value of an extensible enum.
const types = await openapiTS(JSON.parse(text.replaceAll('"x-extensible-enum"', '"enum"')), {
  defaultNonNullable: false,
  emptyObjectsUnknown: true,
});
mkdirSync(new URL("generated", import.meta.url), { recursive: true });
writeFileSync(new URL("generated/openapi.d.ts", import.meta.url), astToString(types));
