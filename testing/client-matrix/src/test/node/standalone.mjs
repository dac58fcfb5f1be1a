// Applications that take the cluster for a single Redis, for JobQueueApplication.
// Arguments: the application's name, and host:port of two nodes.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const TIMEOUT_MILLIS = 30_000;
const [name, ...addresses] = process.argv.slice(2);
const [one, other] = addresses.map((each) => each.split(':')).map(([host, port]) => ({ host, port: Number(port) }));
const complain = (error) => console.log('error', String(error).replaceAll('\n', ' '));
const done = (number) => console.log('done', String(number));

async function connect(socket, options = {}) {
  const { createClient } = await import('redis');
  return createClient({ socket, commandOptions: { timeout: TIMEOUT_MILLIS }, ...options }).on('error', complain).connect();
}

async function until(what, condition) {
  for (const end = Date.now() + TIMEOUT_MILLIS; !(await condition()); await sleep(5)) {
    assert.ok(Date.now() < end, `timeout: ${what}`);
  }
}

// Each application connects, and returns the function that runs one step.
const applications = {
  async glide() {
    const { GlideClient } = await import('@valkey/valkey-glide');
    const client = await GlideClient.createClient({
      addresses: [one],
      requestTimeout: TIMEOUT_MILLIS,
      advancedConfiguration: { connectionTimeout: TIMEOUT_MILLIS },
    });
    return async (number) => {
      assert.equal(await client.incr('glide'), number);
      assert.deepEqual(await client.mget(['glide', 'glide-missing']), [String(number), null]);
      done(number);
    };
  },

  // The cached value never expires, so the reader sees a new value only after an invalidation.
  async cache() {
    const reader = await connect(one, { RESP: 3, clientSideCache: { ttl: 0, maxEntries: 0 } });
    const writer = await connect(other);
    return async (number) => {
      await writer.set('cached', String(number));
      await until('the invalidation', async () => (await reader.get('cached')) === String(number));
      const hits = reader.clientSideCache.stats().hitCount;
      await until('a cache hit', async () => (await reader.get('cached')) && reader.clientSideCache.stats().hitCount > hits);
      done(number);
    };
  },

  // fetchSockets waits for as many servers as PUBSUB NUMSUB counts.
  async socketio() {
    const { Server } = await import('socket.io');
    const { io } = await import('socket.io-client');
    const { createAdapter } = await import('@socket.io/redis-adapter');
    const serve = async (node) => {
      const adapter = createAdapter(await connect(node), await connect(node), { requestsTimeout: TIMEOUT_MILLIS });
      const http = createServer().listen(0, '127.0.0.1');
      await once(http, 'listening');
      return new Server(http, { adapter });
    };
    const [sender, receiver] = [await serve(one), await serve(other)];
    const browser = io(`http://127.0.0.1:${receiver.httpServer.address().port}`).on('number', done);
    await once(browser, 'connect');
    await until('both servers', async () => (await sender.of('/').adapter.serverCount()) === 2);
    return async (number) => {
      sender.emit('number', number);
      assert.deepEqual((await sender.fetchSockets()).map((socket) => socket.id), [browser.id]);
    };
  },

  // getWorkers looks for the workers' names in CLIENT LIST.
  async workers() {
    const { Queue, Worker } = await import('bullmq');
    const queue = new Queue('listed', { connection: one }).on('error', complain);
    new Worker('listed', async (job) => done(job.data), { connection: other }).on('error', complain);
    await until('the worker', async () => (await queue.getWorkers()).length > 0);
    return async (number) => {
      await queue.add('number', number);
      assert.equal((await queue.getWorkers()).length, 1);
    };
  },
};

const step = await applications[name]();
let running = true;
process.stdin.on('end', () => { running = false; }).resume();
for (let number = 1; running; number++) {
  try {
    await step(number);
    console.log('added', String(number));
  } catch (error) {
    complain(error);
  }
  await sleep(50);
}
console.log('stopped');
