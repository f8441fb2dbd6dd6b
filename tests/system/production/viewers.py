"""Follows live views over a WebSocket, as the page of examples/marketplace does."""

import contextlib
import json
import random
import socket

TEXT, CLOSE, PING, PONG = 1, 8, 9, 10  # the opcodes of RFC 6455
SILENCE_TIMEOUT = 20  # seconds after which a viewer turns to another node


class Viewer:
    """Follows the cart of one buyer, and connects again whenever the connection ends."""

    def __init__(self, buyer, sites):
        self.update_count = 0
        self._buyer = buyer
        self._sites = sites

    def run(self, stopping):
        while not stopping.wait(1):
            with contextlib.suppress(OSError):
                with socket.create_connection(random.choice(self._sites), SILENCE_TIMEOUT) as link:
                    self._follow(link, stopping)

    def _follow(self, link, stopping):
        link.sendall(
            b"GET /api/socket HTTP/1.1\r\nHost: shop\r\n"
            b"Connection: Upgrade\r\nUpgrade: websocket\r\n"
            b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"
        )
        with link.makefile("rb") as stream:
            while stream.readline().strip():
                pass
            _send_json(link, "hello", self._buyer.token)
            _send_json(link, "subscribe", 1, "Cart", [self._buyer.name], "Show", {})
            data_frames = 0
            while not stopping.is_set():
                opcode, payload = _receive(stream)
                if opcode == PING:
                    _send(link, PONG, payload)
                elif opcode == CLOSE or payload.startswith(b'["error"'):
                    return
                elif payload.startswith(b"[1,"):
                    data_frames += 1
                    self.update_count += 1
                    _send_json(link, "ack", data_frames)


def _send_json(link, *frame):
    _send(link, TEXT, json.dumps(frame).encode())


def _send(link, opcode, payload):
    size = len(payload)
    length = bytes([0x80 | size]) if size < 126 else b"\xfe" + size.to_bytes(2, "big")
    link.sendall(bytes([0x80 | opcode]) + length + bytes(4) + payload)  # the mask is zero


def _receive(stream):
    head = stream.read(2)
    if len(head) < 2:
        return CLOSE, b""
    size = head[1]
    if size >= 126:
        size = int.from_bytes(stream.read(2 if size == 126 else 8), "big")
    return head[0] & 0x0F, stream.read(size)
