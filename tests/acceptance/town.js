// SPDX-License-Identifier: Apache-2.0
/* A real town (nodes, gateway, built pages). */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

/** Starts a town at that local time. Its methods are those of tests/client/gateway/portal.py; each returns a promise. */
export async function openTown(instant, ...options) {
  const program = fileURLToPath(new URL("lend.py", import.meta.url));
  const keeper = spawn("python3", [program, instant, ...options], { stdio: ["pipe", "pipe", "inherit"] });
  const exited = once(keeper, "exit");
  const lines = createInterface({ input: keeper.stdout })[Symbol.asyncIterator]();
  const answer = async () => {
    const { value: line, done } = await lines.next();
    if (done) throw new Error("the town has ended");
    const { value, error } = JSON.parse(line);
    if (error) throw new Error(error);
    return value;
  };
  // lend.py fails if one of the town's programs has crashed, even if the test has not noticed.
  const close = async () => {
    keeper.stdin.end();
    const [status, signal] = await exited;
    if (status !== 0) throw new Error(`the town exited with ${signal ?? status}`);
  };
  const town = { url: await answer(), close };
  return new Proxy(town, {
    get: (known, name) =>
      name in known || name === "then"
        ? known[name]
        : (...words) => {
            keeper.stdin.write(JSON.stringify([name, ...words]) + "\n");
            return answer();
          },
  });
}
