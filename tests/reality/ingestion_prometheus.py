"""A Prometheus server for ingestion.py, with the messages of remote write and of the query API."""

import contextlib
import functools
import http.client
import json
import os
import signal
import socket
import struct
import subprocess
import urllib.parse
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

from designs_cluster import REPLY_TIMEOUT_S, process_cpu_us
from experiment import HOST, wait_until

EPOCH_MS = 1_700_000_000_000  # queries read the points before it, and measured writes come after it


class Report(NamedTuple):
    """The points of one device at one time, each of another series."""

    device: int
    time_ms: int
    points: int
    metric: str = "sensor"


class Request(NamedTuple):
    path: str
    content_type: str
    body: bytes
    points: int  # written, or expected in the reply


def base128(number: int) -> bytes:
    digits = bytearray()
    while number >= 0x80:
        digits.append(0x80 | number % 0x80)
        number //= 0x80
    return bytes(digits) + bytes([number])


def embedded(tag: int, payload: bytes) -> bytes:
    """A length-delimited Protocol Buffers field."""
    return base128(8 * tag + 2) + base128(len(payload)) + payload


@functools.cache
def encoded_labels(metric: str, channel: int, device: int) -> bytes:
    labels = {"__name__": f"{metric}_{channel}", "device": f"dev{device}", "gateway": f"gw{device // 50}"}
    return b"".join(embedded(1, embedded(1, name.encode()) + embedded(2, text.encode()))
                    for name, text in labels.items())


@functools.lru_cache(maxsize=1024)  # for the replicas of a report
def encoded_report(report: Report) -> bytes:
    """The TimeSeries messages of a WriteRequest (prompb/types.proto). Values have one decimal."""
    value = (report.device + report.time_ms // 7) % 400 / 10
    sample = embedded(2, struct.pack("<BdB", 0x09, value, 0x10) + base128(report.time_ms))
    return b"".join(embedded(1, encoded_labels(report.metric, channel, report.device) + sample)
                    for channel in range(report.points))


def remote_write(reports: Sequence[Report]) -> Request:
    message = b"".join(map(encoded_report, reports))
    # Snappy's block format allows an uncompressed literal: tag 63, with its length in four bytes.
    block = base128(len(message)) + struct.pack("<BI", 63 << 2, len(message) - 1) + message
    return Request("/api/v1/write", "application/x-protobuf", block, sum(report.points for report in reports))


def query(devices: Sequence[int], points_each: int = 1, step_s: int = 0, metric: str = "sensor") -> Request:
    """Reads one series of each device: its last point, or with `step_s` its last `points_each`."""
    names = "|".join(f"dev{device}" for device in devices)
    selector = f'{metric}_0{{device{"=" if len(devices) == 1 else "=~"}"{names}"}}'
    form = {"query": selector + (f"[{points_each * step_s}s]" if step_s else ""), "time": EPOCH_MS // 1000}
    return Request("/api/v1/query", "application/x-www-form-urlencoded", urllib.parse.urlencode(form).encode(),
                   points_each * len(devices))


class Prometheus:
    """A one-core server on a free loopback port, which scrapes nothing. It ends with `stack`."""

    def __init__(self, stack: contextlib.ExitStack, folder: Path) -> None:
        folder.mkdir()
        (folder / "prometheus.yml").write_text("{}\n")
        with socket.create_server((HOST, 0)) as probe:
            port = probe.getsockname()[1]
        log = folder / "log"
        with log.open("w") as output:
            self.process = stack.enter_context(subprocess.Popen(
                ["setpriv", "--pdeathsig", "INT", "prometheus", "--config.file=prometheus.yml",
                 "--storage.tsdb.path=tsdb", f"--web.listen-address={HOST}:{port}",
                 "--web.enable-remote-write-receiver"],
                stdin=subprocess.DEVNULL, stdout=output, stderr=output, cwd=folder,
                env={**os.environ, "GOMAXPROCS": "1"}))
        stack.callback(self.process.send_signal, signal.SIGINT)

        def is_ready() -> bool:
            if self.process.poll() is not None:
                raise SystemExit(f"prometheus did not start: {log.read_text()}")
            return "ready to receive web requests" in log.read_text()

        wait_until(is_ready, interval_s=0.1)
        self.connection = http.client.HTTPConnection(HOST, port, timeout=REPLY_TIMEOUT_S)
        stack.callback(self.connection.close)

    def serve(self, requests: Iterable[Request]) -> int:
        """Sends the requests one by one, since a series' points must be in order. Returns the CPU time in us."""
        start_us = process_cpu_us(self.process.pid)
        answers = []
        for request in requests:
            self.connection.request("POST", request.path, request.body, {"Content-Type": request.content_type})
            response = self.connection.getresponse()
            content = response.read()
            if response.status >= 300:
                raise SystemExit(f"{request.path} failed with {response.status}: {content[:300]!r}")
            if content:
                answers.append((request, content))
        cpu_us = process_cpu_us(self.process.pid) - start_us
        for request, content in answers:
            found = sum(len(series.get("values", [None])) for series in json.loads(content)["data"]["result"])
            if found != request.points:
                raise SystemExit(f"{found} points instead of {request.points} for {request.body[:200]!r}")
        return cpu_us
