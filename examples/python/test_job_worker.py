"""Tests the worker against the broker at GQ_HTTP_URL, which scripts/test-python-worker.sh starts."""

import os
import socket
import subprocess
import sys
import time
import unittest
import uuid

import job_worker
from job_worker import ApiError, Job, Json, PermanentError, Queue, Worker

PATIENCE_S = 60


class WorkerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.url = os.environ["GQ_HTTP_URL"]
        self.name = "python-" + uuid.uuid4().hex
        self.queue = Queue([self.url], self.name)
        self.queue.create(lease_ms=3000, retry_first_ms=1)

    def finish(self, worker: Worker, job_id: str) -> Json:
        deadline = time.monotonic() + PATIENCE_S
        while (job := self.queue.wait(job_id, 0))["state"] in ("scheduled", "pending", "in_flight"):
            self.assertLess(time.monotonic(), deadline, job)
            worker.run_once()
        return job

    def test_sends_its_token_but_never_in_the_clear(self) -> None:
        with self.assertRaisesRegex(ApiError, "UNAUTHENTICATED"):
            Queue([self.url], self.name, token=f"{uuid.uuid4()}\r\n").exists()
        with self.assertRaisesRegex(ValueError, "https"):
            Queue(["http://broker.invalid:8081"], self.name, token=uuid.uuid4().hex)

    def test_delivers_bytes_unchanged_and_retries_a_failure(self) -> None:
        def handler(job: Job) -> str:
            if job.attempt == 1:
                raise OSError("disk busy")
            return job.payload.hex()

        for payload in (bytes(range(256)), "é\r\n".encode(), b""):
            job = self.finish(Worker(self.queue, handler), self.queue.enqueue(payload, f"a/b ?{len(payload)}"))
            self.assertEqual(job["history"][0]["text"], "OSError: disk busy")
            self.assertEqual(job["result"], payload.hex())

    def test_does_not_retry_a_permanent_error_or_an_oversized_result(self) -> None:
        def handler(job: Job) -> str:
            if job.payload:
                raise PermanentError("no such user")
            return "😀" * 2001

        for payload in (b"x", b""):
            job = self.finish(Worker(self.queue, handler), self.queue.enqueue(payload))
            self.assertEqual((job["state"], job["attempts"]), ("dead", 1))

    def test_fails_a_job_whose_result_is_not_text(self) -> None:
        worker = Worker(self.queue, lambda _: {"words": 1})  # type: ignore[arg-type, return-value]
        self.assertEqual(self.finish(worker, self.queue.enqueue(b""))["state"], "dead")

    def test_extends_the_lease_and_reports_progress(self) -> None:
        def handler(job: Job) -> str:
            job.progress = "half"
            return str(self.queue.wait(job.id, 4)["progress"])

        job = self.finish(Worker(self.queue, handler), self.queue.enqueue(b""))
        self.assertEqual((job["result"], job["attempts"]), ("half", 1))

    def test_notifies_the_handler_of_a_timeout_or_cancellation(self) -> None:
        notified = []

        def handler(job: Job) -> None:
            if job.payload:
                self.queue.request("POST", f"/jobs/{job.id}/cancel")
            notified.append(job.lost.wait(PATIENCE_S))

        worker = Worker(self.queue, handler)
        late = self.finish(worker, self.queue.enqueue(b"", timeout_ms=50, max_attempts=1))
        self.assertEqual(late["history"][0]["text"], "not done within 50 ms")
        self.assertEqual(self.finish(worker, self.queue.enqueue(b"cancel"))["state"], "cancelled")
        self.assertEqual(notified, [True, True])

    def test_reports_a_rejection(self) -> None:
        with self.assertRaisesRegex(ApiError, "priority"):
            self.queue.enqueue(b"", priority=10)

    def test_program_skips_a_stopped_broker_and_exits_on_sigterm(self) -> None:
        with socket.socket() as stopped:
            stopped.bind(("127.0.0.1", 0))
            urls = ["--url", f"http://127.0.0.1:{stopped.getsockname()[1]}", "--url", self.url]
            with subprocess.Popen([sys.executable, job_worker.__file__, self.name, *urls]) as process:
                try:
                    self.assertEqual(self.queue.wait(self.queue.enqueue(b"one two"), PATIENCE_S)["result"], "2")
                finally:
                    process.terminate()
            self.assertEqual(process.returncode, 0)
