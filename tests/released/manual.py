#!/usr/bin/env python3
"""Goal: the commands, configs and programs of the released manual keep working.

Method: take the manual of the commit in commit.txt from git, and use it on an installation. A name or a file that
CHANGELOG.md mentions has an upgrade step, and is exempt.

    tests/released/manual.py PREFIX [PART...]    the parts are commands, configs, names, python and cpp
"""
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RELEASE = (ROOT / "tests/released/commit.txt").read_text().strip()
CHANGELOG = (ROOT / "CHANGELOG.md").read_text()
SKIPPED, TIMED_OUT = 77, 124

NOT_FOR_USERS = {"upgrading.md", "hacking.md", "architecture.md", "performance.md"}
CONTINUES = {"reports.md": "tutorial.md"}  # a page that uses the files of another
# Commands with placeholders, or that need the reader's database or source code.
NOT_RUNNABLE = re.compile(r"\b(CONFIG|FILE|SYSTEM|exports|skewed)\b")
SIMULATES = re.compile(r"shardsim (run|sweep|capacity|partition) ")
# The upgrade step of CHANGELOG.md is to remove these.
REMOVED_SETTINGS = re.compile(r'(,\s*)?"(follows_skew|sizing_guide)": true')
# It is to write these successors.
RENAMED_METRICS = {r"carried_per_s": "max_throughput_per_s", r"latency_us[./]never_fraction": "error_fraction",
                   r"(hotspot[./]\w+[./])best": r"\1lower_bound", r"(hotspot[./]\w+[./])chance": r"\1random_hash",
                   r"(rebalance[./])moved_bytes": r"\1sent_bytes"}
READERS_FILES = {
    "ids.txt": "".join(f"id{i}\n" for i in range(100)),
    "keys.txt": "".join(f"key{i}\n" for i in range(100)),
    "later.csv": "operation,seconds,cpu_s,requests,records,p50_us,p99_us\nget,10,2.3,159000,159000,39,185\n",
}


def run(command, folder):
    """Runs a shell command or a list of arguments."""
    arguments = ["bash", "-o", "pipefail", "-c", command] if isinstance(command, str) else command
    return subprocess.run(arguments, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)


def failure(command, folder, allowed=(0,)):
    """A list with the command and its output, if it fails."""
    done = run(command, folder)
    return [] if done.returncode in allowed else [f"{command}\nexited {done.returncode}:\n{done.stdout[-2000:]}"]


def upgraded(text):
    """Applies the upgrade steps to a config or a name."""
    for before, now in RENAMED_METRICS.items():
        text = re.sub(before, now, text)
    return REMOVED_SETTINGS.sub("", text)


def pages_of(release):
    """The text of each page, by file name. The index, docs/README.md, gives way to the README."""
    paths = [*sorted((release / "docs").glob("*.md")), release / "README.md"]
    return {path.name: path.read_text() for path in paths if path.name not in NOT_FOR_USERS}


def blocks_of(page):
    """The language and the text of each code block."""
    return re.findall(r"^```(\w*)[^\n]*\n(.*?)^```", page, re.DOTALL | re.MULTILINE)


def commands_of(page):
    """The page's calls of shardsim, each after the shell variables that its block sets."""
    commands = []
    for language, text in blocks_of(page):
        if language in ("sh", "console"):
            text = text.replace("\\\n", " ")
            variables = "".join(re.findall(r"^\w+='.*'\n", text, re.MULTILINE))
            commands += [variables + call for call in re.findall(r"^(?:\$ )?((?:\./)?shardsim .*)", text, re.MULTILINE)]
    # `fit` writes the config that the other commands use.
    return sorted((call for call in commands if not NOT_RUNNABLE.search(call)), key=lambda call: " fit " not in call)


def is_read(command, later_commands):
    """Whether a later command reads the result of `command`."""
    out = re.search(r"--out (\S+)", command)
    result = out[1] if out else "results/" + re.search(r"shardsim \w+ +([^ .]+)", command)[1]
    return any(re.search(rf"(?<!--out) {re.escape(result)}( |$)", later) for later in later_commands)


def check_commands(release, folder):
    """Many simulations take minutes. Unless its result is needed, each is stopped after a second, by when an invalid
    option or config has ended it."""
    pages = pages_of(release)
    for name, earlier in CONTINUES.items():
        pages[earlier] += pages.pop(name)
    for name, page in pages.items():
        place = folder / name
        place.mkdir()
        (place / "shardsim").symlink_to(os.environ["SHARDSIM_BINARY"])
        for shipped in ("configs", "workloads"):
            (place / shipped).symlink_to(ROOT / shipped)
        files = [(title[1], text) for _, text in blocks_of(page) if (title := re.match(r"(?://|#) (\w+\.\w+)\n", text))]
        for file, text in [*READERS_FILES.items(), *files]:
            (place / file).write_text(text)
        commands = commands_of(page)
        for i, command in enumerate(commands):
            if SIMULATES.search(command) and not is_read(command, commands[i + 1:]):
                yield from failure(["timeout", "1", "bash", "-o", "pipefail", "-c", command], place, (0, TIMED_OUT))
            else:
                yield from failure(command, place)


def check_configs(release, folder):
    """The manual's whole configs, and those built-in ones that have changed since, which users may have copied."""
    for name, page in pages_of(release).items():
        for language, text in blocks_of(page):
            if language == "jsonc" and re.match(r"(//.*\n)?{", text):
                (folder / name).with_suffix(".json").write_text(text)
                yield from failure(["shardsim", "check", (folder / name).with_suffix(".json")], folder)
    for path in sorted((release / "configs").glob("*/*.json")):
        now = ROOT / path.relative_to(release)
        if not now.exists() or now.read_bytes() != path.read_bytes():
            path.write_text(upgraded(path.read_text()))
            yield from failure(["shardsim", "check", path], folder)


def check_names(release, folder):
    """Every setting of the reference, and the metrics and options that the manual mentions."""
    pages = pages_of(release)
    del pages["reality.md"]  # its options are those of test scripts
    text = "\n".join(pages.values())
    names = set(re.findall(r"^\| `([a-z_0-9.#]+)` \|", pages["defaults.md"].partition("## Top-level")[2], re.MULTILINE))
    names |= set(re.findall(r"`((?:requests|ops|hotspot|rebalance|replication)\.[a-z0-9_.]+)`", text))
    assert len(names) > 300, len(names)
    for name in sorted(names):
        if f"`{name}`" not in CHANGELOG:
            yield from failure(["shardsim", "explain", upgraded(name)], folder)
    known = set(re.findall(r"--[a-z-]+", run("shardsim man", folder).stdout.replace("\\-", "-")))
    for option in sorted(set(re.findall(r"`(--[a-z-]+)", text)) - known):
        if f"`{option}`" not in CHANGELOG:
            yield f"{option} is no option"


def check_python(release, folder):
    """The release's own test of its Python examples, with today's package."""
    return failure(["/usr/bin/python3", "-m", "pytest", "-q", release / "tests/python/test_examples.py"], folder)


def check_cpp(release, folder):
    """The programs of docs/library.md: one that adds a strategy and a system, and a use of each public header."""
    source = release / "tests/install"
    for path in (source / "interface").iterdir():
        if any(f"`{header}`" in CHANGELOG for header in re.findall(r"#include (<\w+/.*>)", path.read_text())[:1]):
            path.unlink()
    return failure(f"cmake -S '{source}' -B . -G Ninja -D CMAKE_UNITY_BUILD=ON && cmake --build . && "
                   f"./consumer run '{source}/own_strategy.json' && ./consumer run '{source}/own_system.json'", folder)


PARTS = {"commands": check_commands, "configs": check_configs, "names": check_names, "python": check_python,
         "cpp": check_cpp}


def main():
    if run(["git", "cat-file", "-e", RELEASE], ROOT).returncode != 0:
        print(f"this checkout lacks the commit {RELEASE}")
        sys.exit(SKIPPED)
    prefix = Path(sys.argv[1]).resolve()
    os.environ.update(PATH=f"{prefix}/bin:{os.environ['PATH']}", SHARDSIM_BINARY=f"{prefix}/bin/shardsim",
                      CMAKE_PREFIX_PATH=str(prefix), PYTHONPATH=str(ROOT / "python"), PYTHONDONTWRITEBYTECODE="1")
    failures = []
    with tempfile.TemporaryDirectory() as temporary:
        release = Path(temporary, "release")
        release.mkdir()
        assert not failure(f"git archive {RELEASE} README.md docs configs python/examples tests/python tests/install"
                           f" workloads/data | tar -x -C '{release}'", ROOT)
        for part in sys.argv[2:] or PARTS:
            Path(temporary, part).mkdir()
            failures += PARTS[part](release, Path(temporary, part))
    sys.exit("\n\n".join(failures) or 0)


main()
