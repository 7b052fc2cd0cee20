@NullMarked
package dev.portolan.dns.socket;

import org.jspecify.annotations.NullMarked;
