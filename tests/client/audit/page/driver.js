// SPDX-License-Identifier: Apache-2.0
/* Replaces the audit page's user interface with functions that driver.py calls. */
import { Engine, EngineError } from "../../../../client/portal/src/auditPage/engine/engine";
import { SignatureVerifier } from "../../../../client/portal/src/auditPage/engine/signatures";
import { fromHex } from "../../../../client/portal/src/bytes";

const inputs = ["ledger", "earlier", "cluster", "note", "proof"].map((id) => Object.assign(document.createElement("input"), { id, type: "file" }));
document.body.append(...inputs);

window.driver = {
  /** Starts a new engine with the files in the inputs. */
  open() {
    this.engine?.close();
    this.engine = new Engine(Object.fromEntries(inputs.map(({ id, files }) => [id, files[0]])));
    for (const input of inputs) input.value = "";
  },

  async run(args) {
    try {
      const { exitCode, stdout, stderr } = await this.engine.run(args);
      return { code: exitCode, out: new TextDecoder("utf-8", { ignoreBOM: true }).decode(await stdout.arrayBuffer()), error: stderr };
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      return { reason: error.reason, error: error.message };
    }
  },

  /** Each case is a key, a text and a signature, in hexadecimal. */
  areValid(cases) {
    const verifier = new SignatureVerifier();
    const decoded = cases.map((parts) => parts.map(fromHex));
    return Promise.all(decoded.map(([key, text, signature]) => verifier.isValid({ key, text, signature })));
  },

  /** Requests ADDRESS from the page and from a worker. The test's server never responds, hence the timeout. */
  async connect(address) {
    const request = (url) => fetch(url, { mode: "no-cors", signal: AbortSignal.timeout(5000) }).catch(() => {});
    const script = `(${request})("${address}").then(() => postMessage(0))`;
    const worker = new Worker(URL.createObjectURL(new Blob([script], { type: "text/javascript" })));
    await Promise.all([request(address), new Promise((resolve) => (worker.onmessage = resolve))]);
  },
};
