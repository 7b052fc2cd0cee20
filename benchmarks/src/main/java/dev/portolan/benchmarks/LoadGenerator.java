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
 * A load generator that repeats a blocking operation on several virtual threads, and records
 * throughput and latency.
 */
public final class LoadGenerator {
    private LoadGenerator() {}

    /**
     * The operation under test. It receives the worker's index and that worker's iteration number.
     */
    @FunctionalInterface
    public interface Operation {
        void run(int worker, long iteration) throws Exception;
    }

    /**
     * The measurements after the warm-up.
     *
     * @param perSecond completed operations per second
     * @param latencyNanos the latency of each operation, in ascending order
     */
    public record Result(double perSecond, List<Long> latencyNanos) {
        /**
         * Returns a latency quantile.
         *
         * @param fraction the quantile, from 0 to 1
         */
        public double quantileMillis(double fraction) {
            if (latencyNanos.isEmpty()) {
                throw new IllegalStateException("no operation completed");
            }
            return latencyNanos.get((int) Math.ceil(fraction * (latencyNanos.size() - 1))) / 1e6;
        }
    }

    /**
     * Returns the operations per second at saturation.
     *
     * @throws ExecutionException if an operation fails
     */
    public static double measureThroughput(
            int workers, Duration warmUp, Duration duration, Operation operation)
            throws InterruptedException, ExecutionException {
        return saturate(workers, warmUp, duration, operation).perSecond();
    }

    /**
     * Runs a closed loop: each worker starts its next operation as soon as the previous one
     * completes.
     *
     * @throws ExecutionException if an operation fails
     */
    public static Result saturate(
            int workers, Duration warmUp, Duration duration, Operation operation)
            throws InterruptedException, ExecutionException {
        Schedule immediately = (worker, iteration, start) -> System.nanoTime();
        return run(workers, warmUp, duration, operation, immediately);
    }

    /**
     * Runs operations at a fixed rate. Latency counts from the scheduled start, which avoids
     * coordinated omission.
     *
     * @param perSecond the total rate of all workers
     * @throws ExecutionException if an operation fails
     */
    public static Result runAtRate(
            double perSecond, int workers, Duration warmUp, Duration duration, Operation operation)
            throws InterruptedException, ExecutionException {
        double intervalNanos = 1e9 * workers / perSecond;
        Schedule paced =
                (worker, iteration, start) ->
                        start + (long) (intervalNanos * (iteration + (double) worker / workers));
        return run(workers, warmUp, duration, operation, paced);
    }

    /** The scheduled start of each operation, on the {@link System#nanoTime} clock. */
    private interface Schedule {
        long due(int worker, long iteration, long start);
    }

    private static Result run(
            int workers, Duration warmUp, Duration duration, Operation operation, Schedule schedule)
            throws InterruptedException, ExecutionException {
        long start = System.nanoTime();
        long measureFrom = start + warmUp.toNanos();
        long end = measureFrom + duration.toNanos();
        List<Future<List<Long>>> running = new ArrayList<>();
        List<Long> latencyNanos = new ArrayList<>();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < workers; i++) {
                int worker = i;
                running.add(
                        executor.submit(() -> {
                            List<Long> workerLatencies = new ArrayList<>();
                            for (long iteration = 0; ; iteration++) {
                                long due = schedule.due(worker, iteration, start);
                                if (due >= end) {
                                    return workerLatencies;
                                }
                                sleepUntil(due);
                                operation.run(worker, iteration);
                                if (due >= measureFrom) {
                                    workerLatencies.add(System.nanoTime() - due);
                                }
                            }
                        }));
            }
            for (Future<List<Long>> future : running) {
                latencyNanos.addAll(future.get());
            }
        }
        double seconds = (System.nanoTime() - measureFrom) / 1e9;
        return new Result(latencyNanos.size() / seconds, latencyNanos.stream().sorted().toList());
    }

    /** Parks the thread until a {@link System#nanoTime} value. */
    public static void sleepUntil(long due) {
        for (long remainingNanos = due - System.nanoTime();
                remainingNanos > 0;
                remainingNanos = due - System.nanoTime()) {
            LockSupport.parkNanos(remainingNanos);
        }
    }
}
