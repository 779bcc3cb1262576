"""Simulate sharded clusters from Python, with your own balancer or placement strategy.

    result = shardsim.sweep("hot_keys", {"workload.keys.distribution.zipf": [0.6, 0.9, 1.2]}, replications=5)
    result.points    # one row per design, with confidence intervals

Every function runs the shardsim binary and reads the files that it writes. See docs/python.md.
"""

from ._commands import Config, capacity, fit, partition, run, sweep
from ._errors import ConfigError, ExpectationWarning, Problem, RunError, ShardsimError, ShardsimWarning
from ._protocol import Move, Node, Partition, Placement, PlacementNode, PlacementRequest, Planner, PlanRequest
from ._results import (
    CapacityResult,
    FittedConfig,
    PartitionResult,
    Report,
    ReportDataResult,
    Result,
    RunResult,
    SweepResult,
    load,
)

__all__ = [
    "CapacityResult",
    "Config",
    "ConfigError",
    "ExpectationWarning",
    "FittedConfig",
    "Move",
    "Node",
    "Partition",
    "PartitionResult",
    "Placement",
    "PlacementNode",
    "PlacementRequest",
    "PlanRequest",
    "Planner",
    "Problem",
    "Report",
    "ReportDataResult",
    "Result",
    "RunError",
    "RunResult",
    "ShardsimError",
    "ShardsimWarning",
    "SweepResult",
    "capacity",
    "fit",
    "load",
    "partition",
    "run",
    "sweep",
]
