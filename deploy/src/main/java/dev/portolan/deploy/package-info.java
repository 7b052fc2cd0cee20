/**
 * The deployment files of Portolan: the image build, a systemd unit, sample settings and demo
 * manifests. The module has no main code; its tests check the settings and manifests against the
 * code.
 */
@NullMarked
package dev.portolan.deploy;

import org.jspecify.annotations.NullMarked;
