/** Tests of the {@code grpc} plugin. */
@NullMarked
package dev.portolan.dns.plugin.grpc;

import org.jspecify.annotations.NullMarked;
