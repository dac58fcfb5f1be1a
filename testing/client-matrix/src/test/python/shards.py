"""A cluster client for ShardedClusterClientsIT. It checks a pipeline, a transaction, a script and a message. Then it reads
numbers from standard input, increments the key "KEY:NUMBER" for each, and prints the outcome.

Arguments: key, script, host:port of one or more nodes.
"""
import logging
import sys

import redis
from redis.cluster import ClusterNode, RedisCluster

logging.disable()  # redis-py 4.3 logs a traceback for each redirection.
key, script, *addresses = sys.argv[1:]
a, b = f"{{{key}}}:a", f"{{{key}}}:b"
nodes = [(host, int(port)) for host, port in (address.rsplit(":", 1) for address in addresses)]
# After startup, redis-py 4.3 can't connect to a seed node: it would copy its own lock, which Python refuses.
seeds = [ClusterNode(*node, redis_connection=redis.Redis(*node)) for node in nodes]
client = RedisCluster(startup_nodes=seeds, dynamic_startup_nodes=False)

assert client.pipeline().incr(a).incr(b).execute() == [1, 1]
# The cluster client of redis-py 4.3 has no transactions, but the client of one node has.
assert client.get_redis_connection(client.get_node_from_key(a)).pipeline().incr(a).incr(b).execute() == [2, 2]
assert client.eval(script, 2, a, b) == 6
with client.pubsub() as subscriber:
    subscriber.subscribe(key)
    assert subscriber.get_message(timeout=30)["type"] == "subscribe"
    client.publish(key, "hello")
    assert subscriber.get_message(timeout=30)["data"] == b"hello"

for line in sys.stdin:
    number = line.strip()
    try:
        client.incr(f"{key}:{number}")
        print("ok", number, flush=True)
    except Exception as problem:
        print("error", number, repr(problem), flush=True)
