package dev.portolan.dns.plugin.dnssec;

import io.micrometer.core.instrument.Counter;

/** The hit and miss counters of the DNSSEC signature cache for one listener. */
record SignatureCacheMetrics(Counter hits, Counter misses) {}
