"""The gq-py command."""

from __future__ import annotations

import argparse
import importlib
import logging
import os
import sys
from collections.abc import Sequence
from functools import partial

from . import __version__
from ._app import App
from ._codec import ITEMS_MAX
from ._errors import GqError
from ._log import LOG
from ._signals import limit_exit
from ._worker import CONCURRENCY, DRAIN_TIMEOUT, Worker

_DESCRIPTION = """\
Run the handlers of a gq.App until SIGTERM or Ctrl-C.

The first signal stops leasing and lets running jobs finish. A second one exits immediately."""

_EPILOG = """\
environment, unless the App sets these itself:
  GQ_HTTP_URL     The brokers, separated by commas (default: ports 8081 to 8083 of 127.0.0.1).
  GQ_TOKEN        A token from gq-admin create-token.
  GQ_TOKEN_FILE   A file with a token or JWT, which may be rewritten. GQ_TOKEN takes precedence.
  GQ_TLS_CA       The certificate authority of https brokers (default: the system's).

examples:
  %(prog)s tasks
  %(prog)s shop.jobs:mail_app --concurrency 32 --type send-mail
  %(prog)s shop.jobs:mail_app shop.jobs:report_app --processes

exit codes: 0 after a drain; 1 after an error that no retry can fix; 2 for a usage error"""


def main(arguments: Sequence[str] | None = None, prog: str = "gq-py") -> int:
    parser = argparse.ArgumentParser(prog, description="Run background jobs from gq in Python.")
    parser.add_argument("-V", "--version", action="version", version=__version__)
    command = parser.add_subparsers(required=True, metavar="COMMAND").add_parser(
        "worker",
        help="Run the handlers of a gq.App.",
        description=_DESCRIPTION,
        epilog=_EPILOG,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    _add_options(command)
    options = parser.parse_args(arguments)
    apps = [_load(target, command) for target in options.apps]
    _configure_logging(options.log_level)
    try:
        worker = Worker(
            apps,
            concurrency=options.concurrency,
            processes=options.processes,
            prefetch=options.prefetch,
            drain_timeout=options.drain_timeout,
            types=options.types,
            tags=options.tags,
            name=options.name,
        )
    except ValueError as error:
        command.error(str(error))
    worker._child_setup += [partial(importlib.import_module, target.partition(":")[0]) for target in options.apps]
    worker._child_setup.append(partial(_configure_logging, options.log_level))
    code = 1
    try:
        worker.run()
        code = 0
    except GqError as error:
        print(f"{command.prog}: error: {error}", file=sys.stderr)
    except SystemExit as exit:  # from a signal handler of the application
        code = exit.code if isinstance(exit.code, int) else int(exit.code is not None)
        raise
    finally:
        limit_exit(code, hurry=worker._has_interrupted)
    return code


def _configure_logging(level: str | None) -> None:
    """Called after the imports, so that an application's own configuration takes precedence."""
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(name)s: %(message)s")
    # By default, dictConfig and fileConfig disable the loggers that exist, which ours did before the import.
    LOG.logger.disabled = False
    if level:
        LOG.logger.setLevel(level.upper())


def _add_options(command: argparse.ArgumentParser) -> None:
    add = command.add_argument
    add(
        "apps",
        nargs="+",
        metavar="MODULE[:APP]",
        help="The module to import. APP names the App if the module has several. Give one for each queue.",
    )
    add(
        "-c",
        "--concurrency",
        type=int,
        metavar="N",
        help=f"Maximum number of running jobs of each queue (default: {CONCURRENCY}, or the cores with --processes).",
    )
    add(
        "--processes",
        action="store_true",
        help="Run handlers in child processes, which are killed on timeout or cancellation.",
    )
    add(
        "--prefetch",
        type=int,
        default=ITEMS_MAX,
        metavar="N",
        help="Maximum number of short jobs to lease ahead of time; 0 turns prefetch off (default: %(default)s).",
    )
    add(
        "--drain-timeout",
        type=float,
        default=DRAIN_TIMEOUT,
        metavar="SECONDS",
        help="Time that running jobs have after a signal, before they are released (default: %(default)g).",
    )
    add("--type", action="append", dest="types", metavar="TYPE", help="Run only this job type. May be repeated.")
    add(
        "--tag",
        action="append",
        dest="tags",
        default=[],
        metavar="TAG",
        help="A capability that jobs can require, such as gpu. May be repeated.",
    )
    add("--name", help="The start of the worker's name (default: the host name).")
    add(
        "--log-level",
        choices=["debug", "info", "warning", "error"],
        help="The level of the logger gq; debug logs every job (default: info).",
    )


def _load(target: str, command: argparse.ArgumentParser) -> App:
    name, _, attribute = target.partition(":")
    if not all(part.isidentifier() for part in name.split(".")) or (name.endswith(".py") and os.path.isfile(name)):
        command.error(f"module: {name} (expected: a module name such as tasks or shop.jobs, not a file name)")
    sys.path.insert(0, os.getcwd())
    try:
        module = importlib.import_module(name)
    except ModuleNotFoundError as error:
        if not f"{name}.".startswith(f"{error.name}."):
            raise
        command.error(f"There is no module {name} in the current directory or on the Python path.")
    apps = {each: value for each, value in vars(module).items() if isinstance(value, App)}
    if not apps:
        command.error(f"The module {name} has no gq.App. Add app = gq.App().")
    if not attribute and len(set(apps.values())) == 1:
        return next(iter(apps.values()))
    if attribute not in apps:
        command.error(f"app: {target} (expected: one of {', '.join(f'{name}:{each}' for each in apps)})")
    return apps[attribute]
