#!/usr/bin/env python3
"""Renders stored runs, certificates and a comparison in every form, and compares with stored files.

The inputs are the run folders in testdata/golden/runs and the released certificates. To add a run,
copy its spec.json, verdict.json, history.jsonl.zst and any node.log there, and use --renew.

Exit code: 0 equal or renewed, 1 different.
"""
import argparse
import difflib
import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Callable

HERE = Path(__file__).resolve().parent
RUNS = HERE / "testdata/golden/runs"
EXPECTED = HERE / "testdata/golden/expected"
ARCHIVES = HERE.parent / "suite/certify/testdata"
# Programs read these forms, so they must not change. People read the others.
RELEASED_FORMS = (".json", ".xml", "exit-codes.txt", "rechecked.txt")
DIFF_LINES_MAX = 30
DIFF_COLUMNS_MAX = 240

# Besides these, only the temporary folder and a certificate's host and seal are masked.
MASKS = (
    # Measured times of a check, in JSON, on the terminal and on a page.
    (r'("(?:read|check|decide)_ms": )[\d.e+-]+', r'\1"<time>"'),
    (r"\bread [\d.]+ ?\w?s, check [\d.]+ ?\w?s", "read <time>, check <time>"),
    (r"(<dt>(?:read|check) time</dt><dd>)[^<]+", r"\1TIME"),
    # The version in the footer of a page.
    (r"(<footer>Assay )\d+(?:\.\d+)+", r"\1VERSION"),
    # The name of a new folder, which has the time and may have a random seed.
    (r"\bnew/\d{8}T\d{6}Z[\w.-]+", "new/NAME"),
    # Where an earlier release wrote its certificate.
    (r"(assay rerun )/tmp/\S+(/runs/)", r"\1/TMP\2"),
)


def read(file: Path) -> str:
    """Does not translate line ends, as read_text() would."""
    return file.read_bytes().decode()


def drawing_outline(svg: re.Match[str]) -> str:
    """A drawing's shapes and words. Its coordinates would be most of a page, and unreadable."""
    shapes = Counter(re.findall(r"<(\w+)", svg[0])[1:])
    counts = ", ".join(f"{count} {name}" for name, count in sorted(shapes.items()))
    words = dict.fromkeys(word.strip() for word in re.findall(r">\s*([^<\s][^<]*)<", svg[0]))
    return "\n".join([f"<svg>{counts}", *words, "</svg>"])


def page_outline(page: str) -> str:
    """A page without styles, scripts and embedded history, and with a line for each block."""
    page = re.sub(r"(<(style|script)\b[^>]*>).*?(</\2>)", r"\1\3", page, flags=re.DOTALL)
    page = re.sub(r"<svg\b.*?</svg>", drawing_outline, page, flags=re.DOTALL)
    blocks = "div|p|h[1-6]|tr|li|ul|ol|dl|pre|table|details|section|figure|svg|footer"
    return re.sub(rf"(?<!\n)(?=<(?:{blocks})\b)", "\n", page)


class Rendering:
    """The outputs of one input, by file name. Its commands run in `folder`."""

    def __init__(self, assay: Path, folder: Path) -> None:
        self.assay = assay
        self.folder = folder
        self.files = {"terminal.txt": "", "exit-codes.txt": ""}

    def run(self, *arguments: str, into: str = "terminal.txt", errors: bool = True) -> str:
        """Records the exit code, standard error, and standard output in `into` unless that is "".

        Returns standard output.
        """
        done = subprocess.run([self.assay, *arguments], cwd=self.folder, timeout=100,
                              stdin=subprocess.DEVNULL, capture_output=True)
        command = shlex.join(["assay", *arguments])
        self.files["exit-codes.txt"] += f"{done.returncode} {command}\n"
        out = done.stdout.decode()
        shown = out if into == "terminal.txt" else ""
        if errors:
            shown += re.sub(r"(?m)^(?=.)", "stderr: ", done.stderr.decode())
        if shown:
            self.files["terminal.txt"] += f"$ {command}\n{shown}\n"
        if into not in ("", "terminal.txt"):
            self.files[into] = out
        return out

    def collect(self, folder: str, *names: str) -> None:
        for name in names:
            for file in self.folder.glob(f"{folder}/{name}"):
                self.files[name] = read(file)

    def replace(self, old: str, new: str) -> None:
        self.files = {name: text.replace(old, new) for name, text in self.files.items()}

    def finish(self) -> dict[str, str]:
        self.replace(str(self.folder), "/TMP")
        self.replace(str(self.folder).replace("_", r"\_"), "/TMP")  # as Markdown has it
        stored = {}
        for name, text in self.files.items():
            for pattern, mask in MASKS:
                text = re.sub(pattern, mask, text)
            # As .txt, because an outline is no page and a summary's links lead nowhere.
            suffix = ".txt" if name.endswith((".html", ".md")) else ""
            stored[name + suffix] = page_outline(text) if name.endswith(".html") else text
        return stored


def changes(name: str, before: str, after: str) -> str:
    """Stands for a text that is nearly one that is stored already."""
    lines = difflib.unified_diff(before.splitlines(True), after.splitlines(True), n=0)
    return f"{name}\n" + "".join(line for line in list(lines)[2:] if not line.startswith("@@"))


def render_run(rendering: Rendering, name: str) -> None:
    run = f"runs/{name}"
    verdict = rendering.folder / run / "verdict.json"
    rendering.run("report", run, "--json", into="result.json")
    for form in ("--html", "--junit", "--markdown"):
        rendering.run("report", run, form, into="")
    rendering.collect(run, "report.html", "junit.xml", "summary.md")
    rendering.run("explain", run)
    # Last, because a check replaces the stored verdict.
    stored = read(verdict)
    rendering.run("check", run, "-q")
    rendering.run("check", run)
    rendering.run("check", run, "-v")
    result = rendering.run("check", run, "--json", into="", errors=False)
    rendering.files["rechecked.txt"] = (
        changes("result.json", rendering.files["result.json"], result)
        + changes("verdict.json", stored, read(verdict)))


def render_history(rendering: Rendering, name: str) -> None:
    """Without its folder, a history has no spec and no logs."""
    history = f"runs/{name}/history.jsonl.zst"
    rendering.run("check", history, "--html", "-o", "-", into="report.html")
    rendering.run("check", history, "--json", into="result.json", errors=False)


def render_comparison(rendering: Rendering, name: str) -> None:
    command = ("compare", "good=runs/valid", "bad=runs/stale-read", "--require", "p99<1s")
    rendering.run(*command, "--out", "new")
    rendering.collect("new/*", "comparison.json", "comparison.html", "summary.md")
    rendering.run(*command, "--out", "new", "-v")


def render_certificate(rendering: Rendering, name: str) -> None:
    rendering.run("verify", name, "--genuine")
    rendering.run("verify", name, "--expect", "valid", "--strict")
    # Merging one slice writes it anew. That is refused under older rules.
    rendering.run("merge", name, "-o", "merged")
    pages = ("certificate.html", "junit.xml", "summary.md")
    rendering.collect("merged", "certificate.json", "certify.json", *pages)
    if "certificate.json" not in rendering.files:
        return
    # The seal covers the pages, which may change while the JSON may not. `verify` checks it.
    rendering.run("verify", "merged", "--genuine")
    certificate = json.loads(rendering.files["certificate.json"])
    for seal in (certificate["digest"], *certificate["pages"].values()):
        rendering.replace(seal, "<seal>")
    rendering.replace(certificate["host"], "HOST")


def render_new_certificate(rendering: Rendering, name: str) -> None:
    """Only `certify` prints the long form, so this one also follows changes to the simulation."""
    rendering.run("certify", "--backend", "sim", "--profile", f"{name}/profile.json", "--seed", "1",
                  "--jobs", "1", "--out", "new", "-v", errors=False)
    varying = r"(?m)(, seed 1, |^build +|^started +).+"
    rendering.files["terminal.txt"] = re.sub(varying, r"\1...", rendering.files["terminal.txt"])


def render_all(assay: Path, scratch: Path) -> dict[str, str]:
    """The outputs by their paths below EXPECTED. Each input is rendered in a copy of its own."""
    released = scratch / "released"
    released.mkdir()
    for archive in ARCHIVES.glob("*.tar.gz"):
        subprocess.run(["tar", "xzf", archive, "-C", released], check=True)
    descriptions = [file for file in released.iterdir() if file.is_file()]
    certificates = sorted(file.parent.name for file in released.glob("*/certificate.json"))
    inputs = [("new-certificate", render_new_certificate, "aged"),
              ("comparison", render_comparison, ""),
              ("history", render_history, "transaction"),
              *((f"run-{run.name}", render_run, run.name) for run in sorted(RUNS.iterdir())),
              *((f"certificate-{name}", render_certificate, name) for name in certificates)]

    def render(title: str, how: Callable[[Rendering, str], None], name: str) -> dict[str, str]:
        rendering = Rendering(assay, scratch / title)
        if name in certificates:
            shutil.copytree(released / name, rendering.folder / name, symlinks=True)
            for file in descriptions:
                shutil.copy(file, rendering.folder)
        else:
            shutil.copytree(RUNS, rendering.folder / "runs")
        how(rendering, name)
        return {f"{title}/{file}": text for file, text in rendering.finish().items()}

    with ThreadPoolExecutor(2) as pool:
        jobs = [pool.submit(render, *one) for one in inputs]
    return {file: text for job in jobs for file, text in job.result().items()}


def short_diff(expected: str, found: str) -> str:
    lines = list(difflib.unified_diff(expected.split("\n"), found.split("\n"), "stored", "rendered",
                                      n=1, lineterm=""))
    shown = [line if len(line) <= DIFF_COLUMNS_MAX else line[:DIFF_COLUMNS_MAX] + "..."
             for line in lines[:DIFF_LINES_MAX]]
    if len(lines) > len(shown):
        shown.append(f"... and {len(lines) - len(shown)} more lines")
    return "\n".join(shown)


def store(name: str, text: str | None) -> None:
    file = EXPECTED / name
    if text is not None:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(text.encode())
        return
    file.unlink()
    if not any(file.parent.iterdir()):
        file.parent.rmdir()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("assay", type=Path, help="the path of the program")
    parser.add_argument("--renew", action="store_true", help="store the outputs as they are now")
    args = parser.parse_args()
    if not args.assay.is_file():
        parser.error(f"{args.assay}: expected a program, found none")
    with tempfile.TemporaryDirectory() as scratch:
        found = render_all(args.assay.resolve(), Path(scratch).resolve())
    expected = {str(file.relative_to(EXPECTED)): read(file) for file in EXPECTED.glob("*/*")}
    different = [name for name in sorted(expected | found) if expected.get(name) != found.get(name)]
    for name in different:
        state = "new" if name not in expected else "gone" if name not in found else "changed"
        is_released = name in expected and name.endswith(RELEASED_FORMS)
        print(f"{name}: {state}" + (", but programs rely on this form" if is_released else ""))
        if args.renew:
            store(name, found.get(name))
        elif state == "changed":
            print(short_diff(expected[name], found[name]) + "\n")
    print(f"{len(found)} outputs, {len(different)} {'renewed' if args.renew else 'different'}")
    if args.renew or not different:
        return 0
    print(f"If that is intended, run `{sys.argv[0]} {args.assay} --renew` and review `git diff`.")
    return 1


if __name__ == "__main__":
    sys.exit(main())
