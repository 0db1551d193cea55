// SPDX-License-Identifier: Apache-2.0
/* An administrator brings a register from Excel into the queue. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { findBarriers } from "./browser.js";
import { actor, office, work } from "./office.js";
import { encode, importedFrom, makeRegister, to1251, toCsv, withTitles } from "./registers.js";
import { accepted, created } from "./town.js";

const PAGE = "/kk/staff/register";
const COUNT = 50;
const hex = (bytes, from, to) => bytes.subarray(from, to).toString("hex");
const to1251Of = (file) => ({ ...file, buffer: Buffer.from(to1251(file.buffer.toString().slice(1))) });
const fileOf = (rows, name = "register.csv") => ({ name, mimeType: "text/csv", buffer: Buffer.from(`\ufeff${toCsv(withTitles(rows))}`) });

/** A queue that takes signed applications as the nodes do: each request once, each child once. */
function makeQueue() {
  const known = [];
  const requests = new Map();
  const enter = ({ headers, body }) => {
    const request = headers["idempotency-key"];
    const record = Buffer.from(JSON.parse(body).record, "base64");
    const one = { child: hex(record, 56, 72), secret: hex(record, 72, 88), wishes: [], ...importedFrom(record) };
    if (!requests.has(request)) {
      if (known.some(({ child, kind }) => child === one.child && kind === one.kind)) return { status: 409, body: { type: "duplicate", title: "…", status: 409 } };
      const application = 1000 + known.length;
      known.push({ ...one, application });
      requests.set(request, application);
    }
    return created(requests.get(request));
  };
  const answers = {
    applications: enter,
    pseudonyms: ({ body }) => ({ child: JSON.parse(body).iin.map((iin) => createHash("md5").update(iin).digest("hex")) }),
    "territories/1/known": ({ body }) => {
      const asked = JSON.parse(body).child;
      return { applications: known.filter(({ child }) => asked?.includes(child) ?? true) };
    },
    policies: { index: 1 },
  };
  return { known, requests, answers };
}

const administrator = [actor("administrator")];
const open = (answers, act, options) => work(PAGE, office(administrator, answers), act, options);
const choose = async (page, file) => {
  if ((await page.locator(".stages + .plain").count()) > 0) await page.goto(page.url());
  await page.setInputFiles("#file", file);
};
const press = (page, name, options) => page.getByRole("button", { name }).click(options);

const chooseEncoding = async (page, encoding) => {
  await page.check(`#encoding [value="${encoding}"]`);
  await press(page, "Жалғастыру");
};

const bring = async (page, file, count = COUNT) => {
  await choose(page, file);
  await press(page, "Кезекпен салыстыру");
  await press(page, `Кезекке енгізу: ${count}`);
};
const download = async (page, name) => {
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, name)]);
  return readFileSync(await file.path(), "utf8");
};
const textOf = async (page) => (await page.locator("body").innerText()).replace(/\s+/g, " ");
const isIn = (page, count = COUNT) => page.getByText(`порталға енген балалар: ${count}`).waitFor();

test("a register goes from Excel into the queue, with its dates and its order", async () => {
  const { known, answers } = makeQueue();
  const policies = [];
  answers.policies = ({ body }) => policies.push(Buffer.from(JSON.parse(body).record, "base64")) && { index: 1 };
  const rows = makeRegister(COUNT);
  await open(answers, async (page) => {
    await choose(page, fileOf(rows));
    await page.getByRole("button", { name: "Кезекпен салыстыру" }).waitFor();
    assert.deepEqual(await findBarriers(page), []);
    await press(page, "Кезекпен салыстыру");
    await page.getByRole("button", { name: `Кезекке енгізу: ${COUNT}` }).waitFor();
    assert.equal(known.length, 0); // Nothing is written before that is pressed.
    await press(page, `Кезекке енгізу: ${COUNT}`);
    await isIn(page);

    // The codes of the list are those that the ledger has.
    const lines = (await download(page, "Excel үшін сақтау")).trim().split("\r\n").slice(1);
    for (const [number, , , application, code] of lines.map((line) => line.split(";").map((cell) => cell.replace(/"/g, "")))) {
      const bytes = Buffer.from(BigInt(code.replace(/-/g, "").slice(0, -1)).toString(16).padStart(32, "0"), "hex");
      const entry = known.find((one) => one.application === Number(application));
      assert.equal(createHash("sha256").update(bytes).digest("hex").slice(0, 32), entry.secret);
      const [, , , , applied, privilege] = rows[Number(number) - 1];
      assert.equal(entry.applied_ms, Date.parse(`${applied.split(".").reverse().join("-")}T00:00:00+05:00`) + Number(number));
      assert.equal(entry.category, privilege === "" ? "general" : privilege === "военнослужащий" ? "out_of_turn" : "first_priority");
    }
    assert.equal(lines.length, COUNT);

    await press(page, "Тізілімді жабу");
    assert.deepEqual(policies, []);
    await press(page, "Біржола жабу");
    await page.getByText("Көктал: тізілім жабылды.").waitFor();
    assert.deepEqual(await findBarriers(page), []);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
    assert.deepEqual(page.faults, []);
  });
  assert.equal(policies[0].subarray(-1)[0], 1);
});

test("a page that was closed in the middle goes on with the same file, and two tabs double nothing", async () => {
  const { known, requests, answers } = makeQueue();
  const enter = answers.applications;
  let isAway = false;
  let tellLost = () => {};
  const lost = new Promise((resolve) => (tellLost = resolve));
  answers.applications = (request) => {
    const answer = enter(request);
    if (known.length > 20) tellLost();
    return known.length <= 20 || isAway ? answer : new Promise(() => {}); // It is written, and the answer never comes.
  };
  const file = fileOf(makeRegister(COUNT));
  await open(answers, async (closed, context) => {
    await bring(closed, file);
    await lost;
    const codes = new Set(known.map(({ secret }) => secret));
    const url = closed.url();
    await closed.close();
    isAway = true;
    const tabs = [await context.newPage(), await context.newPage()];
    for (const tab of tabs) await tab.goto(url);
    await tabs[0].getByText("Бұл компьютерде 50 баланың коды сақтаулы.").waitFor();
    for (const tab of tabs) {
      await choose(tab, file);
      await press(tab, "Кезекпен салыстыру");
      await press(tab, /^Кезекке енгізу: /, { trial: true });
    }
    for (const tab of tabs) await press(tab, /^Кезекке енгізу: /);
    for (const tab of tabs) await isIn(tab);
    assert.ok([...codes].every((code) => known.some(({ secret }) => secret === code)));
  });
  assert.equal(known.length, COUNT);
  assert.equal(requests.size, COUNT);
});

test("the progress of a comparison counts children, not requests", async () => {
  const { answers } = makeQueue();
  await open(answers, async (page) => {
    await page.route("**/api/v1/pseudonyms", (route) => route.fulfill({ status: 503, json: { type: "unavailable", title: "…" } }));
    await choose(page, fileOf(makeRegister(COUNT)));
    await press(page, "Кезекпен салыстыру");
    await page.locator(`progress[max="${COUNT}"]`).waitFor();
  });
});

test("a comparison that meets a limit on identity numbers says how long it takes, and waits as it is told", async () => {
  const { answers } = makeQueue();
  const pseudonyms = { per_hour: 20, per_day: 30 };
  const refusals = [[503, 600, "Кемінде 2 сағ 30 мин"], [429, 7200, "Кемінде 26 сағ 0 мин"]];
  await open(answers, async (page) => {
    let count = 0;
    await page.route("**/api/v1/pseudonyms", (route) => {
      const [status, wait] = refusals[count++] ?? [];
      const json = { type: status === 503 ? "busy" : "too_many", title: "…", status, pseudonyms };
      return status ? route.fulfill({ status, headers: { "Retry-After": String(wait) }, json }) : route.fallback();
    });
    await choose(page, fileOf(makeRegister(COUNT)));
    await page.clock.install();
    await press(page, "Кезекпен салыстыру");
    for (const [i, [, wait, estimate]] of refusals.entries()) {
      await page.getByText(estimate).waitFor();
      await page.clock.fastForward(1000 * wait * 0.5);
      await page.getByText("pseudonym-rate").waitFor();
      assert.equal(count, i + 1);
      await page.clock.fastForward(1000 * wait * 0.5);
    }
    await page.getByRole("button", { name: `Кезекке енгізу: ${COUNT}` }).waitFor();
  }, { serviceWorkers: "block" }); // A page with options is not reused, so its clock affects no other test.
});

test("what is not right is a list for Excel, and comes in once the register is corrected", async () => {
  const { known, answers } = makeQueue();
  const rows = makeRegister(8);
  const late = rows[1][4];
  rows[1][4] = "31.02.2023";
  rows[2][1] = "=HYPERLINK(1)";
  rows[2][2] = "";
  rows[4][5] = "по списку";
  await open(answers, async (page) => {
    await choose(page, fileOf(rows));
    await page.getByText("Алдымен барлық сұраққа жауап беріңіз.").waitFor();
    await page.selectOption('[id="privilege.по списку"]', "general");
    await press(page, "Кезекпен салыстыру");
    const list = await download(page, "Тізімді сақтау");
    assert.match(list, /;6;"'\d{12}";"[^"]+";"Өтініш күні дұрыс емес"\r\n"";7;"";"'=HYPERLINK\(1\)";"ЖСН жоқ"/);
    await press(page, "Кезекке енгізу: 6");
    await isIn(page, 6);
    rows[1][4] = late;
    await choose(page, fileOf(rows));
    await press(page, "Кезекпен салыстыру");
    await press(page, "Кезекке енгізу: 1");
    await isIn(page, 7);
  });
  assert.equal(known.length, 7);
});

test("a date that the queue has otherwise is offered for correction, and the letter has the queue's date and the public address", async () => {
  const { answers } = makeQueue();
  const [row] = makeRegister(1);
  const dated = (day) => fileOf([[...row.slice(0, 4), day]]);
  await open(answers, async (page) => {
    await bring(page, dated("01.04.2025"), 1);
    await isIn(page, 1);
    await choose(page, dated("01.04.2022"));
    await press(page, "Кезекпен салыстыру");
    await isIn(page, 1);
    assert.match(await textOf(page), /№ 1000 өтініш 2025 ж\. 1 сәуір → 2022 ж\. 1 сәуір/);
    await press(page, "Хаттарға өту");
    await page.evaluate(() => void (window.print = () => {}));
    await page.getByText(/127\.0\.0\.1.*ішкі мекенжайға ұқсайды/).waitFor();
    await page.fill("#site", "kezek.example.kz");
    await press(page, "Осы мекенжайды қолдану");
    // The department's details are changed in another tab.
    await page.route("**/api/v1/territories/1", async (route) => {
      const town = await (await route.fetch()).json();
      await route.fulfill({ json: { ...town, contacts: { phone: "00-00-99" } } });
    });
    await press(page, "Басып шығару: 1");
    assert.match(await page.locator(".letter").textContent(), /kezek\.example\.kz сайтында.*01\.04\.2025.*00-00-99/);
  });
});

test("the register is not closed while children are missing, and the question counts the rows that stay out", async () => {
  const { answers } = makeQueue();
  const rows = makeRegister(6);
  rows[5][2] = "";
  await open(answers, async (page) => {
    await bring(page, fileOf(rows.slice(0, 2)), 2);
    await isIn(page, 2);
    await choose(page, fileOf(rows));
    await press(page, "Кезекпен салыстыру");
    await isIn(page, 2);
    await press(page, "Хаттарға өту");
    assert.equal(await page.getByRole("button", { name: "Тізілімді жабу" }).count(), 0);
    assert.match(await textOf(page), /әлі енгізілмеген балалар: 3/);
    await press(page, "Артқа");
    await press(page, "Кезекке енгізу: 3");
    await press(page, "Тізілімді жабу");
    assert.match(await textOf(page), /не орны бар балалар: 5\. Бұл файлдың қатесі бар не ЖСН-і жоқ жолдары: 1\./);

    await page.route("**/api/v1/territories/1", (route) => route.fulfill({ status: 503, json: { type: "unavailable", title: "Қате 503." } }));
    await press(page, "Біржола жабу");
    await page.locator("section", { hasText: "Тізілімді жабу" }).getByRole("alert").waitFor();
  });
});

test("only the ticked children get new codes, after a question, and a family's own application stays", async () => {
  const { known, answers } = makeQueue();
  const secrets = [];
  const renew = ({ body }) => {
    const record = Buffer.from(JSON.parse(body).record, "base64");
    const one = known.find(({ application }) => application === Number(record.readBigInt64LE(32)));
    secrets.push(one.application);
    one.secret = hex(record, 40, 56);
    return accepted({ ...one, position: 1 });
  };
  for (let i = 0; i < 8; i++) answers[`applications/${1000 + i}/secret`] = renew;
  const file = fileOf(makeRegister(8));
  await open(answers, async (page) => {
    await bring(page, file, 8);
    await isIn(page, 8);
    Object.assign(known[0], { origin: "new", applied_ms: known[0].applied_ms + 86_400_000 });
    known[0].secret = known[1].secret = known[2].secret = "00".repeat(16);
    await choose(page, to1251Of(file));
    await chooseEncoding(page, "windows-1251");
    await press(page, "Кезекпен салыстыру");
    assert.equal(await page.isChecked("#date-1000"), false);
    await press(page, "Хаттарға өту");
    await page.getByText("Жоғалған кодтарды ауыстыру").click();
    assert.equal(await page.locator("#renew-1000").count(), 0);
    await page.check("#renew-1002");
    await press(page, "Жаңа код беру: 1");
    assert.match(await textOf(page), /Бұрынғы кодтар жойылсын ба\? Балалар: 1/);
    assert.deepEqual(secrets, []);
    await press(page, "Жойып, жаңасын беру");
    await press(page, "Хаттарға өту");
    await page.getByText("Коды бұл браузерде жоқ балалар: 1").waitFor();
    await page.getByText("Аты-жөнінде қазақ әріптері жоғалған").waitFor();
  });
  assert.deepEqual(secrets, [1002]);
});

test("an encoding is asked for, holds for its file, is only preselected for another, and can be changed", async () => {
  const text = toCsv(withTitles(makeRegister(8)));
  const encoded = (encoding, own = text) => ({ name: "a.csv", mimeType: "text/csv", buffer: encode(own, encoding) });
  await open(makeQueue().answers, async (page) => {
    const isReadAs = async (name, child = "Сыдыққызы Ұлпан") => {
      await page.locator("#encoding-in-use", { hasText: name }).waitFor();
      assert.ok((await page.textContent("body")).includes(child));
    };
    await choose(page, encoded("kz-1048"));
    await page.locator("#encoding label", { hasText: "Сыдыќќызы" }).waitFor();
    assert.equal(await page.locator("#encoding :checked").count(), 0);
    assert.deepEqual(await findBarriers(page), []);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
    await chooseEncoding(page, "windows-1251");
    await isReadAs("Windows-1251", "Сыдыќќызы");
    await press(page, "Кодтауды өзгерту");
    await chooseEncoding(page, "kz-1048");
    await isReadAs("KZ-1048");

    await choose(page, encoded("utf-8"));
    await isReadAs("UTF-8");
    await choose(page, encoded("kz-1048"));
    await isReadAs("KZ-1048");
    await choose(page, encoded("kz-1048", `${text}\r\n`));
    assert.equal(await page.inputValue("#encoding :checked"), "kz-1048");
    await choose(page, encoded("utf-16le", `\ufeff${text}`));
    await chooseEncoding(page, "utf-16le");
    await isReadAs("UTF-16");
    assert.deepEqual(page.faults, []);
  });
});

test("a damaged UTF-8 file is read after the user has chosen UTF-8, and its damaged row is named", async () => {
  const file = fileOf(makeRegister(8));
  const at = file.buffer.indexOf("Ұлпан");
  const row = file.buffer.toString("utf8", 0, at).split("\n").length;
  file.buffer[at] = 0xff;
  await open(makeQueue().answers, async (page) => {
    await choose(page, file);
    await page.locator("#encoding label", { hasText: "UTF-8" }).waitFor();
    assert.equal(await page.locator("#encoding :checked").count(), 0);
    await chooseEncoding(page, "utf-8");
    await page.getByRole("button", { name: "Кезекпен салыстыру" }).waitFor();
    await page.getByText(`Файлда бүлінген таңбалар бар: ${row}\u2011жол`, { exact: true }).waitFor();
    assert.deepEqual(await findBarriers(page), []);
    await page.selectOption(".unanswered select", { index: 1 }); // The damaged name changes nothing.
    await press(page, "Кезекпен салыстыру");
    await press(page, "Кезекке енгізу: 8");
    await isIn(page, 8);
  });
});

test("removing the codes leaves those of another file, whose list has another name", async () => {
  const rows = makeRegister(8);
  const files = [fileOf(rows.slice(0, 3)), fileOf(rows.slice(3))];
  await open(makeQueue().answers, async (page) => {
    const save = async () => {
      const [file] = await Promise.all([page.waitForEvent("download"), press(page, "Excel үшін сақтау")]);
      return [file.suggestedFilename(), readFileSync(await file.path(), "utf8")];
    };
    await bring(page, files[0], 3);
    const first = await save();
    await bring(page, files[1], 5);
    await press(page, "Хаттарға өту");
    assert.notEqual((await save())[0], first[0]);
    await press(page, "Кодтарды осы компьютерден өшіру");
    await press(page, "Иә, кодтарды өшіру");
    await page.getByText("Файлдың кодтары осы компьютерден өшірілді. Басқа көшірулердің кодтары қалды: 3.").waitFor();
    assert.doesNotMatch(await textOf(page), /коды сақтаулы/);
    await choose(page, files[0]);
    await press(page, "Кезекпен салыстыру");
    await press(page, "Хаттарға өту");
    assert.deepEqual(await save(), first);
  });
});
