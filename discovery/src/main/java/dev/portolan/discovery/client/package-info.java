/** Maps the IP address of a DNS client to the member cluster that the client runs in. */
@NullMarked
package dev.portolan.discovery.client;

import org.jspecify.annotations.NullMarked;
