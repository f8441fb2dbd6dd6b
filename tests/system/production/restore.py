"""Dumps the store under load, restores the dump on another server, and audits that copy."""

import audit
from deployment import HTTP_PORT
from processes import Process, run, wait_until
from shoppers import FINAL_STATUSES, User


def practise_restore(deployment, shoppers):
    """Follows docs/guides/runbook.md, and lets a node finish the orders that the dump has caught.

    The copy has a provider of its own, so that its orders cannot change the real ledger. That
    provider has not seen the earlier charges, so this audit covers only the stock and the revenue.
    """
    for machine in ("copy_store", "copy_node"):
        deployment.network.add(machine)
    server = deployment.server_on("copy_store", "copy_store").create().start()
    provider, provider_url = deployment.start_provider("copy_provider")

    with shoppers.supply_lock:
        supplied = shoppers.supplied.copy()
        ended = {order.id: order for order in list(shoppers.orders) if order.status}
        acknowledged = {order.id for order in list(shoppers.orders) if order.id}
        command = ["janusc", "state", "dump", "--store", deployment.database.url]
        Process(command, "dump.log", stdout="marketplace.dump").expect_exit()
        started = list(shoppers.orders)

    for command in (["state", "restore", "marketplace.dump"], ["state", "verify"]):
        print("  " + run("janusc", *command, "--store", server.url()))
    run("janusc", "cluster", "reset", "--store", server.url())
    node = deployment.start_node("copy_node", server.url(), provider_url)
    sites = [(deployment.network.address("copy_node"), HTTP_PORT)]

    has_view = "SELECT to_regclass('products') IS NOT NULL"
    wait_until(lambda: server.sql(has_view) == "t", "the node has created the SQL views")
    wait_until(lambda: all(order.id or order.status for order in started), "all checkouts end")
    open_orders = [order for order in started if order.id and order.id not in ended]

    def find_errors():
        shipped = [order for order in ended.values() if order.status == "Done"]
        errors = []
        for order in open_orders:
            buyer = User(order.buyer.name, sites, order.buyer.token)
            status = buyer.get(order.path() + "/Track")["status"]
            is_after_dump = status == "New" and order.id not in acknowledged
            if status == "Done":
                shipped.append(order)
            elif status not in FINAL_STATUSES and not is_after_dump:
                errors.append(f"order {order.id} is {status} in the copy")
        rows = audit.query_postgresql(server, audit.PRODUCTS)
        return [*errors, *audit.stock_errors(rows, supplied, shipped)]

    audit.await_no_errors(find_errors)
    print(f"  the copy is exact, with {len(ended)} ended and {len(open_orders)} open orders")
    node.drain()
    provider.kill()
    server.kill()
