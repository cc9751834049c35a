"""Prints the medians of the turns in two files, gq's and Celery's."""

import json
import statistics
import sys
from pathlib import Path

MEASUREMENTS = {"work": "Working off a backlog", "single": "Enqueueing one at a time", "bulk": "Enqueueing in bulk"}


def main() -> None:
    ours, theirs = ([json.loads(line) for line in Path(file).read_text().splitlines()] for file in sys.argv[1:])
    print(f"{'Jobs per second: median (range)':<32}{'gq':>28}{'Celery':>24}{'Ratio':>8}")
    for name, title in MEASUREMENTS.items():
        left, right = ([turn[name] for turn in side] for side in (ours, theirs))
        ratio = statistics.median(left) / statistics.median(right)
        print(f"{title:<32}{_summary(left):>28}{_summary(right):>24}{ratio:>8.2f}")


def _summary(rates: list[float]) -> str:
    return f"{statistics.median(rates):,.0f} ({min(rates):,.0f} to {max(rates):,.0f})"


if __name__ == "__main__":
    main()
