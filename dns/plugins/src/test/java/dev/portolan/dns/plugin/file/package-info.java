/** Tests of the {@code file} plugin, including conformance with CoreDNS. */
@NullMarked
package dev.portolan.dns.plugin.file;

import org.jspecify.annotations.NullMarked;
