// SPDX-License-Identifier: Apache-2.0
/* Validates the mock gateway's traffic against openapi.json. Each function returns a list of messages, which is empty if
 * nothing differs. As in tests/client/gateway/contract.py, an undescribed member or enum value is a mismatch. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const Ajv = createRequire(new URL("../../../client/portal/package.json", import.meta.url))("ajv/dist/2020");

const EVENT_SCHEMAS = { entry: "EntryEvent", list: "Bulletins", position: "Application" };
const FORMATS = { date: /^\d{4}-\d\d-\d\d$/, "date-time": /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[+-]\d\d:\d\d$/ };

const source = readFileSync(new URL("../../../client/services/gateway/openapi.json", import.meta.url), "utf8");
const { paths, components } = JSON.parse(
  source.replaceAll('"x-extensible-enum"', '"enum"').replaceAll("#/components/schemas/", ""),
  (_name, value) => (value?.properties ? { additionalProperties: false, ...value } : value),
);
const ajv = new Ajv({ allErrors: true, formats: FORMATS, schemas: components.schemas, strict: false, validateSchema: false });
const routes = Object.entries(paths).map(([template, operations]) => ({
  pattern: new RegExp(`^${template.replace(/\{(kind|key)\}/g, "[^/]+").replace(/\{\w+\}/g, "\\d+")}(\\?|$)`),
  operations,
}));

/** Validates JSON text. SCHEMA is a schema or the name of one. */
export function schemaMismatches(schema, text, label = schema) {
  if (ajv.validate(schema, JSON.parse(text))) return [];
  return ajv.errors.map(({ instancePath, message, params }) => `${label}: ${instancePath} ${message} ${params.additionalProperty ?? ""}`);
}

export const eventMismatches = (name, text) => schemaMismatches(EVENT_SCHEMAS[name], text);

export function responseMismatches({ method, url }, status, text) {
  const label = `${method} ${url} ${status}`;
  const operation = routes.find(({ pattern }) => pattern.test(url))?.operations[method.toLowerCase()];
  if (!operation) return status === 404 ? schemaMismatches("Problem", text, label) : [`${label}: the route is not described`];
  const response = operation.responses[status];
  if (!response) return [`${label}: the status is not described`];
  const { content } = response.$ref ? components.responses[response.$ref.split("/").pop()] : response;
  const schema = content[status < 400 ? "application/json" : "application/problem+json"]?.schema;
  return schema ? schemaMismatches(schema, text, label) : [`${label}: the response is not described as JSON`];
}

/** The gateway accepts a token without the body's hash from older clients, but the portal must always send it. */
export function tokenMismatches({ method, url, headers: { authorization } }, bytes) {
  if (method !== "POST" || !authorization?.startsWith("Staff ")) return [];
  const { body_sha256 } = JSON.parse(Buffer.from(authorization.split(".")[1], "base64url"));
  return body_sha256 === createHash("sha256").update(bytes).digest("base64url") ? [] : [`POST ${url}: the token does not cover the body`];
}
