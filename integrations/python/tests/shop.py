"""A small Django application. As a program, it creates its table and serves HTTP on a port that it prints."""

import os
from typing import Any

import django  # type: ignore[import-untyped]
from asgiref.sync import sync_to_async
from django.conf import settings  # type: ignore[import-untyped]
from django.core.servers.basehttp import run  # type: ignore[import-untyped]
from django.core.wsgi import get_wsgi_application  # type: ignore[import-untyped]
from django.db import connection, models, transaction  # type: ignore[import-untyped]
from django.http import JsonResponse  # type: ignore[import-untyped]
from django.urls import path  # type: ignore[import-untyped]

import gq.django

DATABASE = {
    "ENGINE": "django.db.backends.sqlite3",
    "NAME": os.environ["SHOP_DATABASE"],
    "OPTIONS": {"timeout": 60, "init_command": "PRAGMA synchronous=OFF"},
}
settings.configure(DATABASES={"default": DATABASE}, ROOT_URLCONF=__name__, ALLOWED_HOSTS=["127.0.0.1"], SECRET_KEY="-")
django.setup()

app = gq.App(os.environ["SAMPLE_QUEUE"], request_timeout=3, retry_timeout=60)
gq.django.install(app)


class Order(models.Model):  # type: ignore[misc]
    state = models.TextField(default="placed")

    class Meta:
        app_label = "shop"


@app.handler("charge")
def charge(id: int) -> None:
    Order.objects.get(pk=id)
    Order.objects.filter(pk=id, state="placed").update(state="charged")
    ship.enqueue(id, id=f"ship-order-{id}")


@app.handler("ship")
async def ship(id: int) -> None:
    await Order.objects.filter(pk=id, state="charged").aupdate(state="shipped")


def query_and_disconnect(*_: object) -> int:
    """Leaves Django with a connection that no longer works, as a restart of a database server does."""
    count: int = Order.objects.count()
    connection.connection.close()
    print("disconnected", flush=True)
    return count


app.handler("disconnect", max_attempts=1)(query_and_disconnect)
app.on("completed", lambda job, result: job.type == "disconnect" and query_and_disconnect())


@app.handler("disconnect-async", max_attempts=1)
async def disconnect_async() -> int:
    return await sync_to_async(query_and_disconnect)()


def place(request: Any) -> Any:
    with transaction.atomic():
        order = Order.objects.create()
        job = gq.django.enqueue_on_commit(app, charge.new_job(order.pk))
        transaction.set_rollback("declined" in request.GET)
    return JsonResponse({"job": job.id})


def states(_: Any) -> Any:
    return JsonResponse(dict(Order.objects.values_list("state").annotate(models.Count("id"))))


urlpatterns = [path("place", place), path("states", states)]

if __name__ == "__main__":
    with connection.schema_editor() as editor:
        editor.create_model(Order)
    run("127.0.0.1", 0, get_wsgi_application(), threading=True, on_bind=lambda port: print(port, flush=True))
