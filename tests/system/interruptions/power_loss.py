"""Cuts the power of a disk right after a command has reported success.

The disk is a loop device. A copy of its image has what the kernel has written to the device, and
lacks what is only in the kernel's cache. Each check is repeated with syncing switched off, and must
then fail.
"""

import ctypes
import shutil
import sys
from contextlib import contextmanager
from pathlib import Path

from nodes import configure
from processes import Process, Skip, attempt, expect, run

sys.path.insert(0, str(Path(__file__).parent))
from stores import SHOP, STATE, grains_in, interrupted, to_file

CLONE_NEWNS = 0x20000


@contextmanager
def mounted(image):
    """Mounts an image at `disk`. The file system neither syncs by itself nor after a rename."""
    if attempt("mount", "-o", "loop,commit=600,noauto_da_alloc", image, "disk").returncode != 0:
        raise Skip("a loop device cannot be mounted")
    try:
        yield
    finally:
        run("umount", "--lazy", "disk")


def succeed(mode, *command):
    done, writes = interrupted(mode, 0, *command)
    expect(done.returncode == 0, done.stderr)
    return writes


def cut_power():
    run("cp", "--sparse=always", "running.img", "after.img")


def acknowledged_writes(mode, environment=None):
    """The program still runs, so it has neither closed its store nor made a checkpoint."""
    command = "interrupt", mode, 0, SHOP
    shop = Process(command, "shop.log", env=environment, reads_input=True)
    shop.send("put 1 50 1", "put 1 50 2")
    shop.await_log("^put 1 50 2: 2")
    cut_power()
    shop.kill()
    return lambda: attempt(SHOP, "sum", 1, 50, env=environment).stdout == "100\n"


def default_store(mode):
    home = Path("disk/home/state").absolute()
    return acknowledged_writes(mode, {"JANUS_STORE": None, "XDG_STATE_HOME": home})


def restore(mode):
    succeed(mode, *STATE, "restore", "shop.dump")
    cut_power()
    return lambda: grains_in(attempt(*STATE, "dump").stdout) == grains_in(whole_dump)


def expect_synced(writes, folder):
    """A synced file brings its entry along on ext4, but not on every file system."""
    expect(f"sync {Path(folder).absolute()}" in writes, f"'{folder}' was not synced: {writes}")


def files_of(mode, folder, *command):
    def read():
        return {path: path.read_bytes() for path in Path(folder).rglob("*") if path.is_file()}

    expect_synced(succeed(mode, *command), folder)
    cut_power()
    written = read()
    return lambda: read() == written


def dump(mode):
    return files_of(mode, "disk", *to_file("disk/dump", *STATE, "dump", "--store", "source.db"))


def certificates(mode):
    return files_of(mode, "disk/tls", "janusc", "cert", "shop", "disk/tls")


def project(mode):
    return files_of(mode, "disk/shop", "janusc", "new", "disk/shop")


# The mounts end with this process and its children.
if not shutil.which("mkfs.ext4") or ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
    raise Skip("this test needs root, and the package e2fsprogs")
run("mount", "--make-rprivate", "/")
Path("disk").mkdir()
run("mkfs.ext4", "-q", "-b", 4096, "-E", "lazy_itable_init=0", "empty.img", "16M")
configure(store="source.db")
run(SHOP, "put", 1, 50, 2)
Path("shop.dump").write_text(whole_dump := run(*STATE, "dump"))
configure(store="disk/shop.db")
for write in acknowledged_writes, default_store, restore, dump, certificates, project:
    for mode in "kill", "nosync":  # no write has the number 0, so nothing is killed
        run("cp", "--sparse=always", "--remove-destination", "empty.img", "running.img")
        with mounted("running.img"):
            has_survived = write(mode)
        with mounted("after.img"):
            complaint = "is lost" if mode == "kill" else "survives without syncing"
            expect(has_survived() == (mode == "kill"), f"{write.__name__} {complaint}")
        Path("after.img").unlink()
