// SPDX-License-Identifier: Apache-2.0
/* Serves the built pages as kezek-gateway does, and answers /api/v1 from a table:
 * {"applications/97188": value | (request) => value}, value being JSON or {status, body, headers}.
 * `listen` gets each stream of events, unless `events` gives a refusal. `page_status` refuses all pages and their files.
 * `headers` are added to all responses of the API. The API's traffic is checked against openapi.json. */
import { createServer } from "node:http";
import { readFile } from "node:fs/promises";
import { extname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";

import { eventMismatches, responseMismatches, schemaMismatches, tokenMismatches } from "./contract.js";

const TYPES = {
  ".css": "text/css",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".svg": "image/svg+xml",
  ".webmanifest": "application/manifest+json",
};
const HEADERS = {
  "Content-Security-Policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; manifest-src 'self'; " +
    "worker-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
  "Referrer-Policy": "no-referrer",
};

/** What a page's own script reads: /kk/queue/1/2022/ordinary is kk/queue/index.html. */
const OWN = /(\/(\d+|ordinary|correctional))+$/;

async function readPage(pages, path) {
  const file = extname(path) ? path : join(path.replace(OWN, ""), "index.html");
  return { bytes: await readFile(join(pages, file)), packed: await readFile(join(pages, `${file}.gz`)), type: extname(file) };
}

/** What the gateway writes into the page of a number. */
function complete(html, number, answers, mismatches) {
  const application = answers[`applications/${number}`];
  const data = typeof application === "object" ? { application, ...answers.first } : { application: null };
  for (const [member, schema] of Object.entries({ application: "Application", changes: "Changes", territory: "Territory" })) {
    if (data[member]) mismatches.push(...schemaMismatches(schema, JSON.stringify(data[member])));
  }
  return String(html)
    .replace(/<!--kezek:application-->/g, application ? number : "")
    .replace("<!--kezek:number-->", `<span class="number">${application?.position ?? ""}</span>`)
    .replace("<!--kezek:next-->", application ? "Сіз кезекте тұрсыз. Алдыңызда 41 бала бар." : "")
    .replace("<!--kezek:data-->", `<script type="application/json" id="first">${JSON.stringify(data)}</script>`);
}

/** Answers the routes for one territory and for the search from LIST, the answer to `territories`. */
function fromTerritories(path, list) {
  const [, wanted, query] = /^territories\/(\d+|search)(?:\?(.*))?$/.exec(path);
  const all = list?.territories;
  if (!all) return list;
  if (wanted !== "search") return all.find(({ territory }) => territory === Number(wanted));
  const { text = "", among, first = 1, limit = 20 } = Object.fromEntries(new URLSearchParams(query));
  const describe = ({ territory, name, contacts: { type, okrug, district, region } }) => ({ territory, name, type, okrug, district, region });
  const towns = all
    .filter(({ territory }) => !among || among.split(",").includes(String(territory)))
    .map((town) => {
      const successor = town.contacts.closed && all.find(({ territory }) => territory === town.contacts.closed.merged_into);
      return { ...describe(town), closed: !!town.contacts.closed, unopened: town.contacts.closed?.unopened, successor: successor && describe(successor) };
    })
    .sort((a, b) => a.closed - b.closed || !a.unopened - !b.unopened);
  const matches = towns.filter(({ name, district }) => `${name} ${district}`.toLowerCase().includes(text.toLowerCase()));
  const end = Number(first) - 1 + Number(limit);
  const unopened = towns.filter((town) => town.unopened).length;
  const counts = { total: towns.length, open: towns.filter(({ closed }) => !closed).length, unopened, count: matches.length, approximate: false };
  return { index: list.index, ...counts, next: end < matches.length ? end + 1 : null, territories: matches.slice(first - 1, end) };
}

/** Answers each request of a batch from the table. */
async function answerBatch({ requests }, answers, mismatches) {
  const responses = [];
  for (const { path, request, body: sent } of requests) {
    const found = answers[path.slice("/api/v1/".length)];
    const part = { method: "POST", url: path, headers: { "idempotency-key": request }, body: JSON.stringify(sent) };
    const given = typeof found === "function" ? await found(part) : found;
    const { status, body } = given.status && given.body ? given : { status: 200, body: given };
    mismatches.push(...responseMismatches(part, status, JSON.stringify(body)));
    responses.push({ status, retry_after: 0, body });
  }
  return { responses };
}

/** Public answers may be kept for `max_age` seconds. The gateway says one, but a slow machine needs longer for a page. */
async function answer(request, response, path, answers, mismatches) {
  if (path.startsWith("events") && !answers.events) {
    response.writeHead(200, { "Content-Type": "text/event-stream" }).write("\n");
    response.sendEvent = (name, value) => {
      const text = JSON.stringify(value);
      mismatches.push(...eventMismatches(name, text));
      response.write(`event: ${name}\ndata: ${text}\n\n`);
    };
    return void answers.listen?.(response);
  }
  const bytes = await buffer(request);
  const body = String(bytes);
  mismatches.push(...tokenMismatches(request, bytes));
  const batch = path === "batch" ? await answerBatch(JSON.parse(body), answers, mismatches) : undefined;
  const own = batch ?? answers[path] ?? answers[path.split("?")[0]];
  const isDerived = own === undefined && /^territories\/(\d+|search)(\?|$)/.test(path);
  const found = isDerived ? answers.territories : own;
  const answered = typeof found === "function" ? await found({ ...request, headers: request.headers, body }) : found;
  const given = isDerived ? fromTerritories(path, answered) : answered;
  const { status = given === undefined ? 404 : 200, headers, body: value = given ?? { type: "not_found", title: "?", status: 404 } } =
    given?.status && given.body ? given : {};
  // The gateway waits for the entry that a family has seen, so an application is never older than that.
  const index = Math.max(value.index, request.headers["kezek-index"] ?? 0);
  const text = JSON.stringify(value.sentence && !headers ? { ...value, index } : value);
  mismatches.push(...responseMismatches(request, status, text));
  response.writeHead(status, {
    "Content-Type": status < 400 ? "application/json" : "application/problem+json",
    "Cache-Control": request.headers.authorization ? "no-store" : `max-age=${answers.max_age ?? 60}`,
    "Content-Encoding": "gzip",
    ...(status === 401 && { "WWW-Authenticate": "Receipt, Staff" }),
    ...answers.headers,
    ...headers,
  });
  response.end(gzipSync(text));
}

/** Returns: {url, close, sent, mismatches}; `sent` has the path and the size of each answer that ended, and `mismatches`
 * has each difference from openapi.json. */
export async function serve(pages, answers, port = 0) {
  const sent = [];
  const mismatches = [];
  const server = createServer(async (request, response) => {
    response.on("finish", () => sent.push({ path: request.url, size: request.socket.bytesWritten - before }));
    const before = request.socket.bytesWritten;
    const path = decodeURI(request.url);
    try {
      if (path.startsWith("/api/v1/")) return await answer(request, response, path.slice(8), answers, mismatches);
      if (answers.page_status) return response.writeHead(answers.page_status).end("Too busy.");
      const { bytes, packed, type } = await readPage(pages, path.split("?")[0].replace(/\/$/, ""));
      const number = path.match(/^\/\w\w\/n\/(\d+)/)?.[1];
      const headers = { "Content-Type": TYPES[type], ...HEADERS };
      if (path.startsWith("/assets/")) headers["Cache-Control"] = "max-age=31536000, immutable";
      if (number) response.writeHead(200, headers).end(complete(bytes, number, answers, mismatches));
      else response.writeHead(200, { ...headers, "Content-Encoding": "gzip" }).end(packed);
    } catch (error) {
      response.writeHead(404).end(String(error));
    }
  });
  await new Promise((resolve) => server.listen(port, "127.0.0.1", resolve));
  return { url: `http://127.0.0.1:${server.address().port}`, sent, mismatches, close: () => server.closeAllConnections() ?? server.close() };
}
