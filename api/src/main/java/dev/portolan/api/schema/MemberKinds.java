package dev.portolan.api.schema;

import java.util.ArrayList;
import java.util.List;

/** The kinds that a simulated member cluster serves. */
final class MemberKinds {
    private MemberKinds() {}

    static List<ServedKind> served() {
        List<ServedKind> kinds =
                new ArrayList<>(BuiltInKinds.all(ServedKind.Origin.BUILT_IN_WITH_ALLOCATOR));
        kinds.addAll(
                BundledCrds.read(
                        List.of(
                                "volumesnapshots",
                                "volumegroups",
                                "volumedrills",
                                "retainedcopies",
                                "clusterprofiles",
                                "clusterproperties",
                                "serviceexports",
                                "serviceimports")));
        return kinds;
    }
}
