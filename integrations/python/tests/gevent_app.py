"""The workflows of the tests, in a worker whose threads are greenlets."""

from importlib import import_module

import_module("gevent.monkey").patch_all()
app = import_module("workflow_app").app
