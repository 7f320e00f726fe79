"""Hooks for MkDocs: adapt the pages, which are written for GitHub, and check the site.

The build is strict, so each warning fails it.
"""

import json
import logging
import os
import re
import subprocess
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

from mkdocs.structure.files import File

log = logging.getLogger("mkdocs.hooks")

DOCS = Path(__file__).resolve().parent
ROOT = DOCS.parent
# The index of the decision records stands for all of them in the navigation.
RECORDS = "internals/adr/"
# What the site shows of the rest of the repository, if a page links to it, and the place on the site.
PUBLISHED = {
    "examples": "examples",
    "app/src/dist/share": "share",
    "release/container/compose.yaml": "share/compose.yaml",
    "release/helm/consul-kv/values.yaml": "share/values.yaml",
    **{name: name for name in ("CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md")},
}
# A file that is not Markdown, or a directory, becomes a page with this ending that lists the source code.
LISTING = ".source.md"
# The page that renders the OpenAPI description: its place on the site, and the directory in which it is built.
API = "http-api"
API_BUILD = ROOT / "target" / API
# The page that lists the operations, in place of this comment.
API_LIST = "<!-- the site lists all operations here -->"

FENCE = re.compile(r"\s*```")
LIST_MARKER = re.compile(r"([-*]|\d+\.) +")
CODE_SPAN = re.compile(r"(`+).+?\1")
RELATIVE_LINK = re.compile(r"\[([^\[\]]+)\]\((?!\w+:)([^)#\s]+)(#[^)\s]*)?\)")


def place_on_site(target):
    """Returns the path of a file of the repository among the sources of the site, or None."""
    if DOCS in target.parents:
        return target.relative_to(DOCS).as_posix()
    for source, place in PUBLISHED.items():
        if target.is_relative_to(ROOT / source):
            path = (place / target.relative_to(ROOT / source)).as_posix()
            return path if target.suffix == ".md" else path + LISTING
    return None


def linked_file(link, source):
    return (Path(source).parent / unquote(link[2])).resolve()


def on_pre_build(config):
    subprocess.run([ROOT / "release/http-api/build", API_BUILD], check=True)


def list_of_operations():
    """Returns Markdown with a link to each operation of the HTTP API, so that the site's search finds them."""
    groups = {}
    for path, methods in json.loads((API_BUILD / "openapi.json").read_text(encoding="utf-8"))["paths"].items():
        for method, operation in methods.items():
            tag = operation["tags"][0]
            link = f"[`{method.upper()} {path}`](../{API}/index.html#/{tag}/{operation['operationId']})"
            groups.setdefault(tag, []).append(f"| {link} | {operation['summary']} |")
    parts = ["## Operations", f"Each link opens the [full description](../{API}/index.html) at that operation."]
    for tag, rows in sorted(groups.items()):
        parts += [f"### {tag}", "\n".join(["| request | purpose |", "| --- | --- |", *rows])]
    return "\n\n".join(parts)


def on_files(files, config):
    """Keeps the tools in this directory out of the site, and adds the HTTP API and the files that pages link to."""
    for file in API_BUILD.iterdir():
        files.append(File(f"{API}/{file.name}", API_BUILD.parent, config["site_dir"], config["use_directory_urls"]))
    for file in list(files):
        if file.src_uri in ("check", "check-search.mjs", "hooks.py") or file.src_uri.startswith("__pycache__/"):
            files.remove(file)
    pages = files.documentation_pages()
    for page in pages:  # it grows
        for link in RELATIVE_LINK.finditer(Path(page.abs_src_path).read_text(encoding="utf-8")):
            target = linked_file(link, page.abs_src_path)
            place = place_on_site(target)
            if place and target.exists() and not files.get_file_from_path(place):
                file = File(place, config["docs_dir"], config["site_dir"], config["use_directory_urls"])
                file.abs_src_path = str(target)
                files.append(file)
                if not place.endswith(LISTING):
                    pages.append(file)
    return files


def on_nav(nav, config, files):
    listed = {page.file.src_uri for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed and not file.src_uri.startswith(RECORDS) and (DOCS / file.src_uri).exists():
            log.warning("docs/%s is missing in the navigation; add it to mkdocs.yml", file.src_uri)
    return nav


def on_page_read_source(page, config):
    if not page.file.src_uri.endswith(LISTING):
        return None
    source = Path(page.file.abs_src_path)
    parts = [f"# {source.relative_to(ROOT).as_posix()}"]
    for file in sorted(path for path in source.rglob("*") if path.is_file()) if source.is_dir() else [source]:
        heading = f"## {file.relative_to(source)}\n\n" if file != source else ""
        parts.append(f"{heading}````{file.suffix[1:] or 'text'}\n{file.read_text(encoding='utf-8').rstrip()}\n````")
    return "\n\n".join(parts)


def on_page_markdown(markdown, page, config, files):
    if page.file.src_uri.endswith(LISTING):
        return markdown
    markdown = RELATIVE_LINK.sub(lambda link: adapt_link(link, page), markdown)
    if API_LIST in markdown:
        markdown = markdown.replace(API_LIST, list_of_operations())
    return "\n".join(map(unescape_pipes, adapt_lists(markdown.split("\n"))))


def adapt_link(link, page):
    """Points a link to the place of its file on the site. Without one, it becomes its text and the file's path."""
    text, target = link[1], linked_file(link, page.file.abs_src_path)
    if ROOT not in target.parents or not target.exists():
        log.warning("%s links to %s, which is not in the repository", page.file.src_uri, link[2])
        return link[0]
    if place := place_on_site(target):
        return f"[{text}]({os.path.relpath(place, Path(page.file.src_uri).parent)}{link[3] or ''})"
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


def remove_listings_from_search(file):
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] = [entry for entry in index["docs"] if LISTING.removesuffix(".md") + "/" not in entry["location"]]
    file.write_text(json.dumps(index), encoding="utf-8")


def on_post_build(config):
    """Checks that each link within the site leads to a file and its anchor, and that nothing is loaded from elsewhere.

    Links to other sites are not followed, so that the build needs no network.
    """
    site = Path(config["site_dir"])
    remove_listings_from_search(site / "search/search_index.json")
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
            has_anchors = target in pages and target.parent != site / API  # a script renders that page
            if not target.is_file() or (
                url.fragment and has_anchors and unquote(url.fragment) not in pages[target].anchors
            ):
                log.warning("%s has the dead link %s", file.relative_to(site), address)
