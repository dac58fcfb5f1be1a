"""Reads numbers from standard input, appends each to a list with one call, and prints the outcome.

Arguments: mode, key, settings as JSON, host:port of one or more nodes.
With MATRIX_CA, MATRIX_USER and MATRIX_PASSWORD in the environment, the client uses TLS and logs in.
"""
import json
import os
import sys
import warnings


def say(*words):
    print(*(str(word).replace("\n", " ") for word in words), flush=True)


warnings.showwarning = lambda message, *_, **__: say("warning", message)
warnings.simplefilter("always")

import redis
from redis.cluster import ClusterNode, RedisCluster
from redis.sentinel import Sentinel

mode, key, settings, *addresses = sys.argv[1:]
options = json.loads(settings)
nodes = [(host, int(port)) for host, port in (address.rsplit(":", 1) for address in addresses)]
login = {}
if "MATRIX_CA" in os.environ:
    login = dict(
        ssl=True,
        ssl_ca_certs=os.environ["MATRIX_CA"],
        username=os.environ["MATRIX_USER"],
        password=os.environ["MATRIX_PASSWORD"],
    )

if mode == "plain":
    client = redis.Redis(*nodes[0], **login, **options)
elif mode == "cluster":
    # After startup, redis-py 4.3 can't connect to a seed node: it would copy its own lock, which Python refuses.
    seeds = [ClusterNode(*node, redis_connection=redis.Redis(*node, **login)) for node in nodes]
    client = RedisCluster(startup_nodes=seeds, **login, **options)
else:
    client = Sentinel(nodes, sentinel_kwargs=login).master_for("mymaster", **login, **options)

for line in sys.stdin:
    number = line.strip()
    try:
        client.rpush(key, number)
        say("ok", number)
    # IndexError: redis-py 4.3 still treats a promoted node as a replica, and so finds no master. The next call works.
    except (redis.RedisError, OSError, IndexError) as problem:
        say("error", number, type(problem).__name__, problem)
