// Applications for ShardedClusterClientsIT. For each number on standard input, the application takes one step and increments the key
// "KEY:NUMBER". An error that begins with WRONG stands for a wrong result.
// Arguments: application, key, script, host:port of one or more nodes.
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { Cluster, Redis } from 'ioredis';

const [application, key, , ...addresses] = process.argv.slice(2);
const say = (...words) => console.log(words.join(' ').replaceAll('\n', ' '));
const complain = (problem) => say('warning', problem.message ?? problem);
process.on('warning', complain);
process.on('unhandledRejection', complain);
const urls = addresses.map((address) => `redis://${address}`);
const connect = () => (application === 'usual-port' ? new Redis(urls[0]) : new Cluster(urls)).on('error', complain);
const client = connect();

// ioredis sends a script's text once on each connection, and can't recover from NOSCRIPT in a transaction.
function transactions() {
  client.defineCommand('debit', { numberOfKeys: 1, lua: "return redis.call('DECR', KEYS[1])" });
  return async (number) => {
    const tag = `{${key}${number}}`;
    const replies = await client.multi().debit(`${tag}from`).incr(`${tag}to`).exec();
    const failed = replies.filter(([error]) => error);
    if (failed.length > 0) throw new Error(`${failed.length === 1 ? 'WRONG ' : ''}${failed[0][0].message}`);
  };
}

async function flows() {
  const { FlowProducer } = await import('bullmq');
  const producers = Array.from({ length: 12 }, (_, queue) =>
    new FlowProducer({ connection: client, prefix: `{${key}${queue}}` }).on('error', complain));
  return async (number) => {
    const flow = { name: 'parent', queueName: 'parents', children: [{ name: 'child', queueName: 'children' }] };
    const { job } = await producers[number % producers.length].add(flow).catch((problem) => {
      throw problem.message.includes('NOSCRIPT') ? new Error(`WRONG ${problem.message}`) : problem;
    });
    const state = await job.getState();
    if (state !== 'waiting-children') throw new Error(`WRONG state ${state}`);
  };
}

// The adapter adds up PUBSUB NUMSUB of all nodes, and waits for that many servers.
async function sockets() {
  const { Server } = await import('socket.io');
  const { createAdapter } = await import('@socket.io/redis-adapter');
  const { io } = await import('socket.io-client');
  const [near, far] = [0, 1].map(() =>
    new Server(createServer().listen(0, '127.0.0.1'), { adapter: createAdapter(connect(), connect(), { key }) }));
  await new Promise((resolve) => far.httpServer.once('listening', resolve));
  await new Promise((resolve) => io(`http://127.0.0.1:${far.httpServer.address().port}`).once('connect', resolve));
  while ((await near.of('/').adapter.serverCount()) < 2) await new Promise((resolve) => setTimeout(resolve, 50));
  return async () => {
    const found = await near.fetchSockets();
    if (found.length !== 1) throw new Error(`found ${found.length} sockets`);
  };
}

const step = await { transactions, 'usual-port': transactions, flows, sockets }[application]();
for await (const number of createInterface({ input: process.stdin })) {
  try {
    await step(Number(number));
    await client.incr(`${key}:${number}`);
    say('ok', number);
  } catch (problem) {
    say('error', number, problem.message);
  }
}
process.exit(0);
