package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.harness.RecordedReply;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.util.List;

/** Fills a real Redis with data of all types and encodings, and computes a digest of a server's data. */
final class RedisTestData {
    static final String LIBRARY = "#!lua name=lib\nredis.register_function('answer', function() return 42 end)";

    private static final String SMALL = """
            for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
              local key, kind = 'key:' .. i, i % 7
              redis.call('SELECT', i % 11 == 0 and 15 or 0)
              if kind == 0 then redis.call('SET', key, i)
              elseif kind == 1 then redis.call('SET', key, string.rep('ab', i % 50))
              elseif kind == 2 then redis.call('RPUSH', key, 'a', i, -i * 4099, '')
              elseif kind == 3 then redis.call('SADD', key, i, i % 2 == 0 and 'text' or -i * 70001)
              elseif kind == 4 then redis.call('HSET', key, 'name', 'n' .. i, 'count', i)
              elseif kind == 5 then redis.call('ZADD', key, i / 7, 'a', 'inf', 'b', '-inf', 'c', -i, 'd')
              else redis.call('XADD', key, i .. '-1', 'f', i) end
              if i % 3 == 0 then redis.call('PEXPIREAT', key, string.format('%d', 4000000000000 + i)) end
            end
            """;

    private static final String LARGE = """
            local noise = {}
            for i = 1, 3000 do
              noise[i] = redis.sha1hex(i)
              redis.call('RPUSH', 'list', i % 2 == 0 and i * i * i or noise[i])
              redis.call('SADD', 'set', noise[i])
              redis.call('HSET', 'hash', noise[i], i)
              redis.call('ZADD', 'zset', math.sin(i) * 10 ^ (i % 40 - 20), noise[i])
              redis.call('XADD', 'stream', math.ceil(i / 3) .. '-*', i % 10 == 0 and 'other' or 'field', noise[i])
            end
            redis.call('SET', 'string\\0\\255', table.concat(noise))
            -- Around the lengths at which an element's own length takes another byte.
            for _, length in ipairs({63, 64, 122, 123, 125, 126, 4095, 4096, 16377, 16378, 16379, 70000}) do
              redis.call('RPUSH', 'lengths', string.rep('x', length), 'next')
              if length ~= 16378 then -- Redis 8.8 can't load this field in the form that Huck writes.
                redis.call('XADD', 'long', '*', 'f', string.rep('x', length))
              end
            end
            redis.call('SADD', 'wide', '9223372036854775807', '-9223372036854775808')
            redis.call('PFADD', 'visitors', 'a', 'b')
            redis.call('XGROUP', 'CREATE', 'stream', 'workers', '0')
            redis.call('XGROUP', 'CREATE', 'stream', 'late', '500-0')
            redis.call('XGROUP', 'CREATECONSUMER', 'stream', 'workers', 'idle')
            for _, name in ipairs({'b', 'a', 'b'}) do
              redis.call('XREADGROUP', 'GROUP', 'workers', name, 'COUNT', 4, 'STREAMS', 'stream', '>')
            end
            redis.call('XDEL', 'stream', '1-1', '700-0')
            redis.call('XGROUP', 'CREATE', 'empty', 'waiting', '$', 'MKSTREAM')
            redis.call('XADD', 'highest', '18446744073709551615-18446744073709551615', 'f', 'v')
            """;

    /** A script that digests the data which {@code DEBUG DIGEST} omits: expiry times and the metadata of streams. */
    private static final String EXTRA_DIGEST_SCRIPT = """
            local own = {['radix-tree-keys'] = 1, ['radix-tree-nodes'] = 1, ['seen-time'] = 1, ['entries'] = 1,
              ['active-time'] = 1, ['pids-tracked'] = 1, ['iids-tracked'] = 1, ['iids-added'] = 1, ['iids-duplicates'] = 1}
            local function flat(reply)
              if type(reply) ~= 'table' then return tostring(reply) end
              local words = {}
              for i, part in ipairs(reply) do words[i] = own[reply[i - 1] or 0] and '' or flat(part) end
              return '[' .. table.concat(words, ' ') .. ']'
            end
            local sum, count = 0, 0
            for db = 0, 15 do
              redis.call('SELECT', db)
              for _, key in ipairs(redis.call('KEYS', '*')) do
                local text = db .. key .. string.format('%d', redis.call('PEXPIRETIME', key))
                if redis.call('TYPE', key).ok == 'stream' then
                  text = text .. flat(redis.call('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0))
                end
                sum, count = sum + tonumber(redis.sha1hex(text):sub(1, 7), 16), count + 1
              end
            end
            return {count, sum}
            """;

    private RedisTestData() {}

    static void fill(ReferenceRedisServer redis, int keys) throws IOException {
        for (int from = 1; from <= keys; from += 10_000) {
            ask(redis, "EVAL", SMALL, 0, from, Math.min(keys, from + 9_999));
        }
        ask(redis, "EVAL", LARGE, 0);
        ask(redis, "FUNCTION", "LOAD", LIBRARY);
    }

    /** Returns a digest that is equal for servers with equal data. */
    static List<String> digest(ReferenceRedisServer redis) throws IOException {
        return List.of(
                ask(redis, "DEBUG", "DIGEST"),
                ask(redis, "EVAL", EXTRA_DIGEST_SCRIPT, 0),
                ask(redis, "FUNCTION", "LIST", "WITHCODE"));
    }

    /** Sends a command, asserts that the reply is not an error, and returns the words of the reply. */
    static String ask(ReferenceRedisServer redis, String name, Object... arguments) throws IOException {
        RecordedReply reply = redis.ask(Command.of(name, arguments));
        assertFalse(reply.result().isError(), () -> DumpPayloadSamples.words(reply));
        return DumpPayloadSamples.words(reply);
    }
}
