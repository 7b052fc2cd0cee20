package dev.portolan.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/**
 * A load generator that repeats a blocking operation on several virtual threads, and records throughput and latency.
 */
public final class Load {
    private Load() {}

    /**
 * The operation under test. It receives the worker's index and that worker's iteration number.
 */
    @FunctionalInterface
    public interface Operation {
        void run(int worker, long number) throws Exception;
    }

    /**
 * The measurements after the warm-up.
 * @param perSecond completed operations per second
 * @param nanos the latency of each operation, in ascending order
 */
    public record Seen(double perSecond, List<Long> nanos) {
        /**
 * Returns a latency quantile.
 * @param share the quantile, from 0 to 1
 */
        public double quantile(double share) {
            if (nanos.isEmpty()) {
                throw new IllegalStateException("no operation completed");
            }
            return nanos.get((int) Math.ceil(share * (nanos.size() - 1))) / 1e6;
        }
    }

    /**
 * Returns the operations per second at saturation.
 * @throws ExecutionException if an operation fails
 */
    public static double perSecond(int workers, Duration warmUp, Duration time, Operation operation)
            throws InterruptedException, ExecutionException {
        return saturate(workers, warmUp, time, operation).perSecond();
    }

    /**
 * Runs a closed loop: each worker starts its next operation as soon as the previous one completes.
 * @throws ExecutionException if an operation fails
 */
    public static Seen saturate(int workers, Duration warmUp, Duration time, Operation operation)
            throws InterruptedException, ExecutionException {
        return run(workers, warmUp, time, operation, (worker, number, start) -> System.nanoTime());
    }

    /**
 * Runs operations at a fixed rate. Latency counts from the scheduled start, which avoids coordinated omission.
 * @param perSecond the total rate of all workers
 * @throws ExecutionException if an operation fails
 */
    public static Seen pace(
            double perSecond, int workers, Duration warmUp, Duration time, Operation operation)
            throws InterruptedException, ExecutionException {
        double every = 1e9 * workers / perSecond;
        return run(
                workers,
                warmUp,
                time,
                operation,
                (worker, number, start) ->
                        start + (long) (every * (number + (double) worker / workers)));
    }

    /**
 * The scheduled start of each operation, on the {@link System#nanoTime} clock.
 */
    private interface Schedule {
        long due(int worker, long number, long start);
    }

    private static Seen run(
            int workers, Duration warmUp, Duration time, Operation operation, Schedule schedule)
            throws InterruptedException, ExecutionException {
        long start = System.nanoTime();
        long counted = start + warmUp.toNanos();
        long end = counted + time.toNanos();
        List<Future<List<Long>>> running = new ArrayList<>();
        List<Long> nanos = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < workers; i++) {
                int worker = i;
                running.add(
                        threads.submit(() -> {
                            List<Long> mine = new ArrayList<>();
                            for (long number = 0; ; number++) {
                                long due = schedule.due(worker, number, start);
                                if (due >= end) {
                                    return mine;
                                }
                                sleepUntil(due);
                                operation.run(worker, number);
                                if (due >= counted) {
                                    mine.add(System.nanoTime() - due);
                                }
                            }
                        }));
            }
            for (Future<List<Long>> future : running) {
                nanos.addAll(future.get());
            }
        }
        double seconds = (System.nanoTime() - counted) / 1e9;
        return new Seen(nanos.size() / seconds, nanos.stream().sorted().toList());
    }

    private static void sleepUntil(long due) {
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
