#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""No address can take the gateway's memory, its event streams or its event loop, or prevent its shutdown."""
import contextlib
import select
import statistics
import unittest

import device
import office
import portal
import raw_http
from crowded_town import CROWD, NEIGHBOUR, CrowdedTown, application, command, count_statuses, paused
from raw_http import APPLICATIONS, encode

KIB, MIB = 1024, 1024 * 1024
EVENTS, KINDERGARTENS = "/api/v1/events", "/api/v1/territories/1/kindergartens"


def page_of(family):
    """Returns the path of the position page or, in a build without the portal, of its data."""
    return f"/en/n/{family[0]}" if portal.PAGES else f"{APPLICATIONS}/{family[0]}"


def pad(request, body_size):
    """Returns the request with its body extended by spaces."""
    head, _, body = request.partition(b"\r\n\r\n")
    head = head.replace(b"\r\nContent-Length: %d" % len(body), b"")
    return b"%b\r\nContent-Length: %d\r\n\r\n%b" % (head, body_size, body.ljust(body_size))


def read_to_end(connection):
    """Returns what arrives until the gateway closes the connection, or nothing if it resets it."""
    with contextlib.suppress(ConnectionResetError):
        return connection.file.read()
    return b""


class Memory(unittest.TestCase):
    def setUp(self):
        self.town = self.enterContext(CrowdedTown(1))

    def test_each_route_limits_its_body(self):
        town, family = self.town, self.town.families[0]
        administrator = office.Member(town, 10, "administrator", 0)

        def signed(path: str, body: object, size: int) -> bytes:
            """Returns a request whose token covers the body after it is padded to `size`."""
            content = raw_http.encode_body(body).ljust(size)
            return encode(path, body, administrator.device.authorize("POST", path, body=content) | CROWD)

        for request, size_max, status in (
            (encode(KINDERGARTENS), 256, 200),
            (application(1), 8 * KIB, 201),
            (command(family, "wish", {"kindergartens": [1]}), 8 * KIB, 200),
            (command(family, "claim", {"kindergartens": [1]}), 8 * KIB, 200),
            (encode(f"{APPLICATIONS}/find", {"secret_hash": family[1].hash}), 8 * KIB, 200),
            (signed(f"{APPLICATIONS}/search", {"iin": portal.iin(1)}, 8 * KIB), 8 * KIB, 200),
            (signed("/api/v1/details", {}, 16 * KIB), 16 * KIB, 400),
            (signed("/api/v1/territories/1/known", {}, 64 * KIB), 64 * KIB, 400),
        ):
            with self.subTest(request.split()[1]):
                self.assertEqual(town.send(pad(request, size_max)).status, status)
                self.assertEqual(town.send(pad(request, size_max + 1)).status, 413)

    def test_one_address_cannot_fill_the_memory_with_parsed_bodies(self):
        town, filler = self.town, [{}] * 2600  # It takes over half a megabyte when it is parsed.
        forms = [application(child, x=filler) for child in range(150)]
        neighbours_form = application(150, NEIGHBOUR, x=filler)
        node, = town.nodes
        with paused(node.process), select.epoll() as poll:
            connections = town.deliver_together([*forms, neighbours_form])
            for connection in connections:
                poll.register(connection.socket, select.EPOLLIN)
            poll.poll(portal.cluster.PATIENCE_S)
        *crowds, neighbours = (connection.read() for connection in connections)
        self.assertIn(503, count_statuses(crowds))
        form, refusal = next(pair for pair in zip(forms, crowds) if pair[1].status == 503)
        self.assertNotEqual(neighbours.body, refusal.body)
        self.assertEqual([town.send(request).status for request in (neighbours_form, form)], [201, 201])

    def test_large_requests_leave_memory_for_the_forms_of_the_same_address(self):
        town = self.town
        large = [application(200 + i, x=[{}] * (2600 if i < 40 else 250)) for i in range(60)]
        small = [application(child) for child in range(300, 450)]
        node, = town.nodes
        connections = []
        with paused(node.process):
            for requests in large[:40], large[40:], small:
                connections += town.deliver_together(requests)
                town.send_once(application(450, territory="?"))  # Its turn comes after theirs.
        is_refused = ["large requests" in connection.read().body.get("detail", "") for connection in connections]
        self.assertIn(True, is_refused[:len(large)])
        self.assertNotIn(True, is_refused[len(large):])

    def test_an_address_that_does_not_read_its_responses_loses_the_oldest(self):
        town, path = self.town, "/api/v1/openapi.json"
        size = int(town.send(encode(path)).headers["Content-Length"])
        request, connections = encode(path, None, CROWD | {"Connection": "close"}), []
        for _ in range(128 * MIB // size):
            connections.append(town.open(has_small_buffers=True).send(request))
            connections[-1].file.peek(1)
        self.assertGreater(len(read_to_end(connections[-1])), size)
        self.assertLess(len(read_to_end(connections[0])), size)
        self.assertEqual(town.send(encode(path, None, NEIGHBOUR)).status, 200)


class Connections(unittest.TestCase):
    def test_a_full_gateway_closes_a_connection_of_the_address_that_has_most(self):
        town = self.enterContext(CrowdedTown(1))
        neighbour, oldest = (town.open().send(encode("/livez", None, address)) for address in (NEIGHBOUR, CROWD))
        self.assertEqual((neighbour.read().status, oldest.read().status), (200, 200))
        request, count = encode("/livez", None, CROWD), 0
        while town.figure("connections_refused_total") == 0 and count < 12_000:
            for connection in [town.open().send(request) for _ in range(500)]:
                self.assertEqual(connection.socket.recv(12), b"HTTP/1.1 200")
            count += 500
            self.assertEqual(neighbour.send(encode("/livez", None, NEIGHBOUR)).read().status, 200)
        self.assertGreater(town.figure("connections_refused_total"), 0)
        self.assertEqual(read_to_end(oldest), b"")
        self.assertLessEqual(town.figure("connections"), 10_000)

    def test_one_ipv6_subscriber_cannot_park_all_its_requests_behind_an_entry(self):
        town = self.enterContext(CrowdedTown(1))
        (node,), ahead = town.nodes, {"Kezek-Index": "1000000"}
        addresses = [{"X-Real-IP": f"2001:db8:1:{subnet:x}::1"} for subnet in range(600)]
        requests = [encode("/api/v1/config", None, ahead | address) for address in addresses]
        with paused(node.process):
            refusal = town.deliver_together(requests)[-1].read()
        self.assertIn("the limit is 512 requests", refusal.body["detail"])
        self.assertEqual(town.send(requests[0]).status, 200)


class Streams(unittest.TestCase):
    def test_families_behind_one_address_get_their_pages_streams_and_places(self):
        town, responses = self.enterContext(CrowdedTown(300)), []
        for family in town.families:
            responses.append(town.send(encode(page_of(family), None, CROWD)))
            responses.append(town.open().send(encode(f"{EVENTS}?application={family[0]}", None, CROWD)).read())
        responses += town.send_together([encode("/api/v1/bulletins?territory=1", None, CROWD)] * 300)
        responses += town.send_together([command(family, "claim", {"kindergartens": [1]}) for family in town.families])
        self.assertEqual(count_statuses(responses), {200: 4 * 300})

    def test_a_gateway_with_few_descriptors_lowers_its_capacity(self):
        town = self.enterContext(CrowdedTown(1))
        command, log = town.processes["gateway"].args, town.directory / "gateway.log"
        town.stop("gateway")
        town.processes["gateway"] = portal.crashes.start("gateway", ["prlimit", "--nofile=100:256", *command], log)
        town.wait_for(lambda: b"ready" in town.state())
        statuses = [town.open().send(encode(EVENTS, None, CROWD)).read().status for _ in range(300)]
        self.assertEqual(statuses, [200] * 64 + [503] * 236)
        self.assertEqual(town.send(encode("/readyz")).status, 200)
        self.assertEqual(town.send(application(1, NEIGHBOUR)).status, 201)
        self.assertIn("few_descriptors limit=256 wanted=15256 connections=64 streams=64", log.read_text())

    def test_a_newcomer_displaces_the_oldest_stream_of_the_address_that_has_most(self):
        town, streams = self.enterContext(CrowdedTown(1)), []
        for address in [NEIGHBOUR] + [CROWD] * (portal.LISTENERS_MAX - 1):
            streams.append(town.open().send(encode(EVENTS, None, address)))
            self.assertEqual(streams[-1].file.read(12), b"HTTP/1.1 200")
        self.assertEqual(town.send_once(encode(EVENTS, None, CROWD)).status, 503)
        self.assertEqual(town.send(encode(page_of(town.families[0]), None, CROWD)).status, 200)

        with select.epoll() as poll:
            for stream in streams:
                poll.register(stream.socket, select.EPOLLRDHUP)
            self.assertEqual(town.open().send(encode(EVENTS, None, NEIGHBOUR)).read().status, 200)
            closed = [descriptor for descriptor, _ in poll.poll(portal.cluster.PATIENCE_S)]
        self.assertEqual(closed, [streams[1].socket.fileno()])

    def test_a_stream_that_waits_for_an_entry_does_not_begin_during_shutdown(self):
        town = self.enterContext(CrowdedTown(1))
        gateway, (node,) = town.processes["gateway"], town.nodes
        ahead = {"Last-Event-ID": str(town.figure("applied_index") + 1000)}
        with paused(node.process):
            waiting, begun = town.deliver_together([encode(EVENTS, None, ahead), encode(EVENTS)])
            self.assertEqual(begun.read().status, 200)
            gateway.terminate()
            read_to_end(begun)
        self.assertEqual(waiting.read().status, 503)
        self.assertEqual(gateway.wait(portal.cluster.PATIENCE_S), 0)


class EventLoop(unittest.TestCase):
    BURST_COUNT = 200

    @classmethod
    def setUpClass(cls):
        cls.town = cls.enterClassContext(CrowdedTown(40))
        family = cls.town.families[0]
        cls.reads = {
            "pages": encode(page_of(family), None, CROWD),
            "histories": encode(f"{APPLICATIONS}/{family[0]}/changes", None, CROWD | raw_http.receipt(family[1])),
            "a stranger's lists": encode(KINDERGARTENS, None,
                                         CROWD | device.Device(999).authorize("GET", KINDERGARTENS)),
        }

    def order_of_responses(self, requests):
        """Delivers the requests together. Returns the index and the status of each, in the order of the responses."""
        connections, order = self.town.open_accepted(len(requests)), []
        indexes = {connection.socket.fileno(): index for index, connection in enumerate(connections)}
        with select.epoll() as poll:  # It returns the connections in the order in which they became readable.
            with paused(self.town.processes["gateway"]):
                for connection, request in zip(connections, requests):
                    poll.register(connection.socket, select.EPOLLIN | select.EPOLLONESHOT)
                    connection.send(request)
            while len(order) < len(requests) and (events := poll.poll(portal.cluster.PATIENCE_S)):
                order += [indexes[descriptor] for descriptor, _ in events]
        return [(index, connections[index].read().status) for index in order]

    def assert_overtakes(self, request, status, bursts):
        for name, repeated in bursts.items():
            with self.subTest(name):
                order = self.order_of_responses([repeated] * self.BURST_COUNT + [request])
                self.assertIn((self.BURST_COUNT, status), order[:self.BURST_COUNT // 2])

    def test_a_claim_overtakes_the_other_requests_of_its_address(self):
        # The gateway itself refuses an empty list, so the order does not depend on the node's speed.
        family, body = self.town.families[1], {"kindergartens": []}
        forged = {"claims with a wrong code": command((family[0], portal.Code()), "claim", body)}
        repeated = {"another family's repeated claims": command(self.town.families[2], "claim", body)}
        self.assert_overtakes(command(family, "claim", body), 400, self.reads | forged | repeated)
        # An indented body with every member of `seen` is about this large.
        self.assert_overtakes(command(family, "claim", body | {"padding": " " * 700}), 400, repeated)

    def test_a_page_overtakes_the_reads_of_another_address(self):
        self.assert_overtakes(encode(page_of(self.town.families[1]), None, NEIGHBOUR), 200, self.reads)

    def test_an_address_with_many_families_gets_more_time_than_a_visitor(self):
        town, visitor, operator = self.town, {"X-Real-IP": "203.0.113.1"}, {"X-Real-IP": "203.0.113.2"}
        for number, code in town.families:
            town.send(encode(f"{APPLICATIONS}/{number}", None, operator | raw_http.receipt(code)))
        pages = [encode(page_of(town.families[0]), None, address) for address in (visitor, operator)]

        def operators_share():
            first_half = self.order_of_responses(pages * self.BURST_COUNT)[:self.BURST_COUNT]
            return sum(index % 2 for index, _ in first_half) / self.BURST_COUNT

        # A request is also charged for the time in which the gateway was not scheduled, so one round can be off.
        self.assertGreater(statistics.median(operators_share() for _ in range(5)), 0.8)


if __name__ == "__main__":
    unittest.main()
