"""Expands patterns of Janus code, and collects the declarations that the result uses."""

import enum
import random
import re
import textwrap


class Layer(enum.IntEnum):
    """A declaration uses only its own layer and those before it. A module holds adjacent layers."""
    TRAITS = 0
    GENERICS = 1
    TYPES = 2
    MAIN = 3


def block(*statements):
    return "do\n" + textwrap.indent("\n".join(filter(None, statements)), "    ") + "\nend"


def members(*declarations):
    return "{\n" + textwrap.indent("\n".join(declarations), "    ") + "\n}"


class Writer:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.last_number = 0
        self.offers = []
        # Set for a use that separate translation may refuse with S2031; see docs/guides/cmake.md.
        self.may_be_refused = False
        # A call of C++ prevents most optimisations, so only some programs count in that way.
        self.counts_evaluations = self.chance(30)

    def roll(self, sides):
        # Python promises the same sequence in all versions only for `random()`.
        return int(self.random.random() * sides)

    def chance(self, percent):
        return self.roll(100) < percent

    def pick(self, *choices):
        return choices[self.roll(len(choices))]

    def fresh(self, prefix=""):
        self.last_number += 1
        return f"{prefix}{self.last_number}"

    def counted(self, number):
        """Returns the integer expression, in a call that counts it if this program does so."""
        return f"counted({self.fresh()}, {number})" if self.counts_evaluations else number

    def offer(self, layer, names, text):
        """Adds a declaration that is written only if the program mentions all the names. A name may
        have alternatives, as in `Eq|Ord`."""
        self.offers.append((layer, [set(name.split("|")) for name in names.split()], text))

    def used_declarations(self):
        """Returns (layer, text) pairs. Unused code would cost time, and could hide a fault by
        making an analysis more cautious."""
        words = set()
        while True:
            used = [(layer, text) for layer, names, text in self.offers
                    if all(name & words for name in names)]
            mentioned = {word for _, text in used for word in re.findall(r"\w+", text)}
            if mentioned == words:
                return used
            words = mentioned

    def expand(self, pattern, **rules):
        """Replaces each `<name>` with what the function of that name returns, `<k>` with a digit,
        and all `#` with one new number."""
        rules["k"] = lambda: str(1 + self.roll(9))
        if "#" in pattern:
            pattern = pattern.replace("#", self.fresh())
        return re.sub(r"<(\w+)>", lambda hole: rules[hole[1]](), pattern)
