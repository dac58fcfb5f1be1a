// A cluster client for ShardedClusterClientsIT. It checks a pipeline, a transaction, a script and a message. Then it reads
// numbers from standard input, increments the key "KEY:NUMBER" for each, and prints the outcome.
// Arguments: library, key, script, host:port of one or more nodes.
import { deepStrictEqual } from 'node:assert';
import { createInterface } from 'node:readline';

const [library, key, script, ...addresses] = process.argv.slice(2);
const [a, b] = [`{${key}}:a`, `{${key}}:b`];
const say = (...words) => console.log(words.join(' ').replaceAll('\n', ' '));
const complain = (problem) => say('warning', problem.message ?? problem);
process.on('warning', complain);
let deliver;
const message = new Promise((resolve) => (deliver = resolve));

async function ioredis() {
  const { Cluster } = await import('ioredis');
  const client = new Cluster(addresses.map((address) => `redis://${address}`)).on('error', complain);
  deepStrictEqual(await client.pipeline().incr(a).incr(b).exec(), [[null, 1], [null, 1]]);
  deepStrictEqual(await client.multi().incr(a).incr(b).exec(), [[null, 2], [null, 2]]);
  deepStrictEqual(await client.eval(script, 2, a, b), 6);
  const subscriber = client.duplicate().on('error', complain);
  await subscriber.on('message', (channel, text) => deliver(text)).subscribe(key);
  await client.publish(key, 'hello');
  deepStrictEqual(await message, 'hello');
  subscriber.disconnect();
  return client;
}

async function nodeRedis() {
  const { createCluster } = await import('redis');
  const client = createCluster({ rootNodes: addresses.map((address) => ({ url: `redis://${address}` })) });
  await client.on('error', complain).connect();
  deepStrictEqual(await client.multi().incr(a).incr(b).execAsPipeline(), [1, 1]);
  deepStrictEqual(await client.multi().incr(a).incr(b).exec(), [2, 2]);
  deepStrictEqual(await client.eval(script, { keys: [a, b] }), 6);
  await client.subscribe(key, (text) => deliver(text));
  await client.publish(key, 'hello');
  deepStrictEqual(await message, 'hello');
  await client.unsubscribe(key);
  return client;
}

const client = await { ioredis, 'node-redis': nodeRedis }[library]();
for await (const number of createInterface({ input: process.stdin })) {
  try {
    await client.incr(`${key}:${number}`);
    say('ok', number);
  } catch (problem) {
    say('error', number, problem.constructor.name, problem.message);
  }
}
process.exit(0);
