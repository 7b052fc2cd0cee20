package dev.portolan.chaos.control.process;

import com.sun.management.UnixOperatingSystemMXBean;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;

/** Measures this process's resource usage for the soak test. */
final class ResourceGauge {
    private ResourceGauge() {}

    /**
     * Returns three space-separated numbers: the bytes of heap and buffer pools in use after a
     * garbage collection, the thread count, and the open file count ({@code 0} if the platform does
     * not report it).
     */
    static String read() {
        System.gc();
        long memoryBytes = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            memoryBytes += Math.max(0, pool.getMemoryUsed());
        }
        long openFiles =
                ManagementFactory.getOperatingSystemMXBean()
                                instanceof UnixOperatingSystemMXBean system
                        ? system.getOpenFileDescriptorCount()
                        : 0;
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();
        return memoryBytes + " " + threads + " " + openFiles;
    }
}
