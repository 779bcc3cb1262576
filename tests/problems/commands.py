"""Runs the binary that the first argument names, in a fresh folder for each test."""
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

BINARY = pathlib.Path(sys.argv[1]).resolve()
SHORT = {"challenge.at": "10ms", "challenge.adapt": "10ms", "challenge.window": "50ms", "challenge.min_requests": 0}

# Each get takes exactly 1 ms on the one node that has its key, so 600/s load six cores to 10%.
TINY = {
    "system": "kv_store",
    "cluster": {"nodes": 6, "node": {"cores": 1, "service": "1ms"}},
    "store": {"replication": {"replicas": 1}, "placement": {"strategy": "jump"}},
    "workload": {"arrivals": {"rate": 600}, "mix": {"get": 1}, "keys": {"count": 20000, "distribution": "uniform"}},
    "challenge": {"at": "100ms", "adapt": "300ms", "window": "2s", "min_requests": 0},
    "designs": {"plain": {}},
    "challenges": {},
}
HOT_KEY = {"strength": {"name": "hot", "of": "workload.extra.0.share"},
           "workload": {"extra": [{"operation": "get", "share": 2, "keys": 1}]}}


class CommandTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def say(self, command, config, *options, status=0, **settings):
        """The standard output or, after a usage error, the message. `config` is a name or its content."""
        if isinstance(config, dict):
            (self.folder / "c.json").write_text(json.dumps(config))
            config = "c.json"
        sets = [f"--set={k}={v if isinstance(v, str) else json.dumps(v)}" for k, v in settings.items()]
        done = subprocess.run([BINARY, command, config, *options, *sets], cwd=self.folder, capture_output=True,
                              text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.notes = done.stderr
        return done.stderr if status == 2 else done.stdout

    def words(self, *arguments, **settings):
        """What say() returns, and then the warnings."""
        said = self.say(*arguments, **settings)
        warnings = [line for line in self.notes.splitlines() if line.startswith("shardsim: warning: ")]
        return " ".join(" ".join([said, *warnings]).split())

    def cards(self, config, *options, **settings):
        return json.loads(self.say("run", config, "--json", "--out=r", *options, **settings))["scorecards"]

    def card(self, config, *options, **settings):
        (card,) = self.cards(config, *options, **settings)
        return card

    def result(self, config, design, challenge="normal", **settings):
        card = self.card(config, "--design", design, "--challenge", challenge, **settings)
        return json.loads((self.folder / "r" / card["designs"][0]["cells"][0]["file"]).read_text())

    def cell(self, *arguments, **settings):
        return self.result(*arguments, **settings)["metrics"]

    def assert_within(self, value, expected, share):
        self.assertAlmostEqual(value, expected, delta=share * expected)


def main():
    print("seed 1")
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
