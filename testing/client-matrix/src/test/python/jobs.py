"""Celery's tasks with their worker, for JobQueueApplication. Argument: host:port of a node."""
import os
import queue
import sys
import threading

from celery import Celery

address = "redis://" + sys.argv[1]
app = Celery("jobs", broker=address, backend=address)


@app.task(name="echo")
def echo(number):
    return number


def say(*words):
    os.write(1, (" ".join(str(word).replace("\n", " ") for word in words) + "\n").encode())


def collect(results):
    while True:
        try:
            say("done", app.AsyncResult(results.get()).get())
        except Exception as error:
            say("error", repr(error))


def add():
    stopped = threading.Event()
    results = queue.Queue()
    threading.Thread(target=lambda: (sys.stdin.read(), stopped.set()), daemon=True).start()
    threading.Thread(target=collect, args=[results], daemon=True).start()
    number = 0
    while not stopped.wait(0.05):
        number += 1
        try:
            results.put(echo.delay(number).id)
            say("added", number)
        except Exception as error:
            say("error", repr(error))
    say("stopped")
    threading.Event().wait()


if os.fork() == 0:
    app.worker_main(["--quiet", "worker", "--pool=solo", "--loglevel=warning"])
else:
    add()
