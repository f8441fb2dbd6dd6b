"""Checks that nodes warn of an expiry, and close the links of an authority that is removed."""

import re
import shutil
import time
from pathlib import Path

from nodes import ANY_PORT, configure, fetch, join
from processes import Process, await_output, expect, run, wait_until

DOCTOR = ["janusc", "cluster", "doctor"]
SIGNING = """[ca]
default_ca = ca
database = index
new_certs_dir = .
rand_serial = yes
serial = serial
default_md = sha256
copy_extensions = copy
x509_extensions = identifiers
policy = policy
# Both authorities have the same name. OpenSSL 4 no longer adds these extensions by itself.
# See tests/upstream/openssl_4_ca_adds_no_key_identifiers.sh.
[identifiers]
subjectKeyIdentifier = hash
authorityKeyIdentifier = keyid
[policy]
commonName = supplied
"""


def make_old(name, end):
    """Signs a certificate in the folder `old` again, as valid from the year 2020 until `end`."""
    Path("signing.cnf").write_text(SIGNING)
    Path("index").write_text("")
    path = f"old/{name}.pem"
    extensions = ["-copy_extensions", "copy", "-ext", "subjectAltName,basicConstraints,keyUsage"]
    source = ["-in", path, "-key", f"old/{name}.key"]
    run("openssl", "x509", "-x509toreq", *source, *extensions, "-out", "request")
    dates = ["-startdate", "20200101000000Z"]
    dates += ["-enddate", time.strftime("%Y%m%d%H%M%SZ", time.gmtime(end))]
    signer = ["-config", "signing.cnf", "-cert", "old/ca.pem", "-keyfile", "old/ca.key"]
    signed = run("openssl", "ca", "-batch", "-notext", *signer, *dates, "-in", "request")
    Path(path).write_text(signed + "\n")


def install(folder, role, issuer, trusted):
    Path(folder).mkdir(exist_ok=True)
    for ending in "key", "pem":
        shutil.copy(f"{issuer}/{role}.{ending}", folder)
    Path(folder, "ca.pem").write_text("".join(Path(one, "ca.pem").read_text() for one in trusted))


def await_metric(series, value):
    def has_value():
        page = fetch(a.admin_url() + "/metrics")
        return float(re.search(f"(?m)^{re.escape(series)} (.*)", page)[1]) == value

    wait_until(has_value, f"{series} is {value}")


def start_client(issuer):
    name = issuer + "_client"
    install(name, "client", issuer, trusted=["old", "new"])
    command = ["shop", "--connect", a.await_up(), "--tls", name]
    client = Process(command, name + ".log", {"JANUS_STORE": None}, reads_input=True)
    client.send(f"add {issuer} apples")
    client.await_log("has apples")
    return client


configure(store="shop.db")
for authority in "old", "new":
    run("janusc", "cert", "shop", authority)
    run("janusc", "cert", "shop", authority, "--client")
tomorrow = int(time.time()) + 86400
make_old("ca", tomorrow + 60)
make_old("node", tomorrow)
install("tls", "node", "old", trusted=["old", "new"])
serve = ["shop", "--cluster=shop", "--serve", "--tls=tls", "--admin", ANY_PORT]
a, b = join("a", *serve), join("b", *serve)

a.await_log("the certificate '/CN=Janus node' in 'tls' expires at")
await_output("node 'b': the authority's certificate '/CN=Janus test authority'", *DOCTOR)
await_metric('janus_certificate_expiry_time_seconds{kind="own"}', tomorrow)
await_metric('janus_certificate_expiry_time_seconds{kind="authority"}', tomorrow + 60)
await_metric("janus_certificates_expiring", 2)

# The nodes notice their new files without a new connection.
leaked, honest = start_client("old"), start_client("new")
install("tls", "node", "new", trusted=["new"])
for node in a, b:
    node.await_log("closed .* that the authorities in 'tls' no longer allow")
leaked.send("add old figs")
expect(leaked.await_log("failed|figs") == "failed", "a revoked client has changed a grain")
honest.send("add old pears")
honest.await_log("old has apples, pears")
await_metric("janus_certificates_expiring", 0)
await_output("no problems found", *DOCTOR)
expect(len(a.logged("expires at")) == 2, "a warning is repeated")
expect(run("janusc", "cluster", "events").count("joined") == 2, "a node has had to join again")
