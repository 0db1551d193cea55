// SPDX-License-Identifier: Apache-2.0
/* What the check page and the department's overview say about witnesses, against a mock gateway. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { BLANK, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { actor, office, work } from "./office.js";
import { inspectScreens } from "./screens.js";
import { signersOfGolden, town } from "./town.js";
import { bigEndian, makeWitness } from "./witness.js";

const ORIGIN = "kezek.example.kz";
const TIME = "2026-11-24T07:02:00+05:00";
const RESTART = { from_entry: 211904, time: "2026-11-23T04:30:00+00:00", kept_time: "2026-11-21T22:00:00+00:00" };
const golden = (name) => readFileSync(new URL(`../replay/proof/golden/${name}`, import.meta.url), "utf8");
const PROOF = golden("position-1007");
const [paper, court, long] = ["gazet.example.kz", "prokuratura.example.kz", `<b>${"w".repeat(97)}`].map(makeWitness);

/** Returns a link to the proof's own tree, which needs no consistency proof. */
function linkBy(...witnesses) {
  const [, size, root] = /\nkezek\/\w+\n(\d+)\n(\S+)\n/.exec(PROOF);
  const tree = Buffer.concat([bigEndian(size), Buffer.from(root, "base64")]).toString("base64");
  const lines = witnesses.map(({ name, cosign }) => `— kezek/cosignature/${name} ${cosign(`${ORIGIN}\n${size}\n${root}\n`, TIME)}\n`);
  return `— kezek/witnessed/${ORIGIN} ${tree}\n${lines.join("")}`;
}

const statusOf = (witnesses, restart = null) => ({
  origin: witnesses.length > 0 ? ORIGIN : null,
  log_key: null,
  witnesses: witnesses.map((witness) => ({ key: paper.key, state: "cosigned", size: 21, problem: null, time: "2026-11-22T13:02:00+00:00", is_silent: false, ...witness })),
  restart,
});

const checkWith = (link, witnesses) => ({
  ...town(),
  max_age: 0,
  cluster: signersOfGolden(),
  "applications/1007/proof": { application: 1007, position: 1, at: 21, time: "2026-11-24T07:00:02+05:00", proof: PROOF + link },
  witnesses,
});

const forged = { ...paper, cosign: (note, time) => paper.cosign(`${note}more\n`, time) };
const textOf = async (page) => (await page.innerText("main")).replaceAll("\u00a0", " ");

test("every screen about witnesses is accessible and fits, also with the longest name (matrix)", async () => {
  const all = [paper, court, long];
  const fork = statusOf([{ ...long, state: "fork" }, paper]);
  const troubles = statusOf([{ ...long, state: "fork" }, { ...paper, state: "unreachable", is_silent: true }], RESTART);
  const screens = [
    ["witnesses-seen", "/check/1007", () => checkWith(linkBy(...all), statusOf(all)), undefined, ".findings .witnesses h2"],
    ["witnesses-fork", "/check/1007", () => checkWith(linkBy(paper), fork), undefined, ".good .card[role=alert]"],
    ["witnesses-disputed", "/check/1007", () => checkWith(linkBy(paper), troubles), undefined, ".seal.wrong ~ [role=alert]"],
    ["witnesses-staff", "/staff/overview", () => ({ witnesses: troubles }), undefined, ".witnesses + .witnesses"],
    ["witnesses-restart", "/check", () => checkWith("", statusOf(all, RESTART)), undefined, ".notice.witnesses"],
    ["witnesses-broken", "/check/1007", () => checkWith(linkBy(forged), statusOf(all)), undefined, ".seal.wrong"],
  ];
  const answers = office([actor("clerk")]);
  await work("/kk/check", answers, (page) => inspectScreens(page, answers, screens));
});

test("the check does not wait for the witnesses' status, and a forged cosignature then makes it a mismatch", async () => {
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await visit(BLANK, checkWith(linkBy(forged), () => held), async (page) => {
    await page.goto(new URL("/en/check/1007", page.url()).href);
    await page.getByRole("heading", { name: "It matches" }).waitFor();
    release(statusOf([paper]));
    await page.getByRole("heading", { name: "It does not match" }).waitFor();
    assert.doesNotMatch(await textOf(page), /Also seen/);
  });
});

test("without witnesses or their status the page says nothing of them, but a link to another tree is still a mismatch", async () => {
  const failure = { status: 503, body: { type: "busy", title: "Busy", status: 503 } };
  const answers = {};
  await visit(BLANK, answers, async (page) => {
    for (const status of [statusOf([]), failure]) {
      Object.assign(answers, checkWith(linkBy(paper), status));
      await page.show("/en/check/1007");
      await page.getByRole("heading", { name: "It matches" }).waitFor();
      await settle(page);
      assert.doesNotMatch(await textOf(page), /observer|seen|Busy/);
    }
    Object.assign(answers, checkWith(linkBy(paper).replace(" AAAAAAAAAB", " AAAAAAAAAC"), failure));
    await page.show("/en/check/1007");
    await page.getByRole("heading", { name: "It does not match" }).waitFor();
    assert.deepEqual(page.faults, []);
  });
});

test("the overview names the witnesses that are silent or refuse, and no others", async () => {
  const witnesses = statusOf([
    { name: "silent", state: "unreachable", is_silent: true },
    { name: "refusing", state: "unknown_log", time: null },
    ...["cosigned", "unreachable", "ahead", "waiting"].map((state) => ({ name: "healthy", state })),
  ]);
  await work("/en/staff/overview", office([actor("clerk")], { witnesses }), async (page) => {
    await page.getByText("It last signed").waitFor();
    const text = await textOf(page);
    assert.match(text, /silent has not signed the ledger for more than a day\. It last signed on 22 November at 18:02\./);
    assert.match(text, /refusing refuses to sign: this ledger is not on its list\./);
    assert.doesNotMatch(text, /healthy|restarted/);
  });
});
