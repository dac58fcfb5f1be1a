// A BullMQ queue with its worker, for JobQueueApplication. Argument: host:port of a node.
import { Queue, QueueEvents, Worker } from 'bullmq';
import { setTimeout as sleep } from 'node:timers/promises';

const [host, port] = process.argv[2].split(':');
const connection = { host, port: Number(port) };
const complain = (error) => console.log('error', String(error).replaceAll('\n', ' '));

const queue = new Queue('numbers', { connection });
const events = new QueueEvents('numbers', { connection, lastEventId: '0' });
const worker = new Worker('numbers', async (job) => {
  if (job.data.number % 7 === 0 && job.attemptsMade === 0) {
    throw new Error('fails the first time');
  }
  return job.data.number;
}, { connection, concurrency: 4 });
for (const part of [queue, events, worker]) {
  part.on('error', complain);
}
events.on('completed', ({ returnvalue }) => console.log('done', String(returnvalue)));

let adding = true;
process.stdin.on('end', () => { adding = false; }).resume();
for (let number = 1; adding; number++) {
  try {
    await queue.add('number', { number }, { attempts: 2, delay: number % 5 === 0 ? 50 : 0, priority: number % 3 });
    console.log('added', String(number));
  } catch (error) {
    complain(error);
  }
  await sleep(20);
}
console.log('stopped');
