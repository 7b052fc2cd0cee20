/** The xDS server, through which gRPC clients find the exported services without DNS or a proxy. */
@NullMarked
package dev.portolan.xds;

import org.jspecify.annotations.NullMarked;
