"""Support for Django: database connections in workers, and jobs that are enqueued when a transaction commits."""

from __future__ import annotations

import contextlib
import os
from collections.abc import AsyncIterator, Iterator
from typing import Any

import django  # type: ignore[import-untyped]
from asgiref.sync import ThreadSensitiveContext, sync_to_async
from django import db
from django.apps import apps  # type: ignore[import-untyped]
from django.db import transaction  # type: ignore[import-untyped]

from ._app import App
from ._blocking import Client, JobHandle, run_to_end
from ._log import LOG
from ._models import NewJob
from ._threads import threads_are_greenlets

__all__ = ["enqueue_on_commit", "install"]


def install(app: App) -> None:
    """Treats the database connections of each attempt and listener as Django treats those of a request."""
    scopes = app._hooks.scopes
    if _thread_scope not in scopes.of_threads:
        scopes.of_threads.append(_thread_scope)
        scopes.of_tasks.append(_task_scope)
        app._hooks.child_setup.append(_set_up)


def enqueue_on_commit(client: Client, job: NewJob, *, using: str | None = None) -> JobHandle[Any]:
    """Enqueues the job after the current transaction has committed, or immediately if there is none.

    The job is encoded now, so a payload that cannot be encoded raises inside the transaction. The queue does not know
    the returned handle's job before the commit. The job is lost if the process dies right after the commit.
    """
    fields = client.aio._identified(job)
    transaction.on_commit(lambda: run_to_end(client._delegate._enqueue(fields)), using=using)
    return client.job(fields["id"], key=fields.get("key"))


def _set_up() -> None:
    """The child of a worker that a management command runs starts without Django. Its settings may be set later."""
    if not apps.ready and os.environ.get("DJANGO_SETTINGS_MODULE"):
        django.setup()


@contextlib.contextmanager
def _thread_scope() -> Iterator[None]:
    db.reset_queries()
    with _logging_errors():
        db.close_old_connections()
    try:
        yield
    finally:
        with _logging_errors():
            db.close_old_connections()


@contextlib.asynccontextmanager
async def _task_scope() -> AsyncIterator[None]:
    """The task's queries get a thread of their own, as in an async view. Its connections cannot outlast it."""
    if threads_are_greenlets():  # Starting that thread would make the queries of blocking handlers fail.
        yield
        return
    async with ThreadSensitiveContext():  # type: ignore[no-untyped-call]
        try:
            yield
        finally:
            with _logging_errors():
                await sync_to_async(db.connections.close_all)()


@contextlib.contextmanager
def _logging_errors() -> Iterator[None]:
    """A job that has succeeded must not run again because of its cleanup."""
    try:
        yield
    except Exception as error:
        LOG.warning("cannot close a database connection", exc_info=error)
