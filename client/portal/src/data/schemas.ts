// SPDX-License-Identifier: Apache-2.0
/** The types of client/services/gateway/openapi.json. `npm run check` generates the file that they come from. */
import type { components, operations } from "../../generated/openapi";

export type Schemas = components["schemas"];

/** The body of an operation's 200 response, for those whose schema has no name. */
export type ResponseOf<Name extends keyof operations> = operations[Name]["responses"] extends {
  200: { content: { "application/json": infer Body } };
}
  ? Body
  : never;

/** Makes optional members required. It is for members that the gateway always sends in reply to the portal's query. */
export type With<T, Names extends keyof T> = T & Required<Pick<T, Names>>;
