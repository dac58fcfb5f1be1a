<?php
// A cluster client for ShardedClusterClientsIT. It reads numbers from standard input, increments the key "KEY:NUMBER" for each,
// and prints the outcome. Arguments: key, script, host:port of one or more nodes.
[, $key, $script] = $argv;
$client = null;
while (($number = trim((string) fgets(STDIN))) !== '') {
    try {
        $client ??= new RedisCluster(null, array_slice($argv, 3), 5, 20);
        echo $client->incr("$key:$number") === false ? "error $number {$client->getLastError()}\n" : "ok $number\n";
    } catch (RedisClusterException $problem) {
        // As the next request of a web application would, the client starts over.
        $client = null;
        echo "error $number {$problem->getMessage()}\n";
    }
}
