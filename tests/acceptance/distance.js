// SPDX-License-Identifier: Apache-2.0
/* A TCP relay on loopback that delays all data, like a network between a department and its portal. */
import { once } from "node:events";
import { connect, createServer } from "node:net";

function forward(from, to, delay_ms) {
  from.setNoDelay().unref();
  from.on("data", (bytes) => setTimeout(() => to.write(bytes), delay_ms));
  from.on("close", () => setTimeout(() => to.end(), delay_ms));
  from.on("error", () => to.destroy());
}

/** Returns an origin that leads to the local ORIGIN with this round trip, until the process exits. */
export async function atDistance(origin, roundTrip_ms) {
  const { protocol, port } = new URL(origin);
  const relay = createServer((client) => {
    const server = connect(Number(port), "127.0.0.1");
    forward(client, server, roundTrip_ms / 2);
    forward(server, client, roundTrip_ms / 2);
  });
  await once(relay.listen(0, "127.0.0.1").unref(), "listening");
  return `${protocol}//127.0.0.1:${relay.address().port}`;
}
