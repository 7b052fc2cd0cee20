package dev.portolan.dns.plugin.prometheus;

import com.sun.management.UnixOperatingSystemMXBean;

import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.plugin.ServerContext.ServedBlock;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The process, build and configuration metrics that CoreDNS dashboards expect. */
final class ProcessMetrics {
    private static final Path PROC_STATUS = Path.of("/proc/self/status");
    private static final String RSS_PREFIX = "VmRSS:";

    private ProcessMetrics() {}

    /** Registers the standard {@code process_*} metrics. */
    static void registerProcessMetrics(MeterRegistry registry) {
        var system =
                ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class);
        gauge(
                registry,
                "process_start_time_seconds",
                "Start time of the process since the Unix epoch in seconds.",
                () -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        gauge(
                registry,
                "process_virtual_memory_bytes",
                "Virtual memory size in bytes.",
                system::getCommittedVirtualMemorySize);
        if (system instanceof UnixOperatingSystemMXBean unix) {
            gauge(
                    registry,
                    "process_open_fds",
                    "Number of open file descriptors.",
                    unix::getOpenFileDescriptorCount);
            gauge(
                    registry,
                    "process_max_fds",
                    "Maximum number of open file descriptors.",
                    unix::getMaxFileDescriptorCount);
        }
        FunctionCounter.builder(
                        "process_cpu_seconds", system, bean -> bean.getProcessCpuTime() / 1e9)
                .description("Total user and system CPU time spent in seconds.")
                .register(registry);
        gauge(
                registry,
                "process_resident_memory_bytes",
                "Resident memory size in bytes.",
                ProcessMetrics::residentBytes);
    }

    private static void gauge(
            MeterRegistry registry, String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(registry);
    }

    /**
     * Renders {@code coredns_build_info} as text, because the registry reserves the suffix {@code
     * _info}.
     */
    static String buildInfo() {
        String version = ProcessMetrics.class.getPackage().getImplementationVersion();
        return """
        # HELP coredns_build_info Version of the server and its runtime.
        # TYPE coredns_build_info gauge
        coredns_build_info{goversion="java%d",revision="",version="%s"} 1
        """
                .formatted(Runtime.version().feature(), version == null ? "portolan" : version);
    }

    /**
     * Renders the hash of the active Corefile, or nothing if the {@code reload} plugin is not
     * enabled.
     */
    static String versionInfo(ServerContext parts) {
        return parts.reloadSchedule().isEmpty()
                ? ""
                : """
                # HELP coredns_reload_version_info Hash of the active Corefile.
                # TYPE coredns_reload_version_info gauge
                coredns_reload_version_info{hash="sha512",value="%s"} 1
                """
                        .formatted(parts.corefileDigest());
    }

    /**
     * Registers {@code coredns_plugin_enabled} for each plugin of each server block. Closing the
     * result removes the gauges.
     */
    static AutoCloseable registerPluginGauges(List<ServedBlock> blocks, MeterRegistry registry) {
        List<Meter> meters = new ArrayList<>();
        for (ServedBlock block : blocks) {
            for (String plugin : block.plugins()) {
                meters.add(
                        Gauge.builder("coredns_plugin_enabled", () -> 1)
                                .description("Plugins enabled in each server block.")
                                .tags("server", block.server(), "zone", block.zone().lowerCase())
                                .tags("view", block.viewName(), "name", plugin)
                                .register(registry));
            }
        }
        return () -> meters.forEach(registry::remove);
    }

    /**
     * Registers JVM memory, thread and garbage collection metrics. Closing the result stops the
     * garbage collection listener.
     */
    static AutoCloseable registerJvmMetrics(MeterRegistry registry) {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        var gcMetrics = new JvmGcMetrics();
        gcMetrics.bindTo(registry);
        return gcMetrics;
    }

    private static double residentBytes() {
        try {
            return Files.readAllLines(PROC_STATUS).stream()
                    .filter(line -> line.startsWith(RSS_PREFIX))
                    .mapToDouble(line -> 1024.0 * Long.parseLong(line.replaceAll("[^0-9]", "")))
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException e) {
            return Double.NaN;
        }
    }
}
