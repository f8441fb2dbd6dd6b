"""Uses examples/wallet as its README does, and kills it while a webhook fails."""

import http.server
import threading

from nodes import Node, request
from processes import expect, expect_equal, wait_until


class Webhook(http.server.BaseHTTPRequestHandler):
    status = 503
    attempts = []  # the status and the body of each request
    keys = set()

    def do_POST(self):
        status = Webhook.status
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        Webhook.keys.add(self.headers["Idempotency-Key"])
        Webhook.attempts.append((status, body))
        self.send_response(status)
        self.end_headers()


class Wallet(Node):
    def __init__(self):
        super().__init__("wallet", "wallet", "--store", "wallet.db", 0, env={"JANUS_NODE": None})
        self._site = "http://127.0.0.1:" + self.await_log(r"on port (\d+)")

    def call(self, path, form=None, headers=None):
        return request(self._site + path, form, headers)[1]

    def pay_rent(self, amount):
        form = f"to=bob&amount={amount}"
        return self.call("/accounts/ann/transfers", form, {"Idempotency-Key": "rent"})


def await_webhook(status):
    attempt = (status, "bob: received 30 from ann")
    wait_until(lambda: attempt in Webhook.attempts, f"the webhook has responded with {status}")


receiver = http.server.HTTPServer(("127.0.0.1", 0), Webhook)
threading.Thread(target=receiver.serve_forever, daemon=True).start()
webhook = f"http://127.0.0.1:{receiver.server_port}/"

wallet = Wallet()
expect_equal(wallet.call("/accounts/ann", "city=Oslo"), "done")
expect_equal(wallet.call("/accounts/bob", f"city=Oslo&webhook={webhook}"), "done")
expect_equal(wallet.call("/accounts/ann", "city=Rome"), "already_open")
expect_equal(wallet.call("/accounts/ann/transfers", "to=bob&amount=101"), "bad_amount")
expect_equal(wallet.call("/accounts/ann/transfers", "to=nobody&amount=5"), "done")
expect_equal(wallet.pay_rent(30), "done")
await_webhook(503)

wallet.crash()
Webhook.status = 200
wallet = Wallet()
expect_equal(wallet.pay_rent(30), "done")
expect_equal(wallet.pay_rent(31), "KeyReused")
oslo = '[{"owner":"ann","city":"Oslo","balance":70},{"owner":"bob","city":"Oslo","balance":130}]'
wait_until(lambda: wallet.call("/cities/Oslo") == oslo, "the balances are right")
await_webhook(200)
expect(len(Webhook.keys) == 1, "the attempts of the webhook have different keys")
receiver.shutdown()
