"""Converts the Markdown of this repository, which is written for GitHub, to that of MkDocs."""

import re

FENCE = re.compile(r" *```(.*)")
LIST_ITEM = re.compile(r" *([-*+]|\d+\.) +")
CODE_OR_LINK = re.compile(r"(`+).*?\1|\]\(([^)\s]+)\)")
TITLES = {"more": "Continued", "wrong": "This does not compile"}


def slugify(heading, separator):
    """Returns the anchor that GitHub gives to a heading."""
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", separator)


def fence_opening(info):
    """Translates the kinds of fence that tests/project/docs/fences.sh describes."""
    language, _, detail = info.partition(" ")
    if language == "output":
        return '```text title="Output"'
    if detail:
        return f'```{language} title="{TITLES.get(detail, detail)}"'
    return "```" + language


def convert_inline(line, resolve_link):
    def replace(found):
        if found.group(2):
            return f"]({resolve_link(found.group(2))})"
        # GitHub needs a backslash before a `|` in a table, even in code. MkDocs would show it.
        return found.group().replace("\\|", "|") if line.startswith("|") else found.group()

    return CODE_OR_LINK.sub(replace, line)


def convert(text, resolve_link):
    """Returns the page for MkDocs, in which `resolve_link` has replaced the target of each link.

    Unlike GitHub, MkDocs needs a blank line before a list, and four spaces for each level of it.
    """
    output = []
    items = []  # the column at which the content of each open list item starts
    in_fence = follows_blank = item_has_blocks = False
    for line in text.split("\n"):
        indent = len(line) - len(line.lstrip(" "))
        fence, item = FENCE.fullmatch(line), LIST_ITEM.match(line)
        if in_fence or not line.strip():
            in_fence = in_fence and not fence
            output.append("    " * len(items) + line[items[-1] :] if items and line else line)
            follows_blank = not line.strip()
            continue
        starts_list = item and not items
        if item or fence or follows_blank:
            items = [column for column in items if column <= indent]
        if starts_list or (item and item_has_blocks):
            output.append("")
        item_has_blocks = bool(items and not item and (item_has_blocks or follows_blank or fence))
        content = fence_opening(fence.group(1)) if fence else convert_inline(line, resolve_link)
        output.append("    " * len(items) + content.lstrip(" ") if items else content)
        if item:
            items.append(item.end())
        in_fence, follows_blank = bool(fence), False
    return "\n".join(output)
