"""Applications for ShardedClusterClientsIT that send commands to all masters. For each number on standard input, the application takes
one step and increments the key "KEY:NUMBER". An error that begins with WRONG stands for a wrong result.

Arguments: application, key, script, host:port of one or more nodes.
"""
import logging
import sys

import redis
from redis.cluster import ClusterNode, NodesManager, RedisCluster

logging.disable()  # redis-py 4.3 logs a traceback for each redirection.
application, key, _, *addresses = sys.argv[1:]
nodes = [(host, int(port)) for host, port in (address.rsplit(":", 1) for address in addresses)]
keys = sorted(f"{key}-scanned-{i}".encode() for i in range(100))


def node_with_role(manager, host, port, role, cache, find=NodesManager._get_or_create_cluster_node):
    """redis-py 4.3 keeps the role of a node that it knows, and so leaves out new masters, also in a Redis Cluster."""
    node = find(manager, host, port, role, cache)
    node.server_type = role
    return node


if redis.VERSION < (4, 4):
    NodesManager._get_or_create_cluster_node = node_with_role


def connect():
    # After startup, redis-py 4.3 can't connect to a seed node: it would copy its own lock, which Python refuses.
    seeds = [ClusterNode(*node, redis_connection=redis.Redis(*node)) for node in nodes]
    return RedisCluster(startup_nodes=seeds, dynamic_startup_nodes=False)


def scan(number):
    pattern = f"{key}-scanned-*"
    for found in set(client.scan_iter(pattern, count=1000)), client.keys(pattern, target_nodes="primaries"):
        if sorted(found) != keys:
            raise ValueError(f"WRONG number of keys: {len(found)}")


def functions(number):
    """When a node stops, the client repeats a command at all masters, of which some refuse it, as in Redis."""
    client.function_load(f"#!lua name=l{number}\nredis.register_function('f{number}', function() return 1 end)")
    client.function_delete(f"l{number}")


def flush(number):
    """The first step only connects, so that the second one uses an old topology."""
    if number != "0":
        client.flushall()


client = connect()
if application == "scan":
    client.mset_nonatomic(dict.fromkeys(keys, 1))
for line in sys.stdin:
    number = line.strip()
    try:
        client = client or connect()
        {"scan": scan, "functions": functions, "flush": flush}[application](number)
        if application != "flush":
            client.incr(f"{key}:{number}")
        print("ok", number, flush=True)
    except Exception as problem:
        client = None  # scan_iter does not read the topology again by itself.
        print("error", number, problem if isinstance(problem, ValueError) else repr(problem), flush=True)
