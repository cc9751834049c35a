"""Long-running programs and brokers that a check kills."""

import os
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from clients.cluster import Cluster, Command, run, wait_for


class Program:
    """A Java program on the class path that the script installed under `name`. It logs to the work folder."""

    def __init__(self, cluster: Cluster, name: str, *arguments: str) -> None:
        self._log = cluster.work / f"{name}.log"
        class_path = f"{cluster.work / name}:{cluster.work / name}/lib/*"
        logging = ["-Dorg.slf4j.simpleLogger.defaultLogLevel=info", "-Dorg.slf4j.simpleLogger.showDateTime=true"]
        command: Command = [*cluster.java, *logging, "-Xmx768m", f"-Djava.io.tmpdir={cluster.work}", "-cp", class_path]
        with self._log.open("ab") as log:
            self._process = subprocess.Popen([*command, *arguments], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def wait_for(self, what: str, condition: Callable[[], object]) -> None:
        def check() -> object:
            if self._process.poll() is not None:
                raise AssertionError(f"The program exited while waiting for {what}; see {self._log}.")
            return condition()

        try:
            wait_for(f"{what} (see {self._log})", check)
        except AssertionError:
            self._process.send_signal(signal.SIGQUIT)  # adds a thread dump to the log
            time.sleep(1)
            raise

    def kill_when(self, what: str, condition: Callable[[], object]) -> None:
        """Evaluates the condition while the program is suspended, so that it still holds at the kill."""

        def holds() -> object:
            self._process.send_signal(signal.SIGSTOP)
            if not (result := condition()):
                self._process.send_signal(signal.SIGCONT)
            return result

        self.wait_for(what, holds)
        self.close()

    def close(self) -> None:
        self._process.kill()
        self._process.wait()


@contextmanager
def broker_killed(cluster: Cluster, node: int) -> Iterator[None]:
    """Kills a broker of the temporary cluster, and restarts it after the body."""
    folder = cluster.work / "gq"
    nodes, port_offset = (folder / "run/cluster").read_text().split()
    os.kill(int((folder / f"run/broker{node}.pid").read_text().split()[0]), signal.SIGKILL)
    try:
        yield
    finally:
        run(
            [cluster.root / "scripts/start-cluster.sh", "--nodes", nodes, "--dir", folder, "--port-offset", port_offset]
        )
