"""The public functions, one per command of the binary."""

from __future__ import annotations

import hashlib
import os
import re
import tempfile
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ._arguments import option_arguments, over_arguments, set_arguments, to_json
from ._binary import Output, Progress, call_binary
from ._errors import ExpectationWarning, ShardsimWarning, warn
from ._plugins import Command, PluginHost
from ._protocol import Placement, Planner
from ._results import FittedConfig, Result, StrPath, load

if TYPE_CHECKING:
    from pandas import DataFrame

Config = Mapping[str, Any] | StrPath
Planners = Mapping[str, Planner | type | Command]
Placements = Mapping[str, Placement | type | Command]

# Options that do not change a result, and so not its default path either.
_EXECUTION_OPTIONS = ("--jobs=", "--fresh", "--plugin-timeout=", "--yes", "--overwrite")


def _default_path(name: str, call: Sequence[str]) -> Path:
    """results/NAME-HASH. Repeating a call resumes it, and different calls keep their own results."""
    identity = to_json([argument for argument in call if not argument.startswith(_EXECUTION_OPTIONS)])
    stem = re.sub(r"[^\w-]", "_", name)[:80]
    return Path("results", f"{stem}-{hashlib.sha256(identity.encode()).hexdigest()[:8]}")


def _write_config(config: Mapping[str, Any], host: PluginHost) -> str:
    """Writes a temporary file in the working directory, because relative paths start at a config's folder."""
    text = to_json({"name": "unnamed", **config})
    try:
        file = tempfile.NamedTemporaryFile("w", prefix=".shardsim-", suffix=".json", dir=os.getcwd())
    except OSError:  # a read-only directory
        file = tempfile.NamedTemporaryFile("w", suffix=".json")
    host.enter_context(file)
    file.write(text)
    file.flush()
    return file.name


def _latest_result(default_path: Path) -> Path:
    """Only the binary knows whether a config is a sweep, and an edit of the config may change that."""
    single, summary = default_path.with_suffix(".json"), default_path / "summary.json"
    if single.is_file() and not (summary.is_file() and summary.stat().st_mtime_ns > single.stat().st_mtime_ns):
        return single
    return default_path


class _Call:
    """One invocation of the binary, with a config and plug-ins."""

    def __init__(
        self, arguments: list[str], config: Config | None, planners: Planners | None, placements: Placements | None
    ) -> None:
        self._arguments = arguments
        self._config = config
        self._plugins: dict[str, Any] = {"planner": planners or {}, "placement": placements or {}}
        for kind, plugins in self._plugins.items():
            if not isinstance(plugins, Mapping):
                raise TypeError(f'{kind}s must map names to plug-ins, such as {{"mine": function}}')

    def default_path(self) -> Path:
        if self._config is None:
            name = source = self._arguments[0]
        elif isinstance(self._config, Mapping):
            name, source = str(self._config.get("name", "unnamed")), to_json(self._config)
        else:
            name, source = Path(self._config).stem, os.fspath(self._config)
        plugin_names = to_json({kind: list(plugins) for kind, plugins in self._plugins.items()})
        return _default_path(name, [*self._arguments, source, plugin_names])

    def execute(self, files: Mapping[str, Any], progress: Progress) -> Output:
        with PluginHost() as host:
            arguments = [*self._arguments, "--json", *option_arguments(files)]
            for kind, plugins in self._plugins.items():
                arguments += host.arguments(kind, plugins)
            temporary = ""
            if isinstance(self._config, Mapping):
                temporary = _write_config(self._config, host)
                arguments.append(temporary)
            elif self._config is not None:
                arguments += ["--", os.fspath(self._config)]
            output = call_binary(arguments, progress, hidden_file=temporary)
        if output.error and host.exceptions:
            output.error.__cause__ = host.exceptions[0]
        return output

    def simulate(self, out: StrPath | None, progress: Progress) -> Result:
        """Executes a command that writes its result file or folder itself."""
        path = self.default_path() if out is None else Path(out)
        try:
            output = self.execute({"out": path, "out_is_default": out is None}, progress)
        except KeyboardInterrupt as interrupt:
            if path.is_dir():
                interrupt.add_note(f"shardsim: finished runs are in {path}; the same call resumes the sweep")
            raise
        if out is None:
            path = _latest_result(path)
        if output.error:
            # A sweep prints its summary even if some runs failed, and has then written it too.
            summary = path / "summary.json"
            if output.stdout and summary.is_file() and summary.read_text("utf-8") == output.stdout:
                output.error.result = load(path)
            raise output.error
        result = load(path)
        _warn_about_result(result)
        return result


def _warn_about_result(result: Result) -> None:
    for entry in result.data.get("warnings", []):
        point = ", ".join(f"{setting} = {value}" for setting, value in entry.get("point", {}).items())
        text = ": ".join(filter(None, [entry["setting"], entry["text"]])) + (f" (with {point})" if point else "")
        warn(ShardsimWarning(text, entry["setting"]))
    for verdict in result.data.get("expect", []):
        if not verdict["passed"]:
            warn(ExpectationWarning(f"expectation failed: {verdict['text']}"))


def _settings(set: Mapping[str, Any] | None, **shortcuts: Any) -> list[str]:
    given = {name: value for name, value in shortcuts.items() if value is not None}
    return set_arguments({**(set or {}), **given})


def run(
    config: Config,
    set: Mapping[str, Any] | None = None,
    *,
    replications: int | None = None,
    planners: Planners | None = None,
    placements: Placements | None = None,
    out: StrPath | None = None,
    progress: Progress = True,
    **options: Any,
) -> Result:
    """Runs a config. If it has a sweep, seeds are added until the designs are ranked.

    config:       a dict, the path of a config or result, or the name of a built-in scenario
    set:          settings to override, such as {"cluster.nodes": 20}
    replications: a fixed number of seeds per design
    planners:     your rebalancing planners by name: functions, classes or commands
    placements:   your placement strategies by name, likewise
    out:          the result file or folder; by default results/NAME-HASH, where HASH identifies the arguments
    progress:     False for none, or a function that receives the completed fraction and a text
    options:      other options of `shardsim run`, such as seed=7, jobs=4, rank_by="p99" or overwrite=True;
                  `design` and `challenge` select by a name or a list of names;
                  `at` takes an event such as "10s: zone outage for 20s", or a list of them

    Raises ConfigError or RunError.
    """
    arguments = ["run", *_settings(set, replications=replications), *option_arguments(options)]
    return _Call(arguments, config, planners, placements).simulate(out, progress)


def sweep(
    config: Config,
    over: Mapping[str, Iterable[Any]] | None = None,
    *,
    set: Mapping[str, Any] | None = None,
    replications: int | None = None,
    planners: Planners | None = None,
    placements: Placements | None = None,
    out: StrPath | None = None,
    progress: Progress = True,
    **options: Any,
) -> Result:
    """Runs every combination of the values in `over` and in the config's own sweep, by default with one seed.

    over: lists of values by setting, such as {"cluster.nodes": [10, 20]}

    The other arguments are those of `run`.
    """
    arguments = ["sweep", *over_arguments(over or {}), *_settings(set, replications=replications)]
    return _Call(arguments + option_arguments(options), config, planners, placements).simulate(out, progress)


def capacity(
    config: Config,
    set: Mapping[str, Any] | None = None,
    *,
    slo: str | Iterable[str] = (),
    planners: Planners | None = None,
    placements: Placements | None = None,
    out: StrPath | None = None,
    progress: Progress = True,
    **options: Any,
) -> Result:
    """Finds each design's max throughput or, with fewest_nodes=True or rate="40k/s", the machines that it needs.

    slo:     one or more bounds, such as "ops.get.p99 < 20ms"
    options: other options of `shardsim capacity`, such as rate, spare or seeds

    The other arguments are those of `run`.
    """
    bounds = [f"--slo={bound}" for bound in ([slo] if isinstance(slo, str) else slo)]
    call = _Call(["capacity", *bounds, *_settings(set), *option_arguments(options)], config, planners, placements)
    path = call.default_path().with_suffix(".json") if out is None else Path(out)
    if not isinstance(config, Mapping) and path.resolve() == Path(config).resolve():
        raise ValueError(f"out: {path} is the config")
    output = call.execute({"json_out": path, "out_is_default": out is None}, progress)
    if output.error:
        raise output.error
    result = load(path)
    for design in result.data["strategies"]:
        if "error" in design:
            warn(ExpectationWarning(f"{design['name']}: {design['error']}"))
    return result


def partition(
    strategies: str | Iterable[str] | None = None,
    *,
    placements: Placements | None = None,
    out: StrPath | None = None,
    progress: Progress = True,
    **options: Any,
) -> Result:
    """Compares placement strategies by load balance and data moved, without simulating time.

    strategies: names with optional settings, such as ["modulo", "ring:virtual_nodes=256"]
    options:    other options of `shardsim partition`, such as keys="10k", nodes=30 or weights=[1, 1, 4]

    The other arguments are those of `run`.
    """
    arguments = ["partition", *option_arguments({"strategies": strategies, **options})]
    return _Call(arguments, None, None, placements).simulate(out, progress)


def fit(
    data: StrPath | Sequence[StrPath] | DataFrame,
    *,
    out: StrPath | None = None,
    progress: Progress = True,
    **options: Any,
) -> FittedConfig:
    """Fits a config to a trace, a log or database measurements.

    data:    one or more files, or a DataFrame, whose columns are saved as CSV under results/
    out:     the config to write, which needs overwrite=True if it exists; by default under results/
    options: other options of `shardsim fit`, such as system="orders", key="customer" or nodes=12
    """
    if isinstance(data, (str, os.PathLike)):
        files = [os.fspath(data)]
    elif isinstance(data, Sequence):
        files = [os.fspath(file) for file in data]
    else:
        text = data.to_csv(index=False)
        table = _default_path("table", [text]) / "table.csv"
        table.parent.mkdir(parents=True, exist_ok=True)
        table.write_text(text, encoding="utf-8")
        files = [str(table)]
    if out is None:
        name = Path(files[0]).name.split(".")[0] if files else ""
        out = _default_path(name, [*option_arguments(options), *files]) / f"{name or 'fitted'}.json"
        options = {**options, "out_is_default": True}
    output = call_binary(["fit", *option_arguments({"out": out, **options}), "--", *files], progress)
    if output.error:
        raise output.error
    return FittedConfig(Path(os.path.abspath(out)), output.stdout)
