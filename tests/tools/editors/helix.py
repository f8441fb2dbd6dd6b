"""Types into a Helix that has no configuration but the files of `./dev editors`."""

import codecs
import fcntl
import os
import pathlib
import pty
import re
import shutil
import struct
import subprocess
import tempfile
import termios
import unittest

HELIX = os.environ["JANUS_EDITOR_TOOLS"] + "/native/bin/hx"
BANK = pathlib.Path(__file__).parent / "bank"
# Each capture gets a colour of its own, so that the terminal's output shows which one has won.
COLOURS = {"keyword.storage.type": 1, "constant.numeric": 2, "variable.parameter": 3}
ESCAPE = "\x1b[27u"  # A plain escape byte would combine with the next key.


class Helix(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        settings = self.folder / "helix"
        shutil.copytree(os.environ["JANUS_EDITORS"] + "/helix", settings)
        shutil.copytree(BANK, self.folder, dirs_exist_ok=True)
        (settings / "themes").mkdir()
        theme = [f'"{name}" = "#0000{blue:02}"\n' for name, blue in COLOURS.items()]
        (settings / "themes/test.toml").write_text("".join(theme) + '"ui.selection" = "red"\n')
        (settings / "config.toml").write_text('theme = "test"\n[editor]\ntrue-color = true\n')
        self.terminal, child = pty.openpty()
        self.addCleanup(os.close, self.terminal)
        fcntl.ioctl(child, termios.TIOCSWINSZ, struct.pack("4H", 90, 160, 0, 0))
        homes = {f"XDG_{kind}_HOME": str(self.folder) for kind in ("CONFIG", "CACHE")}
        self.helix = subprocess.Popen(
            [HELIX, "main.jan"], cwd=self.folder, env=os.environ | homes | {"TERM": "xterm"},
            stdin=child, stdout=child, stderr=child, start_new_session=True,
            preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY),
        )
        os.close(child)
        self.addCleanup(self.helix.wait)
        self.addCleanup(self.helix.kill)
        self.output, self.decoder = "", codecs.getincrementaldecoder("utf-8")()
        self.wait_for("a fee is a tenth")

    def type(self, keys):
        self.output = ""
        os.write(self.terminal, keys.encode())

    def wait_for(self, text):
        """Helix skips the cells that stay the same, so spaces are ignored."""
        while text.replace(" ", "") not in re.sub(r"\x1b\[[\d;?]*\w| ", "", self.output):
            self.output += self.decoder.decode(os.read(self.terminal, 65536))
            if "\x1b[c" in self.output:  # Helix waits for the terminal to identify itself.
                self.output = self.output.replace("\x1b[c", "")
                os.write(self.terminal, b"\x1b[?6c")

    def saved(self):
        self.type(ESCAPE + ":write\r")
        self.wait_for("written")
        return (self.folder / "main.jan").read_text()

    def test_highlights(self):
        def coloured(capture):
            colour = rf"38[;:]2[;:]+0[;:]0[;:]{COLOURS[capture]}\b[\d;]*m"
            return re.findall(colour + r"(\w+)", self.output)

        self.assertIn("actor", coloured("keyword.storage.type"))
        self.assertIn("15", coloured("constant.numeric"))
        # Only locals.scm can tell that the use of `note` in the body is a parameter too.
        self.assertEqual(2, coloured("variable.parameter").count("note"))

    def test_indentation_and_text_objects(self):
        self.type(f"/for amount\roinside(){ESCAPE}/let rest\rmafd")
        text = self.saved()
        self.assertIn("in amounts do\n                inside()\n", text)
        self.assertNotIn("func settle", text)
        self.assertIn("actor Account", text)

    def test_language_server(self):
        self.type(f"/let rest\romissing(){ESCAPE}")
        self.wait_for("●")
        self.type(" d")
        self.wait_for("S0002")

    def test_debugger(self):
        self.type(":open rates.jan\r/let tenth\r Gb" + ESCAPE + ":open main.jan\r")
        self.type("ge:redraw\r")
        self.wait_for("a fee is a tenth")
        self.type(":debug-start program main.jan\r")
        self.wait_for("tenth =")
        self.type(" Gn")
        self.wait_for("step (all")
        self.type("v")
        self.wait_for("tenth = 10")


if __name__ == "__main__":
    os.environ["JANUS_GDB"] = os.environ["JANUS_EDITOR_TOOLS"] + "/native/bin/gdb"
    unittest.main()
