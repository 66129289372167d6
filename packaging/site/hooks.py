"""Lets MkDocs build pages that are written for a Git host."""

import re
from pathlib import Path

from mkdocs.config.base import Config
from mkdocs.structure.files import File, Files

PACKAGING = Path(__file__).resolve().parent.parent


def anchor(heading: str, separator: str) -> str:
    """Returns the anchor that a Git host gives a heading. MkDocs would merge the hyphens of an option."""
    return re.sub(r'[^a-z0-9 _-]', '', heading.lower()).replace(' ', separator)


def on_config(config: Config) -> None:
    """Takes the navigation from the tables of the index page."""
    config['mdx_configs']['toc'] = {'slugify': anchor}
    config['nav'] = ['index.md']
    for part in (PACKAGING / 'docs/index.md').read_text(encoding='utf-8').split('\n## ')[1:]:
        pages = re.findall(r'^\| \[(.+?)]\((\S+\.md)\)', part, re.MULTILINE)
        config['nav'].append({part.splitlines()[0]: [{title: page} for title, page in pages]})


def on_files(files: Files, config: Config) -> None:
    """Adds the pictures, which lie outside the directory of the pages."""
    for path in sorted(PACKAGING.glob('pictures/*')):
        files.append(File(str(path.relative_to(PACKAGING)), str(PACKAGING), config['site_dir'], False))


def on_page_markdown(markdown: str, **_: object) -> str:
    return markdown.replace('](../pictures/', '](pictures/')
