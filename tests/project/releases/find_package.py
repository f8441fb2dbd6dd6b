"""usage: find_package.py CMAKE BUILD COMPILER VERSION

Installs the build, and checks which versions a CMake project can request from it.
"""

import shutil
import sys
from pathlib import Path

from history import RELEASE_0_2, export
from processes import expect_output, run

cmake, build, compiler, version = sys.argv[1:]
major, minor, _ = map(int, version.split("."))
example = export(RELEASE_0_2, "examples/mixed_cpp") / "examples/mixed_cpp"
prefix = Path("installed").absolute()
for component in "Runtime", "Transpiler":
    run(cmake, "--install", build, "--prefix", prefix, "--component", component,
        env={"JANUS_PACKAGING": 1})  # which saves the time for precompiling headers


def configure(source, *options):
    shutil.rmtree("build", ignore_errors=True)
    return cmake, "-S", source, "-B", "build", "-GNinja", f"-DCMAKE_PREFIX_PATH={prefix}", *options


def request(wanted, *options):
    Path("CMakeLists.txt").write_text(
        "cmake_minimum_required(VERSION 4.4)\nproject(Shop LANGUAGES NONE)\n"
        f"find_package(Janus {wanted} CONFIG REQUIRED COMPONENTS Transpiler)\n")
    return configure(".", *options)


run(*configure(example, f"-DCMAKE_CXX_COMPILER={compiler}"))  # It requests version 0.2.
expect_output(f"version: {version}", *request(f"{major}.{minor + 1}"), code=1)

# A cross build takes janusc from a second package, which must have the version of the runtime.
CROSS = "-DCMAKE_SYSTEM_NAME=Linux"
run(*request("0.2", CROSS))
[transpiler] = prefix.glob("lib*/cmake/JanusTranspiler/*ConfigVersion.cmake")
transpiler.write_text(transpiler.read_text().replace(version, "0.2.0"))
expect_output("Cross-compiling needs a janusc", *request("0.2", CROSS), code=1)
