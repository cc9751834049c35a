package io.gq.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LogCacheTest {
    private static final int BYTES_MAX = 800;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final LogCache cache = new LogCache(BYTES_MAX, tasks::add);

    private final class Log implements LogCache.User {
        long bytes;
        long unwrittenBytes;
        long grownAt;

        Log() {
            cache.add(this);
        }

        void grow(long added) {
            bytes += added;
            grownAt = cache.grew(added);
        }

        @Override
        public long cachedBytes() {
            return bytes;
        }

        @Override
        public long grownAt() {
            return grownAt;
        }

        @Override
        public void evict() {
            bytes = unwrittenBytes;
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void shouldKeepAnyNumberOfLogsWithinTheBudget() {
        List<Log> logs = Stream.generate(Log::new).limit(1_000).toList();
        for (int step = 0; step < 5_000; step++) {
            logs.get(step % logs.size()).grow(10);
            runTasks();
            assertThat(logs.stream().mapToLong(Log::cachedBytes).sum()).isLessThanOrEqualTo(BYTES_MAX);
        }
    }

    @Test
    void shouldEvictFromTheLogsThatGrewLongestAgo() {
        Log newest = new Log();
        Log unwritten = new Log();
        Log older = new Log();
        Log closed = new Log();
        closed.grow(300);
        cache.remove(closed);
        unwritten.unwrittenBytes = 300;
        unwritten.grow(300);
        older.grow(300);
        newest.grow(300);
        assertThat(tasks).hasSize(1);

        runTasks();

        assertThat(List.of(closed.bytes, unwritten.bytes, older.bytes, newest.bytes))
                .containsExactly(300L, 300L, 0L, 300L);
    }
}
