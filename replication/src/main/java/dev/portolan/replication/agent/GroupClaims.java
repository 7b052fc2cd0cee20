package dev.portolan.replication.agent;

import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import java.util.List;

/**
 * A volume group and the names of its PersistentVolumeClaims, which are in the group's namespace.
 */
public record GroupClaims(GroupName name, List<String> claims) {
    public GroupClaims {
        claims = List.copyOf(claims);
    }

    public static GroupClaims of(VolumeGroup group) {
        return new GroupClaims(GroupName.parse(group.spec().group()), group.spec().claims());
    }

    static GroupClaims of(EpochLedger ledger) {
        return new GroupClaims(GroupName.parse(ledger.group()), ledger.claims());
    }
}
