package io.gq.simulation.jvm;

import io.gq.simulation.world.Locks;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock.ReadLock;
import java.util.concurrent.locks.ReentrantReadWriteLock.WriteLock;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The JDK's clock, randomness, common pool and waits, as the rewritten classes see them. */
public final class JdkSubstitutes {

    private JdkSubstitutes() {}

    static World world() {
        return Objects.requireNonNull(World.ofThread(), "This code only runs in a simulated process.");
    }

    static SimulatedProcess process() {
        return world().current().orElseThrow(() -> new IllegalStateException("A check cannot wait."));
    }

    private static Locks locks() {
        return world().locks();
    }

    private static Duration duration(long amount, TimeUnit unit) {
        return Duration.ofNanos(unit.toNanos(amount));
    }

    // Time and chance

    @Replaces(System.class)
    public static long nanoTime() {
        World world = World.ofThread();
        return world == null ? System.nanoTime() : world.nowNanos();
    }

    @Replaces(TimeUnit.class)
    public static void sleep(TimeUnit unit, long amount) {
        process().pause(duration(amount, unit));
    }

    @Replaces(ThreadLocalRandom.class)
    public static int nextInt(ThreadLocalRandom real, int bound) {
        return world().random().nextInt(bound);
    }

    @Replaces(UUID.class)
    public static UUID randomUUID() {
        return new UUID(world().random().nextLong(), world().random().nextLong());
    }

    // Futures

    @Replaces(CompletableFuture.class)
    public static <T> CompletableFuture<T> supplyAsync(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, process());
    }

    @Replaces(CompletableFuture.class)
    public static <T> CompletableFuture<T> whenCompleteAsync(
            CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> action) {
        return future.whenCompleteAsync(action, process());
    }

    @Replaces(CompletableFuture.class)
    public static <T> T join(CompletableFuture<T> future) {
        return future.isDone() ? future.join() : process().join(future);
    }

    /** A subclass that overrides it may complete the future itself, and waits through {@link #getOfSuperclass}. */
    @Replaces(CompletableFuture.class)
    public static <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
        if (!future.isDone() && future.getClass() == CompletableFuture.class) {
            process().await(future, null);
        }
        return future.get();
    }

    @Replaces(CompletableFuture.class)
    public static <T> T getOfSuperclass(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
        return get(future.copy());
    }

    @Replaces(CompletableFuture.class)
    public static <T> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.isDone() ? future.get() : process().get(future, duration(timeout, unit));
    }

    // Locks. Each task has a thread of its own while it is blocked, so the real objects can keep their state.

    @Replaces({Lock.class, ReentrantLock.class, ReadLock.class, WriteLock.class})
    public static void lock(Lock lock) {
        locks().await(key(lock), lock::tryLock, null);
    }

    @Replaces({Lock.class, ReentrantLock.class})
    public static boolean tryLock(Lock lock, long timeout, TimeUnit unit) {
        return locks().await(key(lock), lock::tryLock, duration(timeout, unit));
    }

    @Replaces({Lock.class, ReentrantLock.class, ReadLock.class, WriteLock.class})
    public static void unlock(Lock lock) {
        lock.unlock();
        locks().signal(key(lock));
    }

    /** One half of a read-write lock does not reveal the other. */
    private static Object key(Lock lock) {
        return lock instanceof ReentrantLock ? lock : Lock.class;
    }

    @Replaces(CountDownLatch.class)
    public static void await(CountDownLatch latch) {
        locks().await(latch, () -> latch.getCount() == 0, null);
    }

    @Replaces(CountDownLatch.class)
    public static boolean await(CountDownLatch latch, long timeout, TimeUnit unit) {
        return locks().await(latch, () -> latch.getCount() == 0, duration(timeout, unit));
    }

    @Replaces(CountDownLatch.class)
    public static void countDown(CountDownLatch latch) {
        latch.countDown();
        locks().signal(latch);
    }

    @Replaces(Semaphore.class)
    public static void acquireUninterruptibly(Semaphore semaphore) {
        acquireUninterruptibly(semaphore, 1);
    }

    @Replaces(Semaphore.class)
    public static void acquireUninterruptibly(Semaphore semaphore, int permits) {
        locks().await(semaphore, () -> semaphore.tryAcquire(permits), null);
    }

    @Replaces(Semaphore.class)
    public static void release(Semaphore semaphore) {
        semaphore.release();
        locks().signal(semaphore);
    }

    @Replaces(BlockingQueue.class)
    public static <T> T take(BlockingQueue<T> queue) {
        locks().await(queue, () -> !queue.isEmpty(), null);
        return queue.remove();
    }

    @Replaces(BlockingQueue.class)
    public static <T> boolean add(BlockingQueue<T> queue, T element) {
        locks().signal(queue);
        return queue.add(element);
    }
}
