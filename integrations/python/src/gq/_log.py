"""The logger gq, guarded against the application's filters and handlers, whose errors would stop a worker."""

from __future__ import annotations

import contextlib
import logging
import sys
from typing import Any

from ._threads import letting_greenlets_run


class _Log:
    logger = logging.getLogger("gq")

    def debug(self, message: str, *arguments: object) -> None:
        self._log(logging.DEBUG, message, arguments)

    def info(self, message: str, *arguments: object) -> None:
        self._log(logging.INFO, message, arguments)

    def warning(self, message: str, *arguments: object, exc_info: Any = None) -> None:
        self._log(logging.WARNING, message, arguments, exc_info)

    def error(self, message: str, *arguments: object) -> None:
        self._log(logging.ERROR, message, arguments)

    def _log(self, level: int, message: str, arguments: tuple[object, ...], exc_info: Any = None) -> None:
        try:
            if self.logger.isEnabledFor(level):
                with letting_greenlets_run():
                    self.logger.log(level, message, *arguments, exc_info=exc_info, stacklevel=3)
        except Exception as error:
            with contextlib.suppress(Exception):
                print(f"gq: {message % arguments} (logging raised {type(error).__name__})", file=sys.stderr)


LOG = _Log()
