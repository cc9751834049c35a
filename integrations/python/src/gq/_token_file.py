"""Reads a token from a file that is rewritten before the token expires, as Kubernetes does."""

from __future__ import annotations

import codecs
import os
from collections.abc import Callable

from ._tokens import NoTokenError

READ_INTERVAL = 5.0
_BYTES_MAX = 64 << 10


def token_file_source(file: str | os.PathLike[str]) -> Callable[[], str]:
    """An error does not repeat the file's name, which may be the token itself, given by mistake."""
    absolute = os.path.join(os.getcwd(), file) if not os.path.isabs(file) else file  # The application may call chdir.

    def read() -> str:
        try:
            with open(absolute, "rb") as stream:
                content = stream.read(_BYTES_MAX + 1)
        except OSError as error:
            raise NoTokenError(f"the file in token_file or GQ_TOKEN_FILE cannot be read: {error.strerror}") from None
        if len(content) > _BYTES_MAX:
            raise NoTokenError("the file in token_file or GQ_TOKEN_FILE is longer than any token")
        # Windows PowerShell redirects output as UTF-16.
        wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
        return content.decode("utf-16" if wide else "utf-8-sig", errors="replace")

    return read
