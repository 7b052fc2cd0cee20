/** The data with which the control cluster configures the managed gateways. */
@NullMarked
package dev.portolan.model.gateway;

import org.jspecify.annotations.NullMarked;
