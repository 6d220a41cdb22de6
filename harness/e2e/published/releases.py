"""Fetches the releases of releases.json. They are unpacked into a folder, and never installed."""
import json
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).resolve().parent
REPOSITORY = HERE.parents[2]


class FetchError(Exception):
    """A release is not to be had, which says nothing about its bugs."""


def output_of(*argv: str | Path, cwd: Path = REPOSITORY) -> str:
    try:
        return subprocess.run(argv, cwd=cwd, check=True, capture_output=True, text=True).stdout
    except FileNotFoundError as error:
        raise FetchError(f"expected {argv[0]} in PATH, found none") from error
    except subprocess.CalledProcessError as error:
        raise FetchError(f"{argv[0]} failed: {error.stderr.strip()[-500:]}") from error


def debian_mirror() -> str:
    mirrors = output_of("apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian")
    if not mirrors:
        raise FetchError("expected a Debian mirror in apt's lists, found none")
    return mirrors.split()[0]


@dataclass(frozen=True)
class Release:
    """In `options` and `build`, {root} is the release's folder."""

    name: str
    options: list[str]  # for `run` and `certify`
    conda: str = ""  # a package of conda-forge, with its version
    suite: str = ""  # of Debian, which has the `packages`
    packages: list[str] = field(default_factory=list)
    version: str = ""  # of the first package; a suite moves on, and may get the fix
    build: list[str] = field(default_factory=list)  # a command, in which {mirror} is Debian's
    groups: list[str] = field(default_factory=list)  # of packages.txt, such as a client's driver
    description: str = ""  # a folder that is copied to {root}/description
    edits: dict[str, dict[str, str]] = field(default_factory=dict)  # of that copy, by file

    def fetch(self, work: Path) -> list[str]:
        """Returns the options. A release is fetched once, but its description is copied anew."""
        root = work / self.name
        if self.groups:
            output_of(REPOSITORY / "assay", "deps", "--groups", *self.groups)
        if not (root / "fetched").exists():
            shutil.rmtree(root, ignore_errors=True)
            if self.conda:
                output_of("micromamba", "create", "--yes", "--prefix", root, "--override-channels",
                          "--channel", "conda-forge", self.conda)
            root.mkdir(parents=True, exist_ok=True)
            if self.suite:
                self.unpack(root, work / "apt" / self.suite)
            if self.build:
                output_of(*(word.format(root=root, mirror=debian_mirror()) for word in self.build))
            (root / "fetched").touch()
        if self.description:
            self.copy_description(root / "description")
        return [word.format(root=root) for word in self.options]

    def unpack(self, root: Path, apt: Path) -> None:
        """Uses package lists of its own, so that the system's stay as they are."""
        (apt / "partial").mkdir(parents=True, exist_ok=True)
        sources = apt.with_suffix(".list")
        sources.write_text(f"deb {debian_mirror()} {self.suite} main\n")
        command = ["apt-get", "-qq", f"-oDir::Etc::SourceList={sources}",
                   "-oDir::Etc::SourceParts=-", f"-oDir::State::Lists={apt}",
                   "-oDir::State::Status=/dev/null", f"-oDir::Cache={apt}.cache",
                   "-oAcquire::Languages=none"]
        apt.with_suffix(".cache").mkdir(exist_ok=True)
        output_of(*command, "update")
        output_of(*command, "download", *self.packages, cwd=root)
        first = next(root.glob(f"{self.packages[0]}_*.deb"))
        version = output_of("dpkg-deb", "--field", first, "Version").strip()
        if self.version and not version.startswith(self.version + "-"):
            raise FetchError(f"{self.suite}: expected {self.packages[0]} {self.version}, "
                             f"found {version}")
        for package in list(root.glob("*.deb")):
            output_of("dpkg-deb", "--extract", package, root)
            package.unlink()

    def copy_description(self, folder: Path) -> None:
        shutil.copytree(REPOSITORY / self.description, folder, dirs_exist_ok=True)
        for name, edits in self.edits.items():
            text = (folder / name).read_text()
            for old, new in edits.items():
                if old not in text:
                    raise FetchError(f"{self.description}/{name}: expected {old!r}, found none")
                text = text.replace(old, new)
            (folder / name).write_text(text)


def read_releases(path: Path = HERE / "releases.json") -> dict[str, Release]:
    return {name: Release(name, **fields) for name, fields in json.loads(path.read_text()).items()}
