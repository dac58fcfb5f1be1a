// Reads numbers from standard input, appends each to a list with one call, and prints the outcome.
// Arguments: library, mode, key, settings as JSON, host:port of one or more nodes.
// With MATRIX_CA, MATRIX_USER and MATRIX_PASSWORD in the environment, the client uses TLS and logs in.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const [library, mode, key, settings, ...addresses] = process.argv.slice(2);
const options = JSON.parse(settings);
const nodes = addresses.map((address) => {
  const [host, port] = address.split(':');
  return { host, port: Number(port) };
});
const { MATRIX_CA, MATRIX_USER: username, MATRIX_PASSWORD: password } = process.env;
const ca = MATRIX_CA && readFileSync(MATRIX_CA);
const say = (...words) => console.log(words.join(' ').replaceAll('\n', ' '));
const complain = (problem) => say('warning', problem.message ?? problem);
process.on('warning', complain);

async function ioredis() {
  const { Redis, Cluster } = await import('ioredis');
  const login = ca && { username, password, tls: { ca } };
  const sentinels = ca && {
    sentinelUsername: username,
    sentinelPassword: password,
    sentinelTLS: { ca },
    enableTLSForSentinelMode: true,
  };
  const client = {
    plain: () => new Redis({ ...nodes[0], ...login, ...options }),
    cluster: () => new Cluster(nodes, { ...(ca && { redisOptions: login }), ...options }),
    sentinel: () => new Redis({ sentinels: nodes, name: 'mymaster', ...login, ...sentinels, ...options }),
  }[mode]();
  client.on('error', complain);
  return (number) => client.rpush(key, number);
}

async function nodeRedis() {
  const { createClient, createCluster, createSentinel } = await import('redis');
  const urls = nodes.map(({ host, port }) => ({ url: `${ca ? 'rediss' : 'redis'}://${host}:${port}` }));
  const login = ca && { username, password, socket: { ...options.defaults?.socket, tls: true, ca } };
  const client = {
    plain: () => createClient({ ...urls[0], ...login, ...options }),
    cluster: () => createCluster({ rootNodes: urls, ...options, ...(ca && { defaults: login }) }),
    sentinel: () =>
      createSentinel({
        name: 'mymaster',
        sentinelRootNodes: nodes,
        ...(ca && { nodeClientOptions: login, sentinelClientOptions: login }),
        ...options,
      }),
  }[mode]();
  client.on('error', complain);
  await client.connect();
  return (number) => client.rPush(key, String(number));
}

const push = await { ioredis, 'node-redis': nodeRedis }[library]();
const input = createInterface({ input: process.stdin });
for await (const line of input) {
  try {
    await push(Number(line));
    say('ok', line);
  } catch (problem) {
    say('error', line, problem.message);
  }
}
process.exit(0);
