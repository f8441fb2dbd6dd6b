"""MkDocs calls the `on_` functions of this file while it builds the site.

They copy docs/ into the folder that MkDocs reads, together with every file of the repository that
a page links to. They then compute the navigation, and finally check the links of the built site.
"""

import json
import logging
import os
import re
import shutil
import sys
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pygments.lexers

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))

import github_markdown
from janus_lexer import JanusLexer

ROOT = HERE.parents[1]
DOCS = ROOT / "docs"
PARTS = ["tutorial", "guides", "reference", "internals"]
IMAGES = {".svg", ".png", ".jpg"}
LANGUAGES = {".jan": "janus", ".hpp": "cpp", ".txt": "text", ".in": "text", "": "text"}

log = logging.getLogger("mkdocs.hooks")  # with --strict, a warning fails the build


def site_path(source):
    """Returns where a file or folder of the repository appears among the pages."""
    if source.is_dir() and (source / "README.md").exists():
        source /= "README.md"
    if DOCS in source.parents and source.is_file():
        return source.relative_to(DOCS)
    # MkDocs skips names that start with a dot.
    path = Path("source", *(part.lstrip(".") for part in source.relative_to(ROOT).parts))
    if source.is_dir():
        return path / "index.md"
    return path if source.suffix in IMAGES | {".md"} else path.with_name(path.name + ".md")


class Pages:
    """Writes the pages for MkDocs. Adding a page also adds everything that it links to."""

    def __init__(self, folder):
        self.folder = folder
        self.added = set()

    def add(self, source):
        if source.is_dir() and (source / "README.md").exists():
            source /= "README.md"
        if source in self.added:
            return
        self.added.add(source)
        copy = self.folder / site_path(source)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if source.is_dir():
            copy.write_text(self.listing(source), "utf-8")
        elif source.suffix == ".md":
            text = source.read_text("utf-8")
            page = github_markdown.convert(text, lambda target: self.resolve(source, target))
            copy.write_text(page, "utf-8")
        elif source.suffix in IMAGES or DOCS in source.parents:
            shutil.copy(source, copy)
        else:
            language = LANGUAGES.get(source.suffix, source.suffix[1:])
            code = source.read_text("utf-8", "replace")
            title = source.relative_to(ROOT)
            copy.write_text(f"# {title}\n\n`````{language}\n{code}\n`````\n", "utf-8")

    def link(self, source, target):
        self.add(target)
        return os.path.relpath(site_path(target), site_path(source).parent)

    def resolve(self, page, link):
        url = urlsplit(link)
        if url.scheme or not url.path:
            return link
        target = (page.parent / unquote(url.path)).resolve()
        if not target.exists() or ROOT not in target.parents:
            log.warning("%s links to %s, which does not exist", page.relative_to(ROOT), link)
            return link
        has_anchor = url.fragment and (target.suffix == ".md" or target.is_dir())
        return self.link(page, target) + (f"#{url.fragment}" if has_anchor else "")

    def listing(self, folder):
        """Lists a folder. Only in examples/ are subfolders followed, to keep the site small."""
        lines = [f"# {folder.relative_to(ROOT)}/", ""]
        for entry in sorted(folder.iterdir()):
            name = f"`{entry.name}/`" if entry.is_dir() else f"`{entry.name}`"
            is_shown = entry.is_file() or ROOT / "examples" in entry.parents
            lines.append(f"- [{name}]({self.link(folder, entry)})" if is_shown else f"- {name}")
        return "\n".join(lines)


def title_of(page):
    heading = re.search(r"^# (.*)", page.read_text("utf-8"), re.MULTILINE)
    return heading.group(1).replace("`", "") if heading else page.stem


def linked_from(page):
    links = re.findall(r"\]\(([^)#\s]+)", page.read_text("utf-8")) if page.exists() else []
    return [(page.parent / link).resolve() for link in links]


def navigation_of(folder):
    """Lists the pages below a folder, its README first.

    Numbered pages follow in their own order. The others follow in the order in which the folder's
    index, or else the list for this part in docs/README.md, links to them, and then by name. A page
    `NAME.md` beside a folder `NAME` is the index of that folder.
    """
    order = linked_from(folder / "README.md") + linked_from(folder.with_suffix(".md"))
    order += reversed(dict.fromkeys(reversed(linked_from(DOCS / "README.md"))))

    def rank(entry):
        is_numbered = entry.name[0].isdigit()
        page = entry.with_suffix(".md")
        position = order.index(page) if page in order and not is_numbered else len(order)
        return entry.name != "README.md", not is_numbered, position, entry.name

    entries = []
    for entry in sorted(folder.iterdir(), key=rank):
        if entry.is_dir() and any(entry.rglob("*.md")):
            entries.append(section_of(entry))
        elif entry.suffix == ".md" and not entry.with_suffix("").is_dir():
            entries.append({title_of(entry): str(site_path(entry))})
    return entries


def section_of(folder):
    readme, sibling = folder / "README.md", folder.with_suffix(".md")
    if sibling.exists():
        return {title_of(sibling): [{"Overview": str(site_path(sibling))}] + navigation_of(folder)}
    return {title_of(readme) if readme.exists() else folder.name.title(): navigation_of(folder)}


def navigation():
    parts = {part: navigation_of(DOCS / part) for part in PARTS}
    parts["reference"].append({"C++ reference": "reference/cpp-reference.md"})
    parts["internals"].append(section_of(DOCS / "decisions"))
    return [{"Home": "README.md"}] + [{part.title(): pages} for part, pages in parts.items()]


def on_config(config):
    # Pygments has no public way to register a lexer that is not installed as a package.
    pygments.lexers.LEXERS["JanusLexer"] = ("janus_lexer", "Janus", ("janus",), ("*.jan",), ())
    pygments.lexers._lexer_cache["Janus"] = JanusLexer
    config["mdx_configs"]["toc"]["slugify"] = github_markdown.slugify

    folder = Path(config["docs_dir"])
    shutil.copy(HERE / "site.css", folder)
    shutil.copy(HERE / "cpp-reference.md", folder / "reference")
    pages = Pages(folder)
    for page in sorted(DOCS.rglob("*.md")):
        if HERE not in page.parents:
            pages.add(page)
    config["nav"] = navigation()
    return config


def check_site(site):
    """Warns of broken links and anchors, and of anything that a page loads from the network."""
    pages = {page: page.read_text("utf-8") for page in site.rglob("*.html")}
    del pages[site / "404.html"]  # its links are absolute
    anchors = {page: set(re.findall(r' (?:id|name)="([^"]*)"', pages[page])) for page in pages}
    for page, html in pages.items():
        for tag, link in set(re.findall(r'<(\w+)\b[^<>]* (?:href|src)="([^"]*)"', html)):
            url = urlsplit(link)
            target = Path(os.path.normpath(page.parent / unquote(url.path))) if url.path else page
            if url.scheme or url.netloc:
                problem = tag != "a" and url.netloc and "is loaded from the network"
            elif target in anchors and page.parent.name != "cpp":  # Doxygen leaves some dangling
                problem = url.fragment and unquote(url.fragment) not in anchors[target]
                problem = problem and "has no such anchor"
            else:
                problem = not target.exists() and "does not exist"
            if problem:
                log.warning("%s: %s %s", page.relative_to(site), link, problem)


def on_post_build(config):
    site = Path(config["site_dir"]).resolve()
    check_site(site)
    # Source files and decision records would crowd the manual out of the search results.
    index_file = site / "search/search_index.json"
    index = json.loads(index_file.read_text("utf-8"))
    skipped = re.compile(r"source/|decisions/\d")
    index["docs"] = [entry for entry in index["docs"] if not skipped.match(entry["location"])]
    index_file.write_text(json.dumps(index), "utf-8")
