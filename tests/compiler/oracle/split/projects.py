"""Spreads the declarations of a random program over modules, packages and CMake targets."""

import dataclasses
import pathlib

import callbacks
import grains
import resources
from writer import Layer, Writer, block

PROBES = pathlib.Path(__file__).resolve().parent / "probes"
KINDS = [callbacks, grains, resources, callbacks]


@dataclasses.dataclass
class Module:
    name: str  # as in an import
    file: str  # below the project's folder
    target: str
    package: str = ""


class Project:
    """Writes the program of a seed into a new folder, for both `janusc run` and CMake. The names of
    modules contain the seed, so that many programs can be linked together."""

    def __init__(self, seed, parent):
        self.seed = seed
        self.name = f"p{seed}"
        self.folder = parent / self.name
        kind = KINDS[seed % len(KINDS)]
        self.kind = kind.__name__
        writer = Writer(seed)
        writer.offer(Layer.MAIN, "", "func main() " + block(*kind.write_main(writer)))
        self.modules = []
        self.write_modules(writer)
        self.write_manifests()
        self.write_cmake_lists(" PROGRAM" if writer.chance(10) else "")
        self.may_be_refused = writer.may_be_refused

    def write(self, file, lines):
        (self.folder / file).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / file).write_text("\n".join(lines) + "\n")

    def place(self, layer, layout):
        """Returns a new module that ends with the layer."""
        part = layer.name.lower()
        name = self.name if layer == Layer.MAIN else f"{self.name}_{part}"
        if layer == Layer.MAIN or layout == "modules":
            return Module(name, f"src/{name}.jan", self.name)
        if layout == "libraries":
            return Module(name, f"src/{name}.jan", name)
        if self.modules and layout == "package":
            package = self.modules[0].package
            return Module(f"{package}.{part}", f"{package}/{part}.jan", self.name, package)
        return Module(name, f"{name}/{name}.jan", self.name, name)

    def write_modules(self, writer):
        layout = writer.pick("modules", "modules", "libraries", "package", "packages")
        texts = []
        declarations = writer.used_declarations()
        for layer in Layer:
            texts += [text for its_layer, text in declarations if its_layer == layer]
            if texts and (layer in (Layer.GENERICS, Layer.MAIN) or writer.chance(20)):
                imports = ["import probes", *[f"import {module.name}" for module in self.modules]]
                self.modules.append(self.place(layer, layout))
                self.write(self.modules[-1].file, imports + ["\n" + text for text in texts])
                texts = []

    def write_manifests(self):
        dependencies = ["[dependencies]", f'probes = {{ path = "{PROBES}" }}']
        for name in [module.name for module in self.modules if module.name == module.package]:
            self.write(f"{name}/janus.toml",
                       ["[package]", f'name = "{name}"', f'entry = "{name}.jan"', *dependencies])
            dependencies.append(f'{name} = {{ path = "{self.folder / name}" }}')
        self.write("janus.toml", ["[project]", f'entry = "{self.modules[-1].file}"', *dependencies])

    def write_cmake_lists(self, options):
        lines, libraries = [], []
        for target in dict.fromkeys(module.target for module in self.modules):
            files = " ".join(module.file for module in reversed(self.modules)
                             if module.target == target and not module.package)
            is_main = target == self.name
            lines += [f"add_executable({target})" if is_main else f"add_library({target})",
                      f"janus_add_sources({target} MODULE_ROOT src SOURCES {files}"
                      f"{options if is_main else ''})",
                      *[f"target_link_libraries({target} PUBLIC {name})" for name in libraries]]
            libraries.append(target)
        self.write("CMakeLists.txt", lines)
