"""Hooks of mkdocs. Their warnings fail the strict build, which by itself checks neither anchors nor the sidebar."""

import logging
import re
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

log = logging.getLogger("mkdocs.hooks.site_hooks")


class BuiltPage(HTMLParser):
    """The anchors and the links of one HTML file."""

    def __init__(self, file):
        super().__init__()
        self.anchors = set()
        self.links = set()
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attrs):
        for name, value in attrs:
            if name == "id":
                self.anchors.add(value)
            elif (tag, name) in (("a", "href"), ("img", "src")):
                self.links.add(value)


def on_page_markdown(markdown, page, config, files):
    # Tests find their examples by a second word after a fence's language, which mkdocs cannot parse.
    return re.sub(r"(?m)^( *```\w+) .*$", r"\1", markdown)


def on_nav(nav, config, files):
    listed = {page.file.src_uri for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed:
            log.warning("docs/mkdocs.yml does not list the page %s", file.src_uri)


def on_post_build(config):
    site = Path(config["site_dir"]).resolve()
    # The links of the error page are absolute, because a server shows it at any address.
    pages = {file: BuiltPage(file) for file in site.rglob("*.html") if file.name != "404.html"}
    for file, page in pages.items():
        for link in sorted(page.links):
            parts = urlsplit(link)
            if parts.scheme:
                continue
            target = (file.parent / unquote(parts.path)).resolve() if parts.path else file
            if target.is_dir():
                target /= "index.html"
            lacks_anchor = target in pages and parts.fragment not in {"", *pages[target].anchors}
            if lacks_anchor or not target.exists():
                log.warning("%s has a dead link: %s", file.relative_to(site), link)
