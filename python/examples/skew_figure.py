"""Writes skew.pdf: load imbalance and p99 over key skew, with 95% confidence intervals."""
import matplotlib.pyplot as plt
import shardsim

ZIPF, REPLICAS = "workload.keys.distribution.zipf", "store.replication.replicas"
config = {"name": "skew", "system": "kv_store", "duration": "800ms", "warmup": "100ms",
          "cluster": {"nodes": 12, "node": {"cores": 1}}, "store": {"replication": {"consistency": "ONE"}},
          "workload": {"arrivals": {"rate": "9k/s"}, "keys": {"count": "10k"}, "mix": {"get": 1}}}
points = shardsim.sweep(config, {REPLICAS: [1, 3], ZIPF: [0.6, 0.8, 1.0, 1.2]}, replications=5).points
figure, axes = plt.subplots(1, 2, figsize=(7, 2.6), layout="constrained")
metrics = {"load_imbalance": "Load imbalance (max/mean)", "p99_us": "p99 latency (µs)"}
for axis, (metric, label) in zip(axes, metrics.items()):
    for replicas, rows in points.groupby(REPLICAS):
        error = rows[f"{metric}_high"] - rows[metric]
        axis.errorbar(rows[ZIPF], rows[metric], error, marker="o", capsize=3, label=f"RF {replicas}")
    axis.set(xlabel="Zipf exponent", ylabel=label)
axes[0].legend(frameon=False)
figure.savefig("skew.pdf")
