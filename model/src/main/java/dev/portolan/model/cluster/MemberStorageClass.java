package dev.portolan.model.cluster;

import dev.portolan.model.quantity.Bytes;

/**
 * A StorageClass of a member cluster, with its remaining capacity.
 *
 * @param name the name of the class in the member
 * @param isDefault whether PersistentVolumeClaims without a class use it
 * @param free the capacity that can still be provisioned
 */
public record MemberStorageClass(String name, String provisioner, boolean isDefault, Bytes free) {}
