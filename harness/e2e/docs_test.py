#!/usr/bin/env python3
"""Checks the manual's links, the pages that source files name, and its table of contents."""
import os
import re
import tempfile
import unittest
from collections import Counter
from pathlib import Path
from urllib.parse import unquote

SOURCE = Path(__file__).resolve().parents[2]
INDEX = "docs/README.md"
REPORTS, FINDINGS = "targets/adapters/examples/findings", "docs/findings.md"

FENCED = re.compile(r"^[ \t]*(`{3,}|~{3,}).*?^[ \t]*\1", re.MULTILINE | re.DOTALL)
CODE_SPAN = re.compile(r"(`+)(?:(?!\n\n).)+?\1", re.DOTALL)
# Inline links and images, link definitions, and HTML attributes.
LINK = re.compile(r"""(?:\]\(\s*|^\[[^\]\n]+\]:[ \t]*|\b(?:href|src)=")<?([^\s)>"]+)""",
                  re.MULTILINE)
HEADING = re.compile(r"^#{1,6}[ \t]+(.*?)[ \t#]*$", re.MULTILINE)
EXTERNAL = re.compile(r"[a-zA-Z][a-zA-Z0-9+.-]*:|//")
# The look-behind leaves out the same shape inside a URL or a longer path.
NAMED_PAGE = re.compile(r"(?<![\w/.-])docs/[\w/.-]+?\.md\b(?:#[\w-]+)?")


def source_files(root):
    """Leaves out build trees and what .gitignore names. A source archive has no git to ask."""
    gitignore = root / ".gitignore"
    names = gitignore.read_text().split() if gitignore.exists() else []
    ignored = {root / name.strip("/") for name in [".git", *names]}
    for folder, folders, files in os.walk(root):
        here = Path(folder)
        folders[:] = sorted(name for name in folders if here / name not in ignored
                            and not (here / name / "CMakeCache.txt").exists())
        yield from (here / name for name in sorted(files)
                    if here / name not in ignored and (here / name).is_file())


def read(file):
    return file.read_text(encoding="utf-8", errors="replace")


def without(pattern, text):
    """Removes the matches but keeps the line numbers."""
    return pattern.sub(lambda match: "\n" * match[0].count("\n"), text)


def line_of(match):
    return match.string.count("\n", 0, match.start()) + 1


def anchors(page):
    """The anchors that GitHub derives from the page's headings."""
    counts = Counter()
    for heading in HEADING.findall(without(FENCED, read(page))):
        title = re.sub(r"\]\([^)]*\)", "", heading).lower()
        counts[re.sub(r"[^\w -]", "", title).replace(" ", "-")] += 1
    return {f"{name}-{i}" if i else name for name, count in counts.items() for i in range(count)}


def relative_links(page):
    """Yields the line, the link as written, the file that it leads to, and its anchor."""
    for match in LINK.finditer(without(CODE_SPAN, without(FENCED, read(page)))):
        if not EXTERNAL.match(match[1]):
            path, _, anchor = unquote(match[1]).partition("#")
            file = Path(os.path.normpath(page.parent / path)) if path else page
            yield line_of(match), match[1], file, anchor


def problem_with(root, file, anchor):
    if not file.is_relative_to(root):
        return "outside the repository"
    if not file.exists():
        return "no such file"
    if anchor and file.suffix == ".md" and anchor not in anchors(file):
        return "no such heading"
    return None


def broken_links(root):
    return [f"{page.relative_to(root)}:{line}: {link}: {problem}"
            for page in source_files(root) if page.suffix == ".md"
            for line, link, file, anchor in relative_links(page)
            if (problem := problem_with(root, file, anchor))]


def missing_named_pages(root):
    problems = []
    for file in source_files(root):
        # This file's fixtures name missing pages, and a released client stays as it was.
        if file == Path(__file__).resolve() or file.name == "released_client.txt":
            continue
        for match in NAMED_PAGE.finditer(read(file)):
            path, _, anchor = match[0].partition("#")
            if problem := problem_with(root, root / path, anchor):
                problems.append(f"{file.relative_to(root)}:{line_of(match)}: {match[0]}: {problem}")
    return problems


def unlisted_pages(root):
    problems = []
    for page in sorted([*(root / "docs").rglob("*.md"), *(root / REPORTS).glob("*.md")]):
        index = FINDINGS if page.parent == root / REPORTS else INDEX
        if page not in {root / index, *(file for _, _, file, _ in relative_links(root / index))}:
            problems.append(f"{page.relative_to(root)}: not linked from {index}")
    return problems


class Manual(unittest.TestCase):
    def expect_none(self, problems):
        if problems:
            self.fail("\n" + "\n".join(problems))

    def test_every_relative_link_resolves(self):
        self.assertIn(SOURCE / INDEX, list(source_files(SOURCE)))
        self.expect_none(broken_links(SOURCE))

    def test_every_page_that_a_file_names_exists(self):
        self.expect_none(missing_named_pages(SOURCE))

    def test_the_complete_description_is_shown_as_it_is(self):
        self.assertIn(read(SOURCE / "targets/adapters/examples/complete/store.json"),
                      read(SOURCE / "docs/describe.md"))

    def test_the_index_lists_every_page(self):
        self.expect_none(unlisted_pages(SOURCE))


class NegativeControls(unittest.TestCase):
    def tree(self, files):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        root = Path(scratch.name)
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text, encoding="utf-8")
        return root

    def test_sound_links_and_code_pass(self):
        root = self.tree({
            "a.md": "# Top\n[x](#top) [x](sub) [x](sub/b.md#1-c-and-sync) [x](sub/b.md#twice-1)\n"
                    "[x](https://example.com/gone.md) `[x](gone.md)`\n```\n[x](gone.md)\n```\n",
            "sub/b.md": "## 1. C++ and `sync`\n## Twice\n## Twice\n[x](../a.md)\n"})
        self.assertEqual(broken_links(root), [])

    def test_each_kind_of_broken_link_is_reported(self):
        cases = {"[x](gone.md)": "gone.md: no such file",
                 "[`x`](gone.md)": "gone.md: no such file",
                 "[x](gone.md 'title')": "gone.md: no such file",
                 "![x](gone.png)": "gone.png: no such file",
                 "[x]: gone.md": "gone.md: no such file",
                 '<img src="gone.png">': "gone.png: no such file",
                 "[x](#gone)": "#gone: no such heading",
                 "[x](b.md#gone)": "b.md#gone: no such heading",
                 "[x](b.md#comment)": "b.md#comment: no such heading",
                 "[x](..)": "..: outside the repository"}
        for link, problem in cases.items():
            with self.subTest(link):
                root = self.tree({"a.md": f"```\ncode\n```\n{link}\n",
                                  "b.md": "# Top\n```sh\n# comment\n```\n"})
                self.assertEqual(broken_links(root), [f"a.md:4: {problem}"])

    def test_generated_files_are_left_out(self):
        root = self.tree({".gitignore": "/results/runs/\n", "results/runs/a.md": "[x](gone.md)",
                          "out/CMakeCache.txt": "", "out/a.md": "[x](gone.md)"})
        self.assertEqual(broken_links(root), [])

    def test_a_missing_page_in_a_comment_is_reported(self):
        root = self.tree({"docs/a.md": "", "a.cc": "// docs/a.md\n// See docs/sub/gone.md.\n"})
        self.assertEqual(missing_named_pages(root), ["a.cc:2: docs/sub/gone.md: no such file"])

    def test_a_page_outside_the_index_is_reported(self):
        root = self.tree({INDEX: "[a](a.md)", "docs/a.md": "[b](sub/b.md)", "docs/sub/b.md": ""})
        self.assertEqual(unlisted_pages(root), [f"docs/sub/b.md: not linked from {INDEX}"])


if __name__ == "__main__":
    unittest.main()
