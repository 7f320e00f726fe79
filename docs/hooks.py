"""Hooks for MkDocs: adapt the pages, which are written for GitHub, and check the site.

The build is strict, so each warning fails it.
"""

import logging
import os
import re
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

log = logging.getLogger("mkdocs.hooks")

DOCS = Path(__file__).resolve().parent
ROOT = DOCS.parent
# The index of the decision records stands for all of them in the navigation.
RECORDS = "internals/adr/"

FENCE = re.compile(r"\s*```")
LIST_MARKER = re.compile(r"([-*]|\d+\.) +")
CODE_SPAN = re.compile(r"(`+).+?\1")
RELATIVE_LINK = re.compile(r"\[([^\[\]]+)\]\((\.\./[^)#\s]*)(#[^)\s]*)?\)")


def on_files(files, config):
    """Keeps the tools in this directory out of the site."""
    for file in list(files):
        if file.src_uri in ("check", "hooks.py") or file.src_uri.startswith("__pycache__/"):
            files.remove(file)
    return files


def on_nav(nav, config, files):
    listed = {page.file.src_uri for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed and not file.src_uri.startswith(RECORDS):
            log.warning("docs/%s is missing in the navigation; add it to mkdocs.yml", file.src_uri)
    return nav


def on_page_markdown(markdown, page, config, files):
    markdown = RELATIVE_LINK.sub(lambda link: replace_link_to_repository(link, page), markdown)
    return "\n".join(map(unescape_pipes, adapt_lists(markdown.split("\n"))))


def replace_link_to_repository(link, page):
    """Replaces a link to a file outside the site by its text and the file's path in the repository."""
    text = link[1]
    target = (Path(page.file.abs_src_path).parent / unquote(link[2])).resolve()
    if DOCS in target.parents:
        return link[0]
    if ROOT not in target.parents or not target.exists():
        log.warning("docs/%s links to %s, which is not in the repository", page.file.src_uri, link[2])
        return link[0]
    path = target.relative_to(ROOT).as_posix()
    return f"`{path}`" if text.strip("`/") in (path, target.name) else f"{text} (`{path}` in the repository)"


def adapt_lists(lines):
    """Rewrites lists for MkDocs, which needs their content indented by four spaces, and a blank line between a
    paragraph and the next item. GitHub aligns the content with the item's text, and needs no blank line."""
    columns = []  # where the text of each open item starts
    block = None  # what the lines since the last blank one are: "items" or "paragraph"
    fenced = False
    for line in lines:
        text = line.lstrip(" ")
        if not text:
            block = None
            yield line
            continue
        indent = len(line) - len(text)
        marker = None if fenced else LIST_MARKER.match(text)
        if marker and block == "paragraph":
            if columns or marker[1] in ("-", "*", "1."):
                block = None
                yield ""
            else:
                marker = None  # a number at the start of a wrapped line
        while columns and indent < columns[-1] and not fenced:
            columns.pop()
        yield " " * 4 * len(columns) + line[min(indent, columns[-1]) :] if columns else line
        block = block or ("items" if marker else "paragraph")
        if marker:
            columns.append(indent + marker.end())
        elif FENCE.match(line):
            fenced = not fenced
            block = "paragraph"


def unescape_pipes(line):
    """Removes the backslash that GitHub needs before a `|` in code in a table, and that MkDocs would show."""
    return CODE_SPAN.sub(lambda code: code[0].replace("\\|", "|"), line) if line.startswith("|") else line


class HtmlPage(HTMLParser):
    """The anchors of a page of the site, its links, and the resources that it loads."""

    def __init__(self, file):
        super().__init__()
        self.anchors, self.links, self.resources = set(), set(), set()
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        if "id" in attributes:
            self.anchors.add(attributes["id"])
        if address := attributes.get("href") or attributes.get("src"):
            (self.links if tag == "a" else self.resources).add(address)


def on_post_build(config):
    """Checks that each link within the site leads to a file and its anchor, and that nothing is loaded from elsewhere.

    Links to other sites are not followed, so that the build needs no network.
    """
    site = Path(config["site_dir"])
    pages = {file: HtmlPage(file) for file in site.rglob("*.html") if file.name != "404.html"}
    for file, page in pages.items():
        for address in sorted(page.links | page.resources):
            url = urlsplit(address)
            if url.scheme or url.netloc:
                if url.netloc and address in page.resources:
                    log.warning("%s loads %s from another host", file.relative_to(site), address)
                continue
            target = Path(os.path.normpath(file.parent / unquote(url.path))) if url.path else file
            if target.is_dir():
                target /= "index.html"
            if not target.is_file() or (
                url.fragment and target in pages and unquote(url.fragment) not in pages[target].anchors
            ):
                log.warning("%s has the dead link %s", file.relative_to(site), address)
