// Uses the client that was generated for dev.huck.guide.Payments. The arguments are the nodes, of which the first leads and is killed.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as api from './payments/sdk.gen.js';
import type { Account, HuckEvent, HuckProblem } from './payments/types.gen.js';

const nodes = process.argv.slice(2).map((address) => `http://${address}`);
const BALANCE = 2n ** 62n + 1n;
const PAYERS = 8;
const PAYMENTS_AFTER_KILL = 50;

const called = new Set<string>();
const realFetch = fetch;
globalThis.fetch = (request) => {
  assert.ok(request instanceof Request);
  called.add(`${request.method} ${new URL(request.url).pathname}`);
  return realFetch(request);
};

async function callEveryMethod(baseUrl: string) {
  const anna: Account = { name: 'anna', tier: 'GOLD', balance: String(BALANCE), tags: ['ü\n"'] };
  const awaited = api.awaitAccount({ baseUrl, body: { name: 'anna', timeout: 'PT1M' } });
  assert.equal((await api.open({ baseUrl, body: { account: anna } })).response?.status, 204);
  assert.deepEqual((await awaited).data, anna);
  assert.deepEqual((await api.find({ baseUrl, body: { name: 'anna' } })).data, anna);
  assert.deepEqual((await api.findByGet({ baseUrl, query: { name: 'anna' } })).data, anna);
  assert.equal((await api.findByGet({ baseUrl, query: { name: 'a&b c' } })).data, null);
  assert.deepEqual((await api.balances({ baseUrl })).data, { anna: '4611686018427387905' });
  const byGet = await api.balancesByGet({ baseUrl, headers: { 'Huck-Consistency': 'high' } });
  assert.deepEqual(byGet.data, { anna: '4611686018427387905' });

  const { error } = await api.pay({ baseUrl, body: { account: 'anna', amount: '9223372036854775807', reference: '' } });
  assert.ok(error && 'exception' in error, JSON.stringify(error));
  assert.equal(error.exception, 'Overdrawn');
  assert.equal(error.code, 'OVERDRAWN');
  assert.equal(error.fields.missing, '4611686018427387902');
  return anna;
}

let retries = 0;

/** Repeats a payment at the next node until one answers, and returns the payment's number. */
async function pay(reference: string, firstNode: number): Promise<string> {
  for (let attempt = firstNode; ; attempt++) {
    const { data, error, response } = await api.pay({
      baseUrl: nodes[attempt % nodes.length],
      headers: { 'Idempotency-Key': reference },
      body: { account: 'anna', amount: '1', reference },
    });
    if (data !== undefined) return data;
    assert.ok(!response || response.status === 503 || response.status === 504, JSON.stringify(error));
    retries++;
    await sleep(20);
  }
}

let streams = 0;

async function* follow(after: string): AsyncGenerator<HuckEvent> {
  for (; ; await sleep(100)) {
    let isProblem = false;
    const { stream } = await api.followFeed({
      baseUrl: nodes[streams++ % nodes.length],
      headers: { 'Last-Event-ID': after },
      sseMaxRetryAttempts: 1,
      onSseEvent: ({ id, event }) => {
        after = id ?? after;
        isProblem = event === 'error';
      },
    });
    for await (const data of stream) {
      if (!isProblem) yield data as HuckEvent;
      else if (![503, 504].includes((data as HuckProblem).status)) throw new Error((data as HuckProblem).detail);
    }
  }
}

const anna = await callEveryMethod(nodes[1]);

const events: HuckEvent[] = [];
const followed = (async () => {
  for await (const event of follow('0')) {
    if (event['@type'] === 'Opened' && event.account?.name === 'last') return;
    if (events.push(event) === 100) console.log('paying and following');
  }
})();

// The first stream ends only when the leader is killed.
const references = new Map<string, string>();
await Promise.all(
  Array.from({ length: PAYERS }, async (_, payer) => {
    for (let i = 0, left = PAYMENTS_AFTER_KILL; left > 0; i++, left -= streams > 1 ? 1 : 0) {
      const number = await pay(`${payer}-${i}`, payer);
      assert.ok(!references.has(number));
      references.set(number, `${payer}-${i}`);
    }
  }),
);
assert.ok(retries > 0);
assert.equal(await pay('0-0', 1), [...references].find(([, reference]) => reference === '0-0')?.[0]);

await api.open({ baseUrl: nodes[1], body: { account: { ...anna, name: 'last' } }, throwOnError: true });
await followed;
const paid = Array.from({ length: references.size }, (_, i) => String(i + 1));
assert.deepEqual(events, [
  { '@type': 'Opened', account: anna },
  ...paid.map((number) => ({ '@type': 'Paid', number, reference: references.get(number) })),
]);
const left = await api.find({ baseUrl: nodes[2], body: { name: 'anna' } });
assert.equal(left.data?.balance, String(BALANCE - BigInt(references.size)));

const document = await (await realFetch(`${nodes[1]}/openapi.json`)).json();
const described = Object.entries<object>(document.paths).flatMap(([path, operations]) =>
  Object.keys(operations).map((method) => `${method.toUpperCase()} ${path}`),
);
assert.deepEqual(called, new Set(described));
console.log(`each payment and each event came once: ${references.size} payments, ${retries} retries, ${streams} streams`);
process.exit();
